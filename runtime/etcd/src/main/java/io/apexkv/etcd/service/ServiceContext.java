package io.apexkv.etcd.service;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.SubmittedRequest;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.WatchHub;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.etcd.link.LeaderTimeouts;
import io.apexkv.etcd.link.MemberDirectory;
import io.apexkv.etcd.member.LocalMember;
import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The state that all etcd RPCs share: memory budget, watch hub, authorizers and leader status. It
 * follows the {@link ClusterAccess}, and ticks more slowly while there is no call.
 */
final class ServiceContext {

  static final long TICK_MILLIS = 100;
  private static final Duration TICK = Duration.ofMillis(TICK_MILLIS);

  /** When serializable reads stop waiting for the leader. */
  private static final int STALE_READ_TICKS = 10;

  /** Writes are throttled once the watches have lagged for this long. */
  private static final int LAGGING_TICKS = 2;

  /** After so many ticks without a call, one tick stands for as many. */
  private static final int IDLE_TICKS = 20;

  private static final long WAIT_MILLIS = 500;
  private static final int MAX_FEEDS = 4;
  private static final int MAX_AUTHORIZERS = 4096;

  final Scheduler scheduler;
  final LeaderTimeouts timeouts;
  final CallMemoryBudget memory;
  final SendBufferBudget sendBuffers;
  final MemberDirectory members;
  final AuthSettings auth;
  final UserTableGate userGate;

  /** The key of each call that waits for a lock or an election. */
  final Multiset<ByteString> candidateKeys = HashMultiset.create();

  /** Null for a separate endpoint. */
  final @Nullable LocalMember local;

  /** Null if all reads are linearizable. */
  final @Nullable SerializableReads serializableReads;

  /** Lets watches start and catch up without a leader; null if all reads are linearizable. */
  private final @Nullable SerializableReads watchReads;

  /** The calls that may run indefinitely, each with its last checked permissions. */
  private final Map<EtcdCall<?>, CallerAuthorizer> longLivedCalls = new LinkedHashMap<>();

  private final Map<List<?>, CallerAuthorizer> authorizers = new HashMap<>();
  private final List<SubmittedRequest> unsent = new ArrayList<>();
  private final WriteThrottle writeThrottle = new WriteThrottle(this::send, this::doWatchesLag);

  private final ClusterAccess link;
  private final Retention retention;
  private final long usersTimeoutNanos;
  final int maxRequestBytes;
  private final WatchHub.Settings hubSettings;
  private volatile LeaderStatus leaderStatus;
  private int keyspace;
  private WatchHub hub;
  private AutoCompactor compactor;
  private HistoryHolds holds;
  private LocalReads localReads;

  /** The node for stale reads. It changes only in a tick, so a read and its guard agree. */
  private String replica;

  private long lastAskedNanos;
  private long silentTicks;
  private long idleTicks;

  /** Only the tick that was scheduled last runs. */
  private long tickNumber;

  private long pendingWrites;
  private long failedWrites;
  private long leaderChanges;
  private long authorizerEpoch;
  private boolean isStopping;

  ServiceContext(
      ClusterAccess link,
      Scheduler scheduler,
      EtcdServices.Settings settings,
      MemberDirectory members,
      @Nullable LocalMember local) {
    this.local = local;
    replica = chooseReplica(link, local);
    userGate =
        new UserTableGate(
            link, scheduler, this::leaderStatus, this::refresh, settings.memoryBytes());
    serializableReads =
        settings.allowsStaleReads()
            ? new SerializableReads(this::sendGuarded, () -> replica)
            : null;
    watchReads =
        settings.allowsStaleReads() ? new SerializableReads(this::sendForHub, () -> replica) : null;
    this.members = members;
    auth = settings.auth();
    retention = settings.retention();
    maxRequestBytes = settings.maxRequestBytes();
    this.link = link;
    timeouts = link.timeouts();
    usersTimeoutNanos = timeouts.users().toNanos();
    this.scheduler = scheduler;
    memory = new CallMemoryBudget(settings.memoryBytes(), this::later);
    sendBuffers = new SendBufferBudget(2 * settings.memoryBytes());
    hubSettings =
        new WatchHub.Settings(
            WAIT_MILLIS,
            MAX_FEEDS,
            memory.maxBytesPerCall() / MAX_FEEDS,
            ticksOf(settings.progressInterval()),
            ticksOf(timeouts.streams()));
    keyspace = link.keyspace();
    leaderStatus = link.leaderStatus();
    lastAskedNanos = leaderStatus.askedNanos();
    localReads = new LocalReads(link::readsLocally);
    hub = newHub();
    compactor = new AutoCompactor(ownKeyspace(), retention, scheduler::nanoTime);
    holds = new HistoryHolds(ownKeyspace(), scheduler::nanoTime);
    scheduleTick(1);
    link.onChange(this::linkChanged);
  }

