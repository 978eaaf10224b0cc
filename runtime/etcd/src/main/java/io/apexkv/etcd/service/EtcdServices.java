package io.apexkv.etcd.service;

import com.google.protobuf.Message;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.etcd.link.MemberDirectory;
import io.apexkv.etcd.member.LocalMember;
import io.apexkv.etcd.service.CallAccess.Route;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The registry and dispatcher of all supported etcd RPC methods. Thread-safe. */
public final class EtcdServices {

  /**
   * @param urls the advertised URLs of all endpoints; if empty, the endpoints discover each other
   * @param progressInterval the interval of progress notifications to an idle watch
   * @param memoryBytes the limit for all in-flight requests and responses
   * @param allowsStaleReads whether serializable reads are served without a leader
   */
  public record Settings(
      List<String> urls,
      Duration progressInterval,
      long memoryBytes,
      Retention retention,
      boolean allowsStaleReads,
      int maxTxnOps,
      AuthSettings auth,
      int maxRequestBytes) {

    /** With etcd's default limit for requests. */
    public Settings(
        List<String> urls,
        Duration progressInterval,
        long memoryBytes,
        Retention retention,
        boolean allowsStaleReads,
        int maxTxnOps,
        AuthSettings auth) {
      this(
          urls,
          progressInterval,
          memoryBytes,
          retention,
          allowsStaleReads,
          maxTxnOps,
          auth,
          MAX_REQUEST_BYTES);
    }
  }

  /** etcd's default limit for a request that may write. A larger one may not fit a log entry. */
  public static final int MAX_REQUEST_BYTES = WriteService.MAX_REQUEST_BYTES;

  /** etcd's default limit for each list of a Txn. */
  public static final int DEFAULT_MAX_TXN_OPS = 128;

  /** The etcd release whose protocol is served. kubeadm and clients choose features by it. */
  public static final String VERSION = "3.7.1";

  /** What etcd calls the cluster's and the storage's version. */
  public static final String CLUSTER_VERSION = "3.7.0";

  /** Starts a call, and returns its request handler. */
  private interface Opener<Q, R> extends Function<EtcdCall<R>, Consumer<Q>> {}

  private final Map<String, MethodDescriptor<? extends Message, ? extends Message>> methods =
      new HashMap<>();
  private final Map<MethodDescriptor<?, ?>, Opener<?, ?>> openers = new HashMap<>();
  private final ServiceContext served;
  private final EndpointMetrics metrics;
  private final ExpiringTokens tokens;

  public EtcdServices(
      ClusterAccess link,
      Scheduler scheduler,
      Settings settings,
      MemberDirectory members,
      @Nullable LocalMember local,
      SnapshotWriter snapshots) {
    served = new ServiceContext(link, scheduler, settings, members, local);
    metrics = new EndpointMetrics(served);
    WatchEventCache events = new WatchEventCache();
    add(KVGrpc.getRangeMethod(), new RangeService(served)::range);
    addStream(ProtocolExtensions.RANGE_STREAM, call -> new RangeStreamCall(call)::take);
    add(KVGrpc.getPutMethod(), WriteService::put);
    add(KVGrpc.getDeleteRangeMethod(), WriteService::delete);
    add(
        KVGrpc.getTxnMethod(),
        (request, call) -> WriteService.transact(request, call, settings.maxTxnOps()));
    add(KVGrpc.getCompactMethod(), WriteService::compact);
    addStream(WatchGrpc.getWatchMethod(), call -> new WatchCall(call, events)::take);
    add(LeaseGrpc.getLeaseGrantMethod(), LeaseService::grant);
    add(LeaseGrpc.getLeaseRevokeMethod(), LeaseService::revoke);
    add(LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseService::timeToLive);
    add(ProtocolExtensions.LEASES, LeaseService::list);
    addStream(LeaseGrpc.getLeaseKeepAliveMethod(), call -> new KeepAliveCall(call)::take);
    ElectionService elections = new ElectionService(served);
    add(LockGrpc.getLockMethod(), elections::lock);
    add(LockGrpc.getUnlockMethod(), ElectionService::unlock);
    add(ElectionGrpc.getCampaignMethod(), elections::campaign);
    add(ElectionGrpc.getProclaimMethod(), ElectionService::proclaim);
    add(ElectionGrpc.getLeaderMethod(), ElectionService::leader);
    add(ElectionGrpc.getObserveMethod(), ObserveCall::begin);
    add(ElectionGrpc.getResignMethod(), ElectionService::resign);
    tokens =
        new ExpiringTokens(
            settings.auth().tokenTtl(),
            () -> link.leaderStatus().users(),
            scheduler::currentTimeMillis);
    LoginService logins = new LoginService(served, link, tokens);
    add(AuthGrpc.getAuthenticateMethod(), logins::authenticate);
    new AuthService(served, link, this).register();

    StatusService status = new StatusService(served, settings.urls());
    add(
        MaintenanceGrpc.getHashKVMethod(),
        (request, call) -> new HashCall<>(served, call, hash -> hash).begin(request.getRevision()));
    add(
        MaintenanceGrpc.getHashMethod(),
        (_, call) -> new HashCall<>(served, call, HashCall::withoutRevisions).begin(0));
    add(MaintenanceGrpc.getDefragmentMethod(), status::defragment);
    add(
        MaintenanceGrpc.getSnapshotMethod(),
        logins.afterRehash(new SnapshotService(link, served, snapshots)::snapshot));
    if (local == null) {
      add(MaintenanceGrpc.getStatusMethod(), status::status);
      add(MaintenanceGrpc.getAlarmMethod(), status::alarm);
      add(ClusterGrpc.getMemberListMethod(), status::members);
      add(ClusterGrpc.getMemberRemoveMethod(), status::removeMember);
    } else {
      new MemberService(local, scheduler).register(this);
    }
    HealthService health = new HealthService(served);
    addProbe(ProtocolExtensions.HEALTH, health::check);
    addProbe(ProtocolExtensions.HEALTH_WATCH, health::watch);
    addProbe(ProtocolExtensions.HEALTH_LIST, health::list);
    Stream.of(
            ProtocolExtensions.HEALTH,
            ProtocolExtensions.HEALTH_WATCH,
            ProtocolExtensions.HEALTH_LIST)
        .forEach(method -> methods.put(method.getFullMethodName(), method));
    addProbe(ProtocolExtensions.FAILED_CHECKS, health::failedChecks);
    addProbe(ProtocolExtensions.METRICS, metrics::scrape);
  }

