package io.apexkv.sim.feature.restores;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.WatchFrames;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/** A blocking simulated client that obtains versions, fencing tokens and lease ids. */
final class VersionProbe {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final long TIMEOUT_NANOS = 30_000_000_000L;
  private static final long TIME_TO_LIVE_MILLIS = 1_000;

  private final World world;
  private final AdministratorLink link;
  private int keys;
  private @Nullable ByteBuffer answered;

  VersionProbe(World world) {
    this.world = world;
    link = new AdministratorLink(world);
  }

  /** An upper bound on all versions, tokens and lease ids that a group has issued. */
  long highest(long group) {
    ByteBuffer payload = ByteBuffer.allocate(8).putLong(0, group);
    return ask(ClientCommand.READ_INDEX, payload, is(ClientAnswer.INDEX)).getLong(PAYLOAD);
  }

  /** The version of a PUT, the token of a LOCK, or the lease of a GRANT, for a new key. */
  long take(long group, ClauseKind kind) {
    ByteBuffer key;
    do {
      key = ByteBuffer.wrap(("remembered " + keys++).getBytes(StandardCharsets.US_ASCII));
    } while (world.plan().cluster().placement().groupOf(key, 0, key.limit()) != group);
    ByteBuffer clause = ByteBuffer.allocate(key.limit() + 18).putInt(key.limit()).put(key);
    clause.put((byte) Clauses.THEN).put((byte) kind.code()).putLong(TIME_TO_LIVE_MILLIS).putInt(0);
    Predicate<ByteBuffer> hasRun = answer -> answer.get(PAYLOAD) == ResultCodes.THEN_RAN;
    return ask(ClientCommand.TXN, clause.flip(), is(ClientAnswer.RESULTS).and(hasRun))
        .getLong(PAYLOAD + 2);
  }

  /** The version that the key of a saved item has now; 0 if it is absent. */
  long version(ByteBuffer items, int item) {
    int length = Items.keyLength(items, item);
    ByteBuffer key = ByteBuffer.allocate(4 + length).putInt(0, length);
    key.put(4, items, item + Items.HEADER_BYTES, length);
    ByteBuffer answer =
        ask(ClientCommand.GET_ITEM, key, is(ClientAnswer.ITEM).or(is(ClientAnswer.NOT_FOUND)));
    return is(ClientAnswer.ITEM).test(answer) ? answer.getLong(PAYLOAD) : 0;
  }

  /** Whether a replica at version {@code reached} rejects a watch of all keys from a position. */
  boolean isHistoryGone(long group, long position, long reached) {
    ByteBuffer watch = ByteBuffer.allocate(WatchFrames.KEY).putLong(WatchFrames.GROUP, group);
    watch.putLong(WatchFrames.AFTER, position).put(WatchFrames.OPTIONS, (byte) WatchFrames.PREFIX);
    Predicate<ByteBuffer> isGone = is(ClientAnswer.HISTORY_GONE);
    Predicate<ByteBuffer> isAccepted =
        is(ClientAnswer.CHANGES)
            .and(answer -> answer.getLong(PAYLOAD + WatchFrames.APPLIED) >= reached);
    return isGone.test(ask(ClientCommand.WATCH, watch, isGone.or(isAccepted)));
  }

  private static Predicate<ByteBuffer> is(int code) {
    return answer -> ClientFrame.command(answer, 0) == code;
  }

  private ByteBuffer ask(int command, ByteBuffer payload, Predicate<ByteBuffer> isWanted) {
    answered = null;
    link.askUntil(command, payload, isWanted, answer -> answered = answer);
    long bound = world.nowNanos() + TIMEOUT_NANOS;
    while (answered == null) {
      if (!world.queue().stepUntil(bound)) {
        throw new Violation(
            "convergence", "around a restore, command " + command + " is not served");
      }
    }
    return answered;
  }
}