  /** On any thread. Queued, so that it precedes the responses to all later requests. */
  private void linkChanged() {
    LeaderStatus known = leaderStatus;
    boolean isNews =
        link.leaderStatus().usersVersion() != known.usersVersion()
            || link.leaderStatus().cluster() != known.cluster();
    if (isNews) {
      later(this::refresh);
    }
  }

  /** A call begins. It must see the link's newest users, even before their task has run. */
  void wake() {
    if (idleTicks >= IDLE_TICKS) {
      countSilence(IDLE_TICKS);
      scheduleTick(1);
    }
    idleTicks = 0;
    if (!link.leaderStatus().equals(leaderStatus)) {
      refresh();
    }
  }

  private static String chooseReplica(ClusterAccess link, @Nullable LocalMember local) {
    return local == null ? link.lastResponder() : local.settings().address();
  }

  long memberId() {
    return local == null ? members.ownId() : local.id();
  }

  int keyspace() {
    return keyspace;
  }

  LeaderStatus leaderStatus() {
    return leaderStatus;
  }

  long leaderChanges() {
    return leaderChanges;
  }

  long pendingWrites() {
    return pendingWrites;
  }

  long failedWrites() {
    return failedWrites;
  }

  EtcdUsers users() {
    return new EtcdUsers(leaderStatus.users(), keyspace);
  }

  WatchHub hub() {
    return hub;
  }

  HistoryHolds holds() {
    return holds;
  }

  /** Changes when the authorizers become outdated. */
  long authorizerEpoch() {
    return authorizerEpoch;
  }

  private void forgetAuthorizers() {
    authorizers.clear();
    authorizerEpoch++;
  }

  CallerAuthorizer authorizerOf(EtcdCaller caller) {
    if (authorizers.size() > MAX_AUTHORIZERS) {
      authorizers.clear();
    }
    return authorizers.computeIfAbsent(
        List.of(caller.subject(), caller.token(), caller.needsLogin()),
        _ -> new CallerAuthorizer(users(), caller, auth));
  }

  /** For a caller that has logged in as this user, whatever its credentials are worth by now. */
  CallerAuthorizer authorizerOf(EtcdCaller caller, int user) {
    return authorizers.computeIfAbsent(
        List.of(caller.subject(), caller.token(), user),
        _ -> new CallerAuthorizer(users(), caller, auth, leaderStatus.users().user(user)));
  }

  /** Why a new call is refused; null if it may start. */
  @Nullable
  Status rejection(boolean needsLeader) {
    if (isStopping) {
      return EtcdErrors.STOPPED;
    }
    return needsLeader && !hasLeader() ? EtcdErrors.NO_LEADER : null;
  }

  /** Why a long-lived call must end now; null if it may continue. */
  @Nullable
  Status termination(boolean needsLeader) {
    return rejection(needsLeader && silentTicks >= ticksOf(timeouts.streams()));
  }

  boolean hasLeader() {
    return silentTicks < ticksOf(timeouts.leader());
  }

  /** By the clock, because no tick passes while the process is paused. */
  boolean knowsUsers() {
    return scheduler.nanoTime() - leaderStatus.askedNanos() < usersTimeoutNanos;
  }

  private static int ticksOf(Duration time) {
    return (int) Math.ceilDiv(time.toMillis(), TICK_MILLIS);
  }

  /** Tracks a call, to end it if its caller loses a permission or the endpoint can't serve. */
  void supervise(EtcdCall<?> call) {
    longLivedCalls.putIfAbsent(call, call.authorizer());
  }

  void forget(EtcdCall<?> call) {
    longLivedCalls.remove(call);
    holds.remove(call);
  }

  /** The completion runs later, on the services' thread. */
  void submit(ClientRequest request, Completion completion, LongSupplier millisLeft) {
    if (request.storesHistory()) {
      writeThrottle.submit(request, completion, millisLeft);
    } else {
      send(request, completion);
    }
  }

  /** Sends a read, whose response passes the {@link UserTableGate}. */
  void sendGuarded(ClientRequest request, Completion completion) {
    send(request, guard(request, completion));
  }

  /** Like {@link #sendGuarded}, for a read that needs no ReadIndex. */
  void sendSerializable(ClientRequest request, Completion completion) {
    localReads.submit(
        this::addToBatch, request, /* isSerializable= */ true, guard(request, completion));
  }

  private Completion guard(ClientRequest request, Completion completion) {
    return request.readFrom() == ReadFrom.STALE
        ? userGate.guardStale(replica, completion)
        : userGate.guard(request, completion);
  }

  private void send(ClientRequest request, Completion completion) {
    localReads.submit(this::addToBatch, request, /* isSerializable= */ false, completion);
  }

  /** Batches the requests of the current event loop task, to wake the client's thread once. */
  private void addToBatch(ClientRequest request, Completion completion) {
    pendingWrites += request.isWrite() ? 1 : 0;
    unsent.add(new SubmittedRequest(request, outcome -> enqueue(request, completion, outcome)));
    if (unsent.size() == 1) {
      later(this::sendAll);
    }
  }