  /** The gRPC methods, by their full names. */
  public Map<String, MethodDescriptor<? extends Message, ? extends Message>> methods() {
    return Collections.unmodifiableMap(methods);
  }

  /** Starts a call. The transport must close the returned stream, however the call ends. */
  public <Q extends Message, R extends Message> InboundStream<Q> start(
      MethodDescriptor<Q, R> method, EtcdCaller caller, OutboundStream<R> replies) {
    @SuppressWarnings("unchecked") // addStream has put both in with the same types
    Opener<Q, R> opener = (Opener<Q, R>) Objects.requireNonNull(openers.get(method));
    EtcdCall<R> call = new EtcdCall<>(served, tokens.use(caller), replies);
    InboundStream<Q> requests = new InboundStream<>(call, method);
    Consumer<Q> keepTokenAlive =
        method.getType().clientSendsOneMessage() ? _ -> {} : _ -> tokens.use(caller);
    call.enter(() -> requests.setHandler(opener.apply(call).andThen(keepTokenAlive)));
    return requests;
  }

  /** Rejects new calls, and terminates long-lived calls. */
  public void stop() {
    served.later(served::stop);
  }

  <Q extends Message, R extends Message> void add(
      MethodDescriptor<Q, R> method, BiConsumer<Q, EtcdCall<R>> service) {
    addStream(method, call -> request -> service.accept(request, call));
  }

  private <Q extends Message, R extends Message> void addStream(
      MethodDescriptor<Q, R> method, Opener<Q, R> opener) {
    Consumer<EtcdCall<?>> meter = metrics.meter(method);
    String name = Objects.requireNonNull(method.getBareMethodName());
    boolean outlastsOutages =
        List.of("Watch", "MemberList").contains(name)
            || (served.serializableReads != null
                && List.of("Range", "RangeStream", "Txn", "Status", "Snapshot").contains(name));
    boolean isForLearners = List.of("Range", "Status", "Snapshot").contains(name);
    Consumer<CallerAuthorizer> authorize =
        switch (name) {
          case "Authenticate" -> _ -> {};
          case "MemberList", "AuthStatus" -> CallerAuthorizer::requireMonitor;
          case "Watch", "Txn" -> CallerAuthorizer::requireAdmission;
          default -> CallerAuthorizer::requireAccess;
        };
    Opener<Q, R> admitting =
        call -> {
          meter.accept(call);
          requireVoterUnless(isForLearners);
          call.access.admit(outlastsOutages);
          authorize.accept(call.authorizer());
          Consumer<Q> handler = opener.apply(call);
          return request -> {
            Route route = call.access.route(request);
            requireVoterUnless(!(request instanceof RangeRequest) || route == Route.SERIALIZABLE);
            boolean mayBeStale =
                request instanceof TxnRequest
                    ? route == Route.SERIALIZABLE
                    : outlastsOutages || route == Route.RENEWAL;
            if (mayBeStale) {
              handler.accept(request);
            } else {
              call.access.withCurrentUsers(
                  () -> {
                    authorize.accept(call.authorizer()); // the request may come long after its call
                    handler.accept(request);
                  });
            }
          };
        };
    methods.put(method.getFullMethodName(), method);
    openers.put(method, admitting);
  }

  private void requireVoterUnless(boolean isForLearners) {
    EtcdErrors.require(
        isForLearners || served.local == null || !served.local.awaitsPromotion(),
        EtcdErrors.LEARNER);
  }

  /** Adds a method that is answered in any state of the endpoint. */
  private <Q, R> void addProbe(MethodDescriptor<Q, R> method, BiConsumer<Q, EtcdCall<R>> service) {
    Opener<Q, R> opener = call -> request -> service.accept(request, call);
    openers.put(method, opener);
  }
}
