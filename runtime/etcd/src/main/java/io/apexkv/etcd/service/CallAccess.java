package io.apexkv.etcd.service;

import com.google.protobuf.Message;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.UserTable;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The authorization of one {@link EtcdCall}: at its start, for each request to the cluster, again
 * for a delayed response, and after each change of the users if the call is long-lived.
 */
final class CallAccess {

  /** Which user table a call's requests need. It follows from the client's request. */
  enum Route {
    /** The leader's current table. */
    LINEARIZABLE,
    /** During an outage, the table of the replica that answers, if the endpoint allows that. */
    SERIALIZABLE,
    /** The last known table, because a lease must not expire while its renewal waits. */
    RENEWAL;

    static Route of(Message request) {
      return switch (request) {
        case RangeRequest range when range.getSerializable() -> SERIALIZABLE;
        case TxnRequest txn when WriteService.isSerializable(txn) -> SERIALIZABLE;
        case StatusRequest _ -> SERIALIZABLE;
        case LeaseKeepAliveRequest _ -> RENEWAL;
        default -> LINEARIZABLE;
      };
    }
  }

  /** What a long-lived call needs to continue after a change of the users. */
  sealed interface Needs {
    record Nothing() implements Needs {}

    record AllPermissions() implements Needs {}

    /** For one of etcd's users, a check that may throw. Any other user needs all permissions. */
    record Check(Consumer<CallerAuthorizer> check) implements Needs {}
  }

  private final EtcdCall<?> call;
  private final ServiceContext served;
  private final OutboundStream<?> replies;
  private Route route = Route.LINEARIZABLE;
  private Needs needs = new Needs.AllPermissions();

  /** The id of the etcd user that has logged in, who outlasts a change of password; else 0. */
  private int etcdUser;

  // The last result of loginAuthorizer, which a call needs several times.
  private @Nullable CallerAuthorizer login;
  private long loginEpoch;

  CallAccess(EtcdCall<?> call, ServiceContext served, OutboundStream<?> replies) {
    this.call = call;
    this.served = served;
    this.replies = replies;
  }

  /**
   * Refuses the call before its request is read, if it can't be served.
   *
   * @param outlastsOutages whether the call needs no leader, or can wait for one
   */
  void admit(boolean outlastsOutages) {
    served.wake();
    EtcdErrors.requireNone(served.rejection(call.caller.needsLeader()));
    EtcdErrors.require(outlastsOutages || served.knowsUsers(), EtcdErrors.NO_CLUSTER);
    call.memory.reserveOverhead();
  }

  /** Chooses the route for a request of the client, before its service sees it. */
  Route route(Message request) {
    route = Route.of(request);
    return route;
  }

  /** Runs an action once the user table is current. If that times out, the call fails. */
  void withCurrentUsers(Runnable action) {
    if (served.userGate.isOpen()) {
      action.run();
      return;
    }
    served.userGate.await(
        isCurrent -> {
          if (!isCurrent) {
            call.end(EtcdErrors.NO_CLUSTER);
          } else if (!call.hasEnded()) {
            call.run(action);
          }
        });
  }

  CallerAuthorizer authorizer() {
    CallerAuthorizer current = loginAuthorizer();
    if (current.isLikeEtcd()) {
      etcdUser = current.user().id();
    }
    return etcdUser != 0 && current.mustLogIn()
        ? served.authorizerOf(call.caller, etcdUser)
        : current;
  }

  /** What the caller's credentials would allow in a new call. */
  CallerAuthorizer loginAuthorizer() {
    CallerAuthorizer known = login;
    if (known == null || loginEpoch != served.authorizerEpoch()) {
      known = served.authorizerOf(call.caller);
      login = known;
      loginEpoch = served.authorizerEpoch();
    }
    return known;
  }

  /**
   * The hub reads with the endpoint's permissions, so call this before watching. It rejects a
   * caller who may not read the keys, and returns the same check for later.
   */
  Needs requireWatch(KeyInterval keys) {
    Consumer<CallerAuthorizer> check = now -> EtcdErrors.require(now.mayWatch(keys), now.denial());
    check.accept(authorizer());
    return new Needs.Check(check);
  }

  /** Registers a call that may run indefinitely. */
  void supervise(Needs toContinue) {
    EtcdErrors.requireNone(served.termination(call.caller.needsLeader()));
    needs = toContinue;
    served.supervise(call);
  }

  /** Applies a changed user table to a long-lived call, which it may end. */
  void recheck(CallerAuthorizer before) {
    if (needs instanceof Needs.Nothing) {
      return;
    }
    CallerAuthorizer now = authorizer();
    if (now.isAskedToLogIn(before)) {
      call.end(EtcdErrors.AUTH_WAS_ENABLED);
    } else if (needs instanceof Needs.Check own && (before.isLikeEtcd() || now.isLikeEtcd())) {
      call.run(() -> own.check().accept(now));
    } else if (!now.covers(before)) {
      call.end(EtcdErrors.PERMISSION_DENIED);
    }
  }

  /** Sends a request, if the caller may. */
  void submit(ClientRequest request, Completion completion) {
    call.refuseIf(staleReads() != null || served.knowsUsers() ? null : EtcdErrors.NO_CLUSTER);
    CallerAuthorizer authorizer = authorizer();
    call.refuseIf(authorizer.allows(request) ? null : authorizer.denial());
    Completion checked = reauthorizing(request, completion);
    if (authorizer.sharesLeases()) {
      new LeaseAccess(call).submit(request, checked);
    } else {
      submitUnchecked(request, checked);
    }
  }

  /** A delayed request can return data from after its caller has lost its access. */
  private Completion reauthorizing(ClientRequest request, Completion completion) {
    UserTable users = served.leaderStatus().users();
    ByteBuffer payload = request.historyPayload();
    boolean isWrite = request.isWrite();
    return outcome -> {
      if (!(outcome instanceof Outcome.Value)
          || served.leaderStatus().users().equals(users)
          || authorizer().allows(payload)) {
        completion.completed(outcome);
      } else if (isWrite) {
        completion.completed(new Outcome.Unknown("the caller has lost its permission"));
      } else {
        call.refuseIf(authorizer().denial());
      }
    };
  }

  /** The keyspace with the endpoint's permissions, for what the service authorizes itself. */
  HistoryCalls keyspaceUnchecked() {
    return new HistoryCalls(this::submitUnchecked, served.keyspace());
  }

  void submitUnchecked(ClientRequest request, Completion completion) {
    Completion guarded = outcome -> call.run(() -> completion.completed(outcome));
    SerializableReads staleReads = staleReads();
    if (staleReads == null) {
      Completion gated = route == Route.RENEWAL ? guarded : served.userGate.guard(request, guarded);
      served.submit(request, gated, () -> call.hasEnded() ? 0 : replies.millisLeft());
    } else {
      staleReads.submit(served::sendSerializable, request, guarded);
    }
  }

  private @Nullable SerializableReads staleReads() {
    return route == Route.SERIALIZABLE ? served.serializableReads : null;
  }
}
