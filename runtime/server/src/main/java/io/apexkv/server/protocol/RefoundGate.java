package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Delays the destructive requests of {@code apex refound} until the corrupt servers have set their
 * files aside. A current command line does that itself, and then {@linkplain #open opens} the gate.
 * For an older command line, this node does it. Used by the event loop's thread.
 */
public final class RefoundGate {
  /** Longer than all timeouts of one {@code apex refound} together. */
  private static final long OPEN_NANOS = TimeUnit.MINUTES.toNanos(6);

  /** In a REFOUND, the servers follow the group and the term. */
  private static final int SERVERS_AT = ClientFrame.HEADER_BYTES + 2 * Long.BYTES;

  private final LongSupplier nowNanos;
  private @Nullable Supplier<Future<?>> setAside;
  private @Nullable Future<?> running;
  private long closesAtNanos;

  public RefoundGate(LongSupplier nowNanos) {
    this.nowNanos = nowNanos;
    closesAtNanos = nowNanos.getAsLong();
  }

  /** Sets how to start the checkpoints of all corrupt servers. Without it, nothing is delayed. */
  public void setAsideWith(Supplier<Future<?>> start) {
    setAside = start;
  }

  /** Admits requests for a few minutes. */
  public void open() {
    closesAtNanos = nowNanos.getAsLong() + OPEN_NANOS;
  }

  /** The gate as one connection sees it. */
  final class Entrance {
    /** What the request at the head of the input waits for. */
    private @Nullable Future<?> awaited;

    /** Whether the next request may pass. If not, the connection waits, or was refused. */
    boolean admits(int command, Codec.Received in, Codec.RequestSink to) {
      boolean isGated = command == ClientCommand.REFOUND || command == ClientCommand.CHANGE_MAP;
      if (!isGated || !isAdmin(to) || !isDestructive(in)) {
        return true;
      }
      Future<?> checkpoints = awaited == null ? enter() : awaited;
      Future.State state = checkpoints.state();
      awaited = state == Future.State.RUNNING ? checkpoints : null;
      if (state == Future.State.RUNNING) {
        to.nap();
      } else if (state == Future.State.FAILED) {
        to.refuse(ErrorWord.REFUSED, String.valueOf(checkpoints.exceptionNow().getMessage()));
      }
      return state == Future.State.SUCCESS;
    }
  }

  /** The kernel refuses all other callers, so they must not cause a checkpoint. */
  private static boolean isAdmin(Codec.RequestSink to) {
    Permissions permissions = to.badge().permissions();
    return permissions != null && permissions.has(Permission.ADMIN);
  }

  /** Whether the next request is complete, and may truncate a corrupt log or drop a replica. */
  private static boolean isDestructive(Codec.Received in) {
    int header = ClientFrame.HEADER_BYTES;
    int length = ClientFrame.lengthOf(in.first(header), in.offset(), in.size());
    if (length < header || length > in.size()) {
      return false;
    }
    ByteBuffer frame = in.first(length).slice(in.offset(), length);
    if (ClientFrame.command(frame, 0) == ClientCommand.CHANGE_MAP) {
      MapChange change = MapCodec.decodeChange(frame, header, length - header);
      return change instanceof MapChange.GiveUp giveUp && !giveUp.stuck().isEmpty();
    }
    for (int at = SERVERS_AT; at + Long.BYTES <= length; at += Long.BYTES) {
      if ((frame.getLong(at) & GroupReport.DAMAGED_SERVER) != 0) {
        return true;
      }
    }
    return false;
  }

  /** What a destructive request has to wait for. If that fails, the request must be refused. */
  private Future<?> enter() {
    if (setAside == null || nowNanos.getAsLong() - closesAtNanos < 0) {
      return CompletableFuture.completedFuture(true);
    }
    if (running == null || running.isDone()) {
      running = setAside.get();
    }
    return running;
  }
}