  /** Passes an outcome to the services' thread. Pages in its queue are not in the budget yet. */
  private void enqueue(ClientRequest request, Completion completion, Outcome outcome) {
    Runnable complete =
        () -> {
          pendingWrites -= request.isWrite() ? 1 : 0;
          if (request.isWrite() && !(outcome instanceof Outcome.Value)) {
            failedWrites++;
          }
          completion.completed(outcome);
        };
    if (outcome instanceof Outcome.Value page
        && page.bytes().length > CallMemoryBudget.SMALL_CALL_BYTES) {
      scheduler.executeLarge(complete);
    } else {
      later(complete);
    }
  }

  /** The keyspace with the endpoint's own permissions. */
  HistoryCalls ownKeyspace() {
    return new HistoryCalls(this::send, keyspace);
  }

  private void sendAll() {
    try {
      link.submitAll(unsent);
    } finally {
      unsent.clear(); // only the first request of an empty list schedules the next send
    }
  }

  private boolean doWatchesLag() {
    return hub.ticksBehind() >= LAGGING_TICKS;
  }

  /** Queues an action on the services' thread. Thread-safe. */
  void later(Runnable action) {
    scheduler.execute(action);
  }

  void stop() {
    isStopping = true;
    recheckCalls(false);
  }

  private WatchHub newHub() {
    HistorySender sender = watchReads == null ? this::sendForHub : watchReads::submit;
    return new WatchHub(new HistoryCalls(sender, keyspace), hubSettings);
  }

  private void sendForHub(ClientRequest request, Completion completion) {
    Completion guarded =
        guard(
            request,
            outcome -> {
              completion.completed(outcome);
              writeThrottle.drain();
            });
    localReads.submit(
        (routed, then) ->
            link.watchSender().submit(routed, outcome -> later(() -> then.completed(outcome))),
        request,
        /* isSerializable= */ false,
        guarded);
  }

  private void scheduleTick(int ticks) {
    long number = ++tickNumber;
    scheduler.schedule(
        TICK.multipliedBy(ticks),
        () -> {
          if (number == tickNumber) {
            tick(ticks);
          }
        });
  }

  /** Counts at most so many ticks, because a pause of this process is no silence of the leader. */
  private void countSilence(int ticks) {
    long askedNanos = link.leaderStatus().askedNanos();
    long ageTicks = (scheduler.nanoTime() - askedNanos) / TICK.toNanos();
    silentTicks =
        Math.min(ageTicks, askedNanos == lastAskedNanos ? silentTicks + ticks : ticks - 1);
    lastAskedNanos = askedNanos;
  }

  private void tick(int ticks) {
    idleTicks =
        memory.usedBytes() == 0 && longLivedCalls.isEmpty() && silentTicks < STALE_READ_TICKS
            ? idleTicks + 1
            : 0;
    // First, so that an exception does not end the ticks.
    scheduleTick(idleTicks >= IDLE_TICKS ? IDLE_TICKS : 1);
    if (isStopping) {
      refresh(); // for the calls that drain
      return;
    }
    countSilence(ticks);
    replica = chooseReplica(link, local);
    refresh();
    if (!hasLeader()) {
      recheckCalls(false);
    }
    if (serializableReads != null && watchReads != null) {
      watchReads.tick(silentTicks >= STALE_READ_TICKS);
      serializableReads.tick(silentTicks >= STALE_READ_TICKS);
    }
    memory.tick();
    sendBuffers.tick();
    hub.tick();
    writeThrottle.tick();
    compactor.tick();
    holds.tick();
  }

  /** Copies the link's keyspace and users, and releases what waits for them. */
  private void refresh() {
    LeaderStatus before = leaderStatus;
    int linked = link.keyspace(); // first, so that the users are at least as new
    leaderStatus = link.leaderStatus();
    leaderChanges += leaderStatus.term() == before.term() ? 0 : 1;
    if (linked != keyspace) {
      List.copyOf(longLivedCalls.keySet()).forEach(call -> call.end(EtcdErrors.NO_KEYSPACE));
      keyspace = linked;
      localReads = new LocalReads(link::readsLocally);
      hub = newHub();
      compactor = new AutoCompactor(ownKeyspace(), retention, scheduler::nanoTime);
      holds = new HistoryHolds(ownKeyspace(), scheduler::nanoTime);
      forgetAuthorizers();
    }
    if (!leaderStatus.users().equals(before.users())) {
      forgetAuthorizers();
      recheckCalls(true);
    }
    userGate.release();
  }

  private void recheckCalls(boolean haveUsersChanged) {
    for (EtcdCall<?> call : List.copyOf(longLivedCalls.keySet())) {
      Status rejection = termination(call.caller.needsLeader());
      CallerAuthorizer before = longLivedCalls.replace(call, call.authorizer());
      if (before != null && haveUsersChanged) {
        call.access.recheck(before);
      }
      if (rejection != null) {
        call.end(rejection);
      }
    }
  }
}
