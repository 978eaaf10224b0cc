package io.apexkv.sim.feature.watches;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.WatchFrames;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.TreeMap;

/** Tells the two parts of the check {@code watches} what nodes apply and answer. */
final class WatchObserver implements WorldObserver {
  private final World world;
  private final WatchedChanges truth;
  private final boolean judges;
  private final TreeMap<String, Integer> longestValues = new TreeMap<>();

  // By node: the process that was seen last.
  private final long[] lives;
  private final @Nullable KeptHistory[] histories;

  /** With {@code judges} false, no answer that a history is gone ends the run. */
  WatchObserver(World world, WatchedChanges truth, boolean judges) {
    this.world = world;
    this.truth = truth;
    this.judges = judges;
    lives = new long[world.size() + 1];
    histories = new @Nullable KeptHistory[world.size() + 1];
  }

  /**
   * A process applies nothing in its first batch, because it has read nothing from its disk yet.
   */
  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    if (subject == null) {
      return;
    }
    KeptHistory known = histories[node.id()];
    if (known != null && lives[node.id()] == node.lives()) {
      if (judges) {
        known.checkLastChange(subject);
      }
      return;
    }
    Cluster cluster = world.plan().cluster();
    // Of four chunks or more, three are at least half full. A small memory may have none to lend.
    long promisedBytes = cluster.hasFewChunks() ? 0 : 3L * cluster.chunkBytes() / 2;
    KeptHistory history =
        new KeptHistory(node.id(), cluster.groups(), promisedBytes, longestValues);
    lives[node.id()] = node.lives();
    histories[node.id()] = history;
    subject.observeChanges(
        change -> {
          truth.applied(change);
          history.applied(change);
        });
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    KeptHistory history = histories[node.id()];
    if (history != null && event == Trace.SNAPSHOT_LOADED && group != Config.LOCAL_GROUP) {
      history.loaded((int) group, first);
    } else if (history != null
        && (event == Trace.REPLICA_CREATED || event == Trace.REPLICA_DROPPED)) {
      history.beginsAnew((int) group);
    }
  }

  @Override
  public void replied(SimNode node, ByteBuffer frame, int offset) {
    int answer = ClientFrame.command(frame, offset);
    KeptHistory history = histories[node.id()];
    if (history == null
        || (answer != ClientAnswer.CHANGES && answer != ClientAnswer.HISTORY_GONE)) {
      return;
    }
    int payload = offset + ClientFrame.HEADER_BYTES;
    int group = (int) frame.getLong(payload + WatchFrames.GROUP);
    boolean isRelayed = ClientFrame.sender(frame, offset) != node.id();
    if (answer == ClientAnswer.CHANGES) {
      if (!isRelayed) {
        history.watched(group, frame.getLong(payload + WatchFrames.APPLIED));
      } else if (ClientFrame.payloadBytes(frame, offset) > WatchFrames.HEAD_BYTES
          && Objects.requireNonNull(node.subject()).replica(group).replica() == 0) {
        world.mark(WatchFeature.WATCH_RELAYED);
      }
      return;
    }
    boolean isFurther = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_FURTHER) != 0;
    world.mark(isFurther ? WatchFeature.WATCH_FELL_BEHIND : WatchFeature.WATCH_REFUSED);
    if (judges && !isRelayed) {
      world.exempts(Exemption.NO_WATCH_HISTORY, world.plan().cluster().hasFewChunks());
      history.gone(group, frame.getLong(payload + WatchFrames.COMPLETE));
    }
  }
}
