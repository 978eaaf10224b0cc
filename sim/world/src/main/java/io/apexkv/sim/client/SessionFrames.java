package io.apexkv.sim.client;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;

/** Reads the frames of a client with sessions, and notes what happens to its sessions. */
final class SessionFrames {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** A command under way. */
  private record Command(int group, long session, long number) {}

  private final World world;
  private final SessionsInUse oracle;
  private final LongMap<Command> bySequence = new LongMap<>();

  SessionFrames(World world, SessionsInUse oracle) {
    this.world = world;
    this.oracle = oracle;
  }

  void sent(ByteBuffer frame, int offset, long nowNanos) {
    if (ClientFrame.command(frame, offset) == ClientCommand.COMMAND) {
      Command command =
          new Command(
              (int) frame.getLong(offset + PAYLOAD),
              frame.getLong(offset + PAYLOAD + 8),
              frame.getLong(offset + PAYLOAD + 16));
      bySequence.put(ClientFrame.sequence(frame, offset), command);
      oracle.sent(command.group, command.session, command.number, nowNanos);
    }
  }

  void received(ByteBuffer answer, long nowNanos) {
    Command command = bySequence.remove(ClientFrame.sequence(answer, 0));
    if (command == null) {
      return;
    }
    switch (ClientFrame.command(answer, 0)) {
      case ClientAnswer.OK, ClientAnswer.NOT_FOUND, ClientAnswer.CAS_FAILED, ClientAnswer.RESULTS ->
          oracle.applied(command.group, command.session, command.number);
      case ClientAnswer.ERROR -> {
        if (ErrorCause.VALUES_GREW.matches(RawFrames.text(answer))) {
          world.mark(RarePath.TRANSACTION_OUTGROWN);
        }
        if (ErrorWord.of(RawFrames.text(answer)) == ErrorWord.SESSION_EXPIRED) {
          oracle.gone(command.group, command.session, nowNanos);
        }
      }
      default -> {}
    }
  }
}
