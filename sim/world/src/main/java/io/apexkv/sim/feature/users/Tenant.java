package io.apexkv.sim.feature.users;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.feature.users.Wishes.Purport;
import io.apexkv.sim.feature.users.Wishes.Wish;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.Subject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** One user. It keeps a connection for a while, with its watches, and asks one thing at a time. */
final class Tenant extends SimClient implements ClientPort {

  private static final long MEAN_THINK_NANOS = 30_000_000;
  private static final long PATIENCE_NANOS = 500_000_000;
  private static final int MOST_SESSIONS = 2;
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final Scene scene;
  private final Regimes regimes;
  private final int user;
  private final Prng prng;
  private final Wishes wishes;

  private Regimes.Visit visit = new Regimes.Visit(0, 0, 0);
  private @Nullable ClientConnection connection;
  private int sequence;
  private int sessionsLeft;

  /** A session that it has opened and not used yet; else 0. */
  private long newSession;

  // The request under way.
  private @Nullable Wish asked;
  private int floor;

  Tenant(Scene scene, Regimes regimes, int user) {
    super(scene.world());
    this.scene = scene;
    this.regimes = regimes;
    this.user = user;
    prng = new Prng(world.luck().draw(Purpose.USERS, user, 0, 0));
    wishes = new Wishes(prng, regimes, groupOfKeys(scene.plan()));
    sessionsLeft = sessions();
  }

  static long groupOfKeys(Plan plan) {
    ByteBuffer tag = StandardCharsets.US_ASCII.encode(Regime.TAG);
    return plan.cluster().placement().groupOf(tag, 0, tag.limit());
  }

  @Override
  public int sessions() {
    return GreedyUser.HAS_FEW_SESSIONS.test(world.plan()) ? 0 : MOST_SESSIONS;
  }

  @Override
  public boolean isUnderWay() {
    return asked != null;
  }

  @Override
  public void start() {
    later(1 + prng.below(2 * MEAN_THINK_NANOS), this::connect);
  }

  @Override
  public void stop() {
    super.stop();
    close();
  }

  /** Now and then it comes with a secret that was replaced. */
  private void connect() {
    int secret = regimes.newest().users().get(user).secret();
    secret -= secret > 0 && prng.chance(1, 4) ? 1 : 0;
    visit = new Regimes.Visit(user, secret, 1 + (int) prng.below(world.size()));
    connection = world.clients().connect(scene.endpoint(user), visit.node(), this);
    awaitProgress();
  }

  @Override
  public Principal principal() {
    return new Principal(user, user == 0 ? 0 : Regime.secret(user, visit.secret()).id(), 0, false);
  }

  private void awaitProgress() {
    int awaited = ++sequence;
    world.after(
        PATIENCE_NANOS,
        () -> {
          if (sequence == awaited && connection != null) {
            leave();
          }
        });
  }

  @Override
  public void connected(ClientConnection made) {
    ask(made);
  }

  @SuppressWarnings("ReferenceEquality")
  private void ask(ClientConnection through) {
    if (through != connection) {
      return;
    }
    Wish wish = next();
    Subject subject = world.node(visit.node()).subject();
    boolean hasRead = subject != null && subject.bootId() != 0;
    floor = hasRead || wish.purport() != Purport.ABOUT_NODE ? regimes.floor(visit.node()) : 0;
    asked = wish;
    awaitProgress();
    world
        .clients()
        .request(through, RawFrames.frame(wish.command(), wish.flags(), sequence, wish.payload()));
  }

  private Wish next() {
    long foreign = regimes.sessions[(user + 1) % Regime.USERS];
    if (newSession != 0) {
      return wishes.inSession(newSession, Purport.OWN_SESSION);
    }
    if (sessionsLeft > 0 && regimes.floor(visit.node()) > 0 && prng.chance(1, 8)) {
      sessionsLeft--;
      return wishes.openSession();
    }
    return foreign != 0 && prng.chance(1, 8)
        ? wishes.inSession(foreign, Purport.FOREIGN_SESSION)
        : wishes.next();
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    ByteBuffer answer = ByteBuffer.wrap(frame);
    Wish wish = asked;
    boolean isAnswer =
        wish != null
            && ClientFrame.sequence(answer, 0) == sequence
            && ClientFrame.flags(answer, 0) == 0;
    // A session's results were the user's when they were made, whatever its secret and rights are
    // now.
    if (wish == null || !isAnswer || wish.purport() != Purport.OWN_SESSION) {
      regimes.heard(visit, frame);
    }
    if (wish == null || !isAnswer) {
      return;
    }
    asked = null;
    sequence++;
    judge(wish, answer);
    if (prng.chance(1, 12)) {
      leave();
    } else {
      later(1 + prng.below(2 * MEAN_THINK_NANOS), () -> ask(from));
    }
  }

  private void judge(Wish wish, ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    String error = code == ClientAnswer.ERROR ? RawFrames.text(answer) : "";
    if (ErrorCause.NOT_ALLOWED.matches(error)) {
      regimes.refused(visit, floor, wish.words(), wish.needs());
    } else if (error.isEmpty()
        || ErrorWord.MALFORMED.matches(error)
        || ErrorWord.REFUSED.matches(error)) {
      regimes.served(visit, floor, wish.words(), wish.needs());
      follow(wish, code, answer);
    } else if (ErrorCause.USERS_LOADING.matches(error)) {
      world.mark(UserFeature.AWAITED);
    } else if (ErrorWord.SESSION_EXPIRED.matches(error)) {
      newSession = 0;
      if (wish.purport() == Purport.FOREIGN_SESSION) {
        world.mark(UserFeature.FOREIGN_SESSION);
      }
    }
  }

  private void follow(Wish wish, int code, ByteBuffer answer) {
    boolean reachedLease =
        wish.purport() == Purport.FOREIGN_LEASE
            && code == ClientAnswer.RESULTS
            && answer.get(PAYLOAD + 1) == ResultCodes.DONE;
    reachedLease |=
        wish.purport() == Purport.FOREIGN_HISTORY_LEASE
            && code == ClientAnswer.RESULTS
            && answer.get(PAYLOAD) == RevisionAnswer.OK;
    if (reachedLease || wish.purport() == Purport.FOREIGN_SESSION) {
      regimes.served(visit, floor, wish.words() + " of another user", Regime.Allowance::isAdmin);
    } else if (wish.purport() == Purport.OWN_SESSION) {
      regimes.sessions[user] = newSession;
      newSession = 0;
    } else if (code == ClientAnswer.SESSION) {
      newSession = answer.getLong(PAYLOAD);
    }
  }

  @Override
  public void disconnected(ClientConnection lost) {
    leave();
  }

  private void leave() {
    close();
    start();
  }

  private void close() {
    if (connection != null) {
      world.clients().closeFromClient(connection);
    }
    connection = null;
    asked = null;
    sequence++;
  }
}
