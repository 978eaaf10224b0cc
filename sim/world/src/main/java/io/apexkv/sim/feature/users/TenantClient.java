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
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.feature.users.TenantRequests.Category;
import io.apexkv.sim.feature.users.TenantRequests.TenantRequest;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.world.Subject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A client with one user's limited permissions. It keeps a connection and its watches for a while,
 * and sends one request at a time.
 */
final class TenantClient extends SimClient implements ClientPort {

  private static final long MEAN_THINK_NANOS = 30_000_000;
  private static final long TIMEOUT_NANOS = 500_000_000;
  private static final int MAX_SESSIONS = 2;
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final RunContext context;
  private final AuthorizationChecker checker;
  private final int user;
  private final int instance;
  private final Prng prng;
  private final TenantRequests generator;
  private final UncommonTenantRequests uncommon;

  private AuthorizationChecker.Login login = new AuthorizationChecker.Login(0, 0, 0);

  /** The login of the last response. Watch events that precede the next response still use it. */
  private AuthorizationChecker.Login answeredLogin = login;

  private @Nullable ClientConnection connection;
  private int sequence;
  private int sessionsLeft;

  /** A session that it has opened and not used yet; else 0. */
  private long newSession;

  // The request in flight.
  private @Nullable TenantRequest pendingRequest;
  private int minVersion;
  private long sentNanos;

  /**
   * @param instance from 0, among the clients of this user; only the first opens sessions, and
   *     later ones keep their connections longer. The second also logs in again on an open
   *     connection
   */
  TenantClient(RunContext context, AuthorizationChecker checker, int user, int instance) {
    super(context.world());
    this.context = context;
    this.checker = checker;
    this.user = user;
    this.instance = instance;
    prng = new Prng(world.luck().draw(Purpose.USERS, user, 0, instance));
    generator = new TenantRequests(prng, checker, groupOfKeys(context.plan()));
    uncommon = new UncommonTenantRequests(prng, checker, groupOfKeys(context.plan()));
    sessionsLeft = sessions();
  }

  static long groupOfKeys(Plan plan) {
    ByteBuffer tag = StandardCharsets.US_ASCII.encode(AclModel.TAG);
    return plan.cluster().placement().groupOf(tag, 0, tag.limit());
  }

  @Override
  public int sessions() {
    return instance > 0 || SessionQuotaClient.HAS_FEW_SESSIONS.test(world.plan())
        ? 0
        : MAX_SESSIONS;
  }

