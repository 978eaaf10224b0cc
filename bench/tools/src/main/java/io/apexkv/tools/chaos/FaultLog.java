package io.apexkv.tools.chaos;

import io.apexkv.console.text.Amounts;
import io.apexkv.tools.trial.TrialSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Tells line by line what happens: each fault, the leader after it, and how long nothing could be
 * written.
 */
final class FaultLog {

  private final long beganNanos;
  private final List<String> lines = new ArrayList<>();
  private int told;
  private boolean open;

  /** When a new leader was seen first after the last fault; 0 before. */
  private long ledSinceNanos;

  /**
   * @param beganNanos when the story begins, of {@link System#nanoTime}
   */
  FaultLog(long beganNanos) {
    this.beganNanos = beganNanos;
  }

  /** Looks at what has happened since the last look. */
  void look(TrialSnapshot now, FailoverMeter meter) {
    List<InjectedFault> faults = meter.faults();
    while (told < faults.size()) {
      tellFault(faults.get(told++));
      open = true;
      ledSinceNanos = 0;
    }
    if (!open) {
      return;
    }
    InjectedFault last = faults.getLast();
    boolean led = now.leader() != 0 && now.term() > last.term();
    if (led && ledSinceNanos == 0 && now.asOfNanos() > last.atNanos()) {
      ledSinceNanos = now.asOfNanos();
    }
    if (ledSinceNanos != 0 && led && meter.lastWriteNanos() > ledSinceNanos) {
      for (FailoverMeter.Failover failover : meter.failovers()) {
        if (failover.fault().equals(last)) {
          tellFailover(failover, now.leader());
        }
      }
      open = false;
    }
  }

  private void tellFault(InjectedFault fault) {
    String node = "node " + fault.node() + (fault.hitsLeader() ? ", the leader" : "");
    tell(
        fault.atNanos(),
        switch (fault.kind()) {
          case KILL_ALL -> "kill -9 of all nodes at once";
          case KILL_LEADER, KILL_TWO_LEADERS, KILL_FOLLOWER, ABSENCE -> "kill -9 of " + node;
          case PAUSE_LEADER, PAUSE_FOLLOWER -> "pause of " + node + " (SIGSTOP)";
        });
  }

  private void tellFailover(FailoverMeter.Failover failover, int leader) {
    tell(
        failover.fault().atNanos() + failover.nanos(),
        "node " + leader + " leads; writes resume after " + Amounts.took(failover.nanos()));
  }

  private void tell(long atNanos, String what) {
    lines.add(String.format(Locale.ROOT, "%4.1f s  %s", (atNanos - beganNanos) / 1e9, what));
  }

  /** All lines so far. */
  List<String> lines() {
    return List.copyOf(lines);
  }
}
