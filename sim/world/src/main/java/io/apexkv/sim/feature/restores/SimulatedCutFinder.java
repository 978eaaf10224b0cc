package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.backup.CutSearch;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs {@link CutSearch}es until one succeeds. The first attempts act like a stalling client: its
 * pauses expire, and its requests reach the nodes far apart. Any cut must be consistent anyway.
 */
final class SimulatedCutFinder {
  private static final long MILLI = 1_000_000L;
  private static final int STALLING_ATTEMPTS = 3;
  private static final long MAX_STALL_NANOS = 100 * MILLI;

  private final World world;
  private final Prng prng;
  private final Consumer<List<LeaderPosition>> then;

  /** At first all nodes; later, those that lead a group. */
  private final List<BackupConnection> nodes = new ArrayList<>();

  private boolean isProbe;
  private int attempts;
  private int unanswered;

  SimulatedCutFinder(World world, Prng prng, Consumer<List<LeaderPosition>> then) {
    this.world = world;
    this.prng = prng;
    this.then = then;
  }

  /** Makes only one, stalling attempt. If it fails, the result is an empty list. */
  void probe() {
    isProbe = true;
    attempt();
  }

  void attempt() {
    attempts++;
    for (int node = 1; node <= world.size(); node++) {
      nodes.add(new BackupConnection(world, node));
    }
    collect(new CutSearch(world.plan().cluster().groups(), maxPauseMillis()));
  }

  private boolean stalls() {
    return attempts <= STALLING_ATTEMPTS;
  }

  private int maxPauseMillis() {
    return stalls() ? 1 : WritePause.DEFAULT_MILLIS;
  }

  private void collect(CutSearch search) {
    if (!search.needsCollect() || nodes.isEmpty()) {
      end(search.cut());
      return;
    }
    List<LeaderPosition> rows = new ArrayList<>();
    unanswered = nodes.size();
    for (BackupConnection node : nodes) {
      long maxDelayNanos = stalls() && search.pauseMillis() > 0 ? MAX_STALL_NANOS : 8 * MILLI;
      world.after(1 + prng.below(maxDelayNanos), () -> ask(node, search, rows));
    }
  }

  private void ask(BackupConnection node, CutSearch search, List<LeaderPosition> rows) {
    node.ask(
        ClientCommand.PAUSE_WRITES,
        ClientAnswer.POSITIONS,
        answer -> {
          if (answer == null || !rows.addAll(LeaderPosition.decode(answer))) {
            node.close();
            nodes.remove(node);
          }
          if (--unanswered == 0) {
            search.collected(world.nowNanos(), rows);
            collect(search);
          }
        },
        search.pauseMillis());
  }

  private void end(@Nullable List<LeaderPosition> cut) {
    nodes.forEach(BackupConnection::close);
    nodes.clear();
    if (cut == null && !isProbe) {
      world.after(3 * MILLI * maxPauseMillis(), this::attempt);
    } else {
      then.accept(cut == null ? List.of() : cut);
    }
  }
}