  @Override
  public boolean isUnderWay() {
    return pendingRequest != null;
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::connect);
  }

  @Override
  public void stop() {
    super.stop();
    close();
  }

  /** Sometimes a secret that has been rotated out, or is not valid yet. */
  private int drawSecret() {
    int secret = checker.newest().users().get(user).secret();
    if (user > 0 && sendsUncommonRequests() && prng.chance(1, 6)) {
      return secret + 1;
    }
    secret -= secret > 0 && prng.chance(1, 4) ? 1 : 0;
    secret -= secret > 0 && checker.newest().secrets() > 1 && prng.chance(1, 2) ? 1 : 0;
    return secret;
  }

  /** Several clients of a user mostly share a node, which caches state by user. */
  private void connect() {
    int secret = drawSecret();
    boolean isShared = world.plan().workload().isDense() && prng.chance(3, 4);
    login =
        new AuthorizationChecker.Login(
            user, secret, 1 + (isShared ? user % world.size() : (int) prng.below(world.size())));
    answeredLogin = login;
    connection = world.clients().connect(context.endpoint(user), login.node(), this);
    armTimeout();
  }

  @Override
  public Principal principal() {
    return new Principal(
        user, user == 0 ? 0 : AclModel.secret(user, login.secret()).id(), 0, false);
  }

  private void armTimeout() {
    int awaited = ++sequence;
    world.after(
        TIMEOUT_NANOS,
        () -> {
          if (sequence == awaited && connection != null) {
            reconnect();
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
    if (instance == 1 && prng.chance(1, 8)) {
      login = new AuthorizationChecker.Login(user, drawSecret(), login.node());
      through.logIn(principal());
    }
    TenantRequest request = next();
    Subject subject = world.node(login.node()).subject();
    boolean hasRead = subject != null && subject.bootId() != 0;
    minVersion =
        hasRead || request.category() != Category.ABOUT_NODE ? checker.minVersion(login.node()) : 0;
    pendingRequest = request;
    sentNanos = world.calendar().latestNanos();
    armTimeout();
    world
        .clients()
        .request(
            through,
            RawFrames.frame(request.command(), request.flags(), sequence, request.payload()));
  }

  private TenantRequest next() {
    long foreign = checker.sessions[(user + 1) % AclModel.USERS];
    if (newSession != 0) {
      return generator.inSession(newSession, Category.OWN_SESSION);
    }
    if (sessionsLeft > 0 && checker.minVersion(login.node()) > 0 && prng.chance(1, 8)) {
      sessionsLeft--;
      return generator.openSession();
    }
    if (sendsUncommonRequests() && prng.chance(1, 2)) {
      return foreign != 0 && prng.chance(1, 32) ? uncommon.closeForeign(foreign) : uncommon.next();
    }
    return foreign != 0 && prng.chance(1, 8)
        ? generator.inSession(foreign, Category.FOREIGN_SESSION)
        : generator.next();
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    ByteBuffer answer = ByteBuffer.wrap(frame);
    TenantRequest request = pendingRequest;
    boolean isAnswer =
        request != null
            && ClientFrame.sequence(answer, 0) == sequence
            && ClientFrame.flags(answer, 0) == 0;
    answeredLogin = isAnswer ? login : answeredLogin;
    // A session's cached results were authorized when created, whatever the permissions are now.
    if (request == null || !isAnswer || request.category() != Category.OWN_SESSION) {
      checker.checkNoLeak(answeredLogin, frame);
    }
    if (request == null || !isAnswer) {
      return;
    }
    pendingRequest = null;
    sequence++;
    checkResponse(request, answer);
    if (prng.chance(1, 12 << (2 * instance))) {
      reconnect();
    } else {
      later(thinkNanos(prng, MEAN_THINK_NANOS), () -> ask(from));
    }
  }

  private void checkResponse(TenantRequest request, ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    String error = code == ClientAnswer.ERROR ? RawFrames.text(answer) : "";
    if (ErrorCause.NOT_ALLOWED.matches(error)) {
      checker.refused(login, minVersion, request.description(), request.isAllowed());
    } else if (error.isEmpty()
        || (request.category() == Category.UNKNOWN_SESSION
            && ErrorWord.SESSION_EXPIRED.matches(error))
        || ErrorWord.MALFORMED.matches(error)
        || ErrorWord.REFUSED.matches(error)) {
      checker.served(login, minVersion, request.description(), request.isAllowed());
      onServed(request, code, answer);
    } else if (ErrorCause.USERS_LOADING.matches(error)) {
      world.mark(UserFeature.AWAITED);
    } else if (ErrorWord.SESSION_EXPIRED.matches(error)) {
      if (request.category() == Category.OWN_SESSION) {
        context.oracles().sessions().gone(group(), newSession, world.calendar().latestNanos());
      }
      newSession = 0;
      if (request.category() == Category.FOREIGN_SESSION) {
        world.mark(UserFeature.FOREIGN_SESSION);
      }
    }
  }

  private void onServed(TenantRequest request, int code, ByteBuffer answer) {
    boolean reachedLease =
        request.category() == Category.FOREIGN_LEASE
            && code == ClientAnswer.RESULTS
            && answer.get(PAYLOAD + 1) == ResultCodes.DONE;
    reachedLease |=
        request.category() == Category.FOREIGN_HISTORY_LEASE
            && (code == ClientAnswer.RESULTS || code == ClientAnswer.ROWS)
            && answer.get(PAYLOAD) == RevisionAnswer.OK;
    if (reachedLease || request.category() == Category.FOREIGN_SESSION) {
      checker.served(
          login,
          minVersion,
          request.description() + " of another user",
          code == ClientAnswer.ROWS
              ? AclModel.UserPermissions::mayBackUp
              : AclModel.UserPermissions::isAdmin);
    } else if (request.category() == Category.OWN_SESSION) {
      checker.sessions[user] = newSession;
      newSession = 0;
    } else if (code == ClientAnswer.SESSION) {
      newSession = answer.getLong(PAYLOAD);
      context.oracles().sessions().opened(group(), newSession, sentNanos);
    }
  }

  private int group() {
    return (int) groupOfKeys(world.plan());
  }

  @Override
  public void disconnected(ClientConnection lost) {
    reconnect();
  }

  private void reconnect() {
    close();
    start();
  }

  private void close() {
    if (connection != null) {
      world.clients().closeFromClient(connection);
    }
    connection = null;
    pendingRequest = null;
    sequence++;
  }
}
