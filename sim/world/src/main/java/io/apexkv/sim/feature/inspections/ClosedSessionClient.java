package io.apexkv.sim.feature.inspections;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.Values;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;

/**
 * Opens a session, closes it, and sends a command in it, which must not execute (the check {@code
 * closed-sessions}). It holds one session at a time, and stops if it may have leaked one.
 */
final class ClosedSessionClient extends SimClient {
  static final String NAME = "closed-sessions";

  private static final long MEAN_THINK_NANOS = 400_000_000;

  /** The start of an unused key range, from which the command deletes a key. */
  private static final int FIRST_KEY = 1 << 25;

  private final RunContext context;
  private final Prng prng;
  private final AdministratorLink link;

  ClosedSessionClient(RunContext context) {
    super(context.world());
    this.context = context;
    prng = new Prng(world.luck().draw(Purpose.INSPECTIONS, 1, 0, 0));
    link = new AdministratorLink(world);
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::open);
  }

  @Override
  public int sessions() {
    return 1;
  }

  private void open() {
    int key = FIRST_KEY + (int) prng.below(1000);
    long group = Values.groupOf(key, world.plan().cluster().placement());
    link.askOnce(
        1 + (int) prng.below(world.size()),
        ClientCommand.OPEN_SESSION,
        ByteBuffer.allocate(16).putLong(0, group),
        answer -> {
          if (answer == null) {
            return;
          }
          if (ClientFrame.command(answer, 0) == ClientAnswer.SESSION) {
            close(key, group, answer.getLong(ClientFrame.HEADER_BYTES));
          } else if (ClientFrame.command(answer, 0) != ClientAnswer.ERROR
              || RawFrames.errorWord(RawFrames.text(answer)).failed()) {
            start();
          }
        });
  }

  private void close(int key, long group, long session) {
    link.askUntil(
        ClientCommand.CLOSE_SESSION,
        ByteBuffer.allocate(16).putLong(0, group).putLong(8, session),
        answer -> ClientFrame.command(answer, 0) == ClientAnswer.OK || isExpired(answer),
        answer -> use(key, group, session));
  }

  private void use(int key, long group, long session) {
    byte[] name = Values.key(key);
    ByteBuffer command = ByteBuffer.allocate(32 + 1 + 4 + name.length);
    command.putLong(group).putLong(session).putLong(1).putLong(1).put((byte) ClientCommand.DEL);
    RawFrames.string(command, name);
    link.askUntil(
        ClientCommand.COMMAND,
        command.flip(),
        answer -> hasRun(answer) || isExpired(answer) || isStopped(),
        answer -> {
          if (isExpired(answer)) {
            world.mark(InspectionFeature.CLOSED_SESSION_REFUSED);
          } else if (hasRun(answer)
              && context.isOn(NAME)
              && !context.oracles().mayHaveLostWrites()) {
            throw new Violation(
                NAME, "session " + session + " of group " + group + " ran a command after its end");
          }
          start();
        });
  }

  private static boolean hasRun(ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    return code == ClientAnswer.OK || code == ClientAnswer.NOT_FOUND;
  }

  private static boolean isExpired(ByteBuffer answer) {
    return ClientFrame.command(answer, 0) == ClientAnswer.ERROR
        && RawFrames.errorWord(RawFrames.text(answer)) == ErrorWord.SESSION_EXPIRED;
  }
}
