package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.backup.ChangeStreamReader;
import io.apexkv.kernel.backup.ChangeStreamReader.Capture;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** The change captures of a simulated backup, on any nodes that grant them. */
final class SimulatedCaptures {
  private static final long POLL_NANOS = 20_000_000L;

  private record Change(long version, ByteBuffer item) {}

  private record Source(NodeStream stream, Capture capture, List<Change> changes) {}

  private final World world;
  private final Prng prng;
  private final TreeMap<Integer, NodeStream> byNode = new TreeMap<>();
  private final TreeMap<Long, Source> byGroup = new TreeMap<>();

  SimulatedCaptures(World world, Prng prng) {
    this.world = world;
    this.prng = prng;
  }

  /** Starts a capture, and passes on the version that the group's snapshot must include. */
  void begin(long group, long minVersion, LongConsumer then) {
    NodeStream stream =
        byNode.compute(
            1 + (int) prng.below(world.size()),
            (node, old) -> old == null || old.connection.isClosed() ? new NodeStream(node) : old);
    stream.connection.ask(
        ClientCommand.CAPTURE_CHANGES,
        ClientAnswer.INDEX,
        answer -> {
          if (answer == null) {
            world.after(POLL_NANOS, () -> begin(group, minVersion, then));
          } else {
            byGroup.put(group, stream.add(group, answer.getLong(0)));
            then.accept(answer.getLong(0));
          }
        },
        group,
        minVersion);
  }

  private Source source(long group) {
    return Objects.requireNonNull(byGroup.get(group));
  }

  Capture of(long group) {
    return source(group).capture;
  }

  /** Ends all captures of the node that captures a group. */
  void abandon(long group) {
    source(group).stream.close();
  }

  void close() {
    byNode.values().forEach(NodeStream::close);
  }

  /** Applies the captured changes up to the cut to a snapshot. */
  SimulatedBackup.GroupSnapshot rollForward(
      SimulatedBackup.GroupSnapshot saved, LeaderPosition cut) {
    TreeMap<ByteBuffer, ByteBuffer> items = new TreeMap<>();
    ByteBuffer payload = saved.payload();
    for (int at = (int) saved.header().sessionBytes();
        at < payload.limit();
        at += Items.bytes(payload, at)) {
      apply(payload.slice(at, Items.bytes(payload, at)), items);
    }
    for (Change change : source(cut.group()).changes) {
      if (change.version > saved.header().index() && change.version <= cut.version()) {
        apply(change.item, items);
      }
    }
    ByteBuffer all = ByteBuffer.allocate(items.values().stream().mapToInt(ByteBuffer::limit).sum());
    items.values().forEach(item -> all.put(item.duplicate()));
    SnapshotHeader empty =
        new SnapshotHeader(
            cut.group(),
            cut.version(),
            cut.term(),
            cut.logTimeMillis(),
            0,
            0,
            0,
            0,
            0,
            0,
            true,
            Configuration.FIRST,
            0);
    return new SimulatedBackup.GroupSnapshot(empty, ByteBuffer.allocate(0)).with(all.flip());
  }

  private static void apply(ByteBuffer item, TreeMap<ByteBuffer, ByteBuffer> items) {
    ByteBuffer key = item.slice(Items.HEADER_BYTES, Items.keyLength(item, 0));
    if (Items.isTombstone(item, 0)) {
      items.remove(key);
    } else {
      items.put(key, item);
    }
  }

  /** Drains one node's change stream, from its first capture on. */
  private final class NodeStream {
    final BackupConnection connection;
    final ChangeStreamReader reader = new ChangeStreamReader();
    boolean isStarted;

    NodeStream(int node) {
      connection = new BackupConnection(world, node);
    }

    Source add(long group, long startVersion) {
      if (!isStarted) {
        isStarted = true;
        world.after(POLL_NANOS, this::fetch);
      }
      List<Change> changes = new ArrayList<>();
      ChangeStreamReader.Listener listener =
          (version, item) ->
              changes.add(
                  new Change(
                      version, KeySpan.copyOf(item.buffer(), item.item(), item.itemBytes())));
      return new Source(this, reader.begin(group, startVersion, listener), changes);
    }

    void fetch() {
      connection.ask(
          ClientCommand.FETCH_CHANGES,
          ClientAnswer.PIECE,
          piece -> {
            if (piece == null) {
              close();
            } else {
              reader.accept(piece);
              world.after(piece.limit() > Sectors.BLOCK_BYTES ? 1 : POLL_NANOS, this::fetch);
            }
          });
    }

    void close() {
      connection.close();
      reader.close();
    }
  }
}
