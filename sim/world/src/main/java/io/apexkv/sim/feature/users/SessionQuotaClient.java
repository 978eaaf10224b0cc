package io.apexkv.sim.feature.users;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tests the per-user session quota: opens as many sessions as a group allows, and then uses each.
 * If all are still open, one user held them all, which fails the check {@code quotas}.
 */
final class SessionQuotaClient extends SimClient {

  static final String NAME = "quotas";
  static final String KEY = AclModel.TAG + "g";

  static final Predicate<Plan> HAS_FEW_SESSIONS = plan -> plan.cluster().limits().sessions() < 8;

  private static final long MEAN_THINK_NANOS = 30_000_000;

  private final RunContext context;
  private final Prng prng;
  private final AdministratorLink link;
  private final long group;

  /** The session ids, oldest first. */
  private final List<Long> opened = new ArrayList<>();

  SessionQuotaClient(RunContext context) {
    super(context.world());
    this.context = context;
    prng = new Prng(world.luck().draw(Purpose.USERS, AclModel.USERS + 1, 0, 0));
    link =
        new AdministratorLink(
            world,
            new Principal(AclModel.USERS, AclModel.secret(AclModel.USERS, 0).id(), 0, false));
    group = TenantClient.groupOfKeys(context.plan());
  }

  /** Claims all sessions, because its quota leaves the other clients too few. */
  @Override
  public int sessions() {
    return world.plan().cluster().limits().sessions();
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::open);
  }

  private void open() {
    ask(
        ClientCommand.OPEN_SESSION,
        ByteBuffer.allocate(16).putLong(0, group),
        answer -> {
          if (ClientFrame.command(answer, 0) == ClientAnswer.SESSION) {
            opened.add(answer.getLong(ClientFrame.HEADER_BYTES));
          } else if (ErrorCause.SESSION_QUOTA.matches(RawFrames.text(answer))) {
            world.mark(UserFeature.QUOTA_REACHED);
          }
          if (opened.size() > sessions()) {
            opened.removeFirst();
          }
          use(0);
        });
  }

  private void use(int index) {
    if (index == sessions() && context.isOn(NAME) && !context.oracles().mayHaveLostWrites()) {
      throw new Violation(NAME, "one user has all " + index + " sessions of group " + group);
    }
    if (index == opened.size()) {
      start();
      return;
    }
    ByteBuffer command = ByteBuffer.allocate(32 + 1 + 4 + KEY.length());
    command.putLong(group).putLong(opened.get(index)).putLong(Long.MAX_VALUE).putLong(1);
    RawFrames.string(
        command.put((byte) ClientCommand.DEL), KEY.getBytes(StandardCharsets.US_ASCII));
    ask(
        ClientCommand.COMMAND,
        command.flip(),
        answer -> {
          String error = RawFrames.text(answer); // beyond the session's window: it only renews
          if (ErrorCause.BEYOND_SESSION_WINDOW.matches(error)) {
            use(index + 1);
            return;
          }
          if (ErrorWord.SESSION_EXPIRED.matches(error)) {
            opened.remove(index);
          }
          start();
        });
  }

  private void ask(int command, ByteBuffer payload, Consumer<ByteBuffer> then) {
    link.askOnce(
        1 + (int) prng.below(world.size()),
        command,
        payload,
        answer -> {
          if (answer == null || isStopped()) {
            start();
          } else {
            then.accept(answer);
          }
        });
  }
}
