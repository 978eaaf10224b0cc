package io.apexkv.client.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Asks a group's leader now and then how far the group is, for all streams of that group. A node
 * that is cut off does not know what it misses. So only this tells silence from a quiet key.
 */
final class LagCheck extends WatchCore.Sleeper {
  /** Checks in the time of one attempt: with the usual settings, one in 250 ms. */
  private static final int CHECKS_AN_ATTEMPT = 6;

  /** It pauses so many times as long while no stream has a reason to doubt its node. */
  private static final int IDLE_FACTOR = 4;

  final List<WatchStream> streams = new ArrayList<>();
  private final long group;
  private long lastIndex;

  LagCheck(WatchCore watches, long group) {
    super(watches);
    this.group = group;
  }

  /** Sets the time of the next check. */
  void pause(boolean isIdle) {
    long pauseNanos = watches.settings.attemptTimeoutNanos() / CHECKS_AN_ATTEMPT;
    wakeAt(watches.nowNanos() + pauseNanos * (isIdle ? IDLE_FACTOR : 1));
  }

  @Override
  void wake() {
    streams.removeIf(WatchStream::isEnded);
    if (streams.isEmpty()) {
      retire();
      return;
    }
    List<WatchStream> checked = List.copyOf(streams);
    checked.forEach(WatchStream::checkBegins);
    watches.submit(
        ClientRequest.readIndex(group),
        watches.nowNanos() + watches.settings.operationTimeoutNanos(),
        outcome -> {
          long index = outcome instanceof Outcome.Index read ? read.index() : WatchStream.UNKNOWN;
          boolean isIdle = true;
          for (WatchStream stream : checked) {
            isIdle &= stream.check(index, lastIndex);
          }
          lastIndex = index;
          pause(isIdle);
        });
  }
}
