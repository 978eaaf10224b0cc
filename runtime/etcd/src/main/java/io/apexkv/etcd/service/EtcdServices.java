package io.apexkv.etcd.service;

import com.google.protobuf.Message;
import io.apexkv.etcd.link.ClusterLink;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** The registry and dispatcher of all supported etcd RPC methods. Thread-safe. */
public final class EtcdServices {

  /**
   * @param urls the advertised URLs of all endpoints; if empty, each client gets the URL it used
   * @param progressInterval the interval of progress notifications to an idle watch
   * @param memoryBytes the limit for all in-flight requests and responses
   */
  public record Settings(List<String> urls, Duration progressInterval, long memoryBytes) {}

  /** Kubernetes trusts the progress of watches from this version of etcd on. */
  public static final String VERSION = "3.5.13";

  /** Starts a call, and returns its request handler. */
  private interface Opener<Q, R> extends Function<EtcdCall<R>, Consumer<Q>> {}

  private final Map<MethodDescriptor<? extends Message, ? extends Message>, Opener<?, ?>> openers =
      new LinkedHashMap<>();
  private final ServiceContext served;

  /** The calls will run on this thread. */
  public EtcdServices(ClusterLink link, EventExecutor thread, Settings settings) {
    served = new ServiceContext(link, thread, settings);
    WatchEventCache events = new WatchEventCache();
    add(KVGrpc.getRangeMethod(), new RangeService(served)::range);
    add(KVGrpc.getPutMethod(), WriteService::put);
    add(KVGrpc.getDeleteRangeMethod(), WriteService::delete);
    add(KVGrpc.getTxnMethod(), WriteService::transact);
    add(KVGrpc.getCompactMethod(), WriteService::compact);
    addStream(WatchGrpc.getWatchMethod(), call -> new WatchCall(call, events)::take);
    add(LeaseGrpc.getLeaseGrantMethod(), LeaseService::grant);
    add(LeaseGrpc.getLeaseRevokeMethod(), LeaseService::revoke);
    add(LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseService::timeToLive);
    add(ProtocolExtensions.LEASES, LeaseService::list);
    addStream(LeaseGrpc.getLeaseKeepAliveMethod(), call -> new KeepAliveCall(call)::take);
    add(LockGrpc.getLockMethod(), ElectionService::lock);
    add(LockGrpc.getUnlockMethod(), ElectionService::unlock);
    add(ElectionGrpc.getCampaignMethod(), ElectionService::campaign);
    add(ElectionGrpc.getProclaimMethod(), ElectionService::proclaim);
    add(ElectionGrpc.getLeaderMethod(), ElectionService::leader);
    add(ElectionGrpc.getObserveMethod(), ObserveCall::begin);
    add(ElectionGrpc.getResignMethod(), ElectionService::resign);
    StatusService status = new StatusService(served, settings.urls());
    add(MaintenanceGrpc.getStatusMethod(), status::status);
    add(MaintenanceGrpc.getAlarmMethod(), status::alarm);
    add(MaintenanceGrpc.getDefragmentMethod(), status::defragment);
    add(ClusterGrpc.getMemberListMethod(), status::members);
    add(ProtocolExtensions.HEALTH, status::health);
  }

  public List<MethodDescriptor<? extends Message, ? extends Message>> methods() {
    return List.copyOf(openers.keySet());
  }

  /** Starts a call. The transport must close the returned stream, however the call ends. */
  public <Q extends Message, R extends Message> InboundStream<Q> start(
      MethodDescriptor<Q, R> method, EtcdCaller caller, OutboundStream<R> replies) {
    @SuppressWarnings("unchecked") // addStream has put both in with the same types
    Opener<Q, R> opener = (Opener<Q, R>) openers.get(method);
    EtcdCall<R> call = new EtcdCall<>(served, caller, replies);
    InboundStream<Q> requests = new InboundStream<>(call, method);
    call.enter(
        () -> {
          if (opener == null) {
            throw Status.UNIMPLEMENTED
                .withDescription("Method not found: " + method.getFullMethodName())
                .asRuntimeException();
          }
          if (!method.getFullMethodName().equals(ProtocolExtensions.HEALTH.getFullMethodName())) {
            call.admit();
          }
          requests.setHandler(opener.apply(call));
        });
    return requests;
  }

  /** Rejects new calls, and terminates long-lived calls. */
  public void stop() {
    served.later(served::stop);
  }

  private <Q extends Message, R extends Message> void add(
      MethodDescriptor<Q, R> method, BiConsumer<Q, EtcdCall<R>> service) {
    addStream(method, call -> request -> service.accept(request, call));
  }

  private <Q extends Message, R extends Message> void addStream(
      MethodDescriptor<Q, R> method, Opener<Q, R> opener) {
    openers.put(method, opener);
  }
}
