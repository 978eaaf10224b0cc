package io.apexkv.sim.feature.users;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.sim.feature.users.AclModel.UserPermissions;
import io.apexkv.sim.feature.users.TenantRequests.TenantRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Generates the random requests of a {@link TenantClient} to the admin's MVCC keyspace. */
final class TenantMvccRequests {
  /** The id of the lease that the admin grants. */
  static final long ADMINS_LEASE = 7;

  private final Prng prng;
  private final AuthorizationChecker checker;

  TenantMvccRequests(Prng prng, AuthorizationChecker checker) {
    this.prng = prng;
    this.checker = checker;
  }

  /** What the Java client sends for a call. */
  static ByteBuffer payload(int keyspace, Consumer<HistoryCalls> call) {
    List<ByteBuffer> sent = new ArrayList<>();
    call.accept(new HistoryCalls((request, _) -> sent.add(request.historyPayload()), keyspace));
    return sent.getFirst();
  }

  static <T> HistoryCallback<T> ignoreResult() {
    return HistoryCallback.of(_ -> {}, _ -> {});
  }

  static HistoryStep put(String key, AuthorizationChecker checker) {
    return new HistoryStep.Put(bytes(key), bytes(checker.newValue(key)));
  }

  TenantRequest next() {
    return switch ((int) prng.below(6)) {
      case 0, 1, 2 -> read(/* isTransaction= */ false);
      case 3, 4 -> transaction();
      default ->
          onAdminsLease(
              request(
                  "a renewal of a lease",
                  calls -> calls.renew(ADMINS_LEASE, ignoreResult()),
                  UserPermissions::mayWriteAny));
    };
  }

  TenantRequest uncommon() {
    return switch ((int) prng.below(4)) {
      case 0 -> read(/* isTransaction= */ true);
      case 1 -> write();
      case 2 -> onAdminsLease(leaseRequest());
      default -> onKeyspace();
    };
  }

  private TenantRequest read(boolean isTransaction) {
    String from = anyPrefix();
    String to =
        prng.chance(1, 4) ? "" : AclModel.prefixEnd(prng.chance(1, 4) ? AclModel.TAG : from);
    KeyInterval keys = new KeyInterval(bytes(from), to.isEmpty() ? new byte[1] : bytes(to));
    KeyComparison comparison =
        new KeyComparison(
            keys, KeyComparison.Field.REVISION, KeyComparison.Relation.LESS, 1, new byte[0]);
    Consumer<HistoryCalls> call =
        switch ((isTransaction ? 2 : 0) + (prng.chance(1, 2) ? 0 : 1)) {
          case 0 -> calls -> calls.range(RangeQuery.of(keys), ignoreResult());
          case 1 -> calls -> calls.changes(keys, 1, true).next(0, ignoreResult());
          case 2 -> run(nested(new HistoryStep.Read(RangeQuery.of(keys))));
          default -> run(new HistoryStep.If(List.of(comparison), List.of(), List.of()));
        };
    return request("a read from " + from + " to " + to, call, user -> user.mayScan(from, to));
  }

  private TenantRequest transaction() {
    String compared = TenantRequests.anyKey(prng);
    String written = TenantRequests.anyKey(prng);
    String deleted = anyPrefix();
    HistoryStep put = put(written, checker);
    HistoryStep delete = new HistoryStep.Delete(KeyInterval.prefix(bytes(deleted)));
    return request(
        "IF " + compared + " PUT " + written + " ELSE DELETE all of " + deleted,
        run(
            new HistoryStep.If(
                List.of(KeyComparison.revisionIs(bytes(compared), 0)),
                List.of(put),
                List.of(delete))),
        user -> user.mayRead(compared) && user.mayWrite(written) && user.mayWrite(deleted));
  }

  private TenantRequest write() {
    String key = TenantRequests.anyKey(prng);
    HistoryStep step =
        prng.chance(1, 2) ? put(key, checker) : new HistoryStep.Delete(KeyInterval.of(bytes(key)));
    return request("a write of " + key, run(nested(step)), user -> user.mayWrite(key));
  }

  /** Puts a step into either branch of a transaction. */
  private HistoryStep nested(HistoryStep step) {
    return prng.chance(1, 2)
        ? new HistoryStep.If(List.of(), List.of(step), List.of())
        : new HistoryStep.If(List.of(), List.of(), List.of(step));
  }

  private TenantRequest leaseRequest() {
    String key = TenantRequests.anyKey(prng);
    return switch ((int) prng.below(3)) {
      case 0 ->
          request(
              "a revocation of a lease",
              calls -> calls.revoke(ADMINS_LEASE, ignoreResult()),
              UserPermissions::mayWriteAny);
      case 1 ->
          request(
              "a read of a lease",
              calls -> calls.lease(ADMINS_LEASE, true, ignoreResult()),
              UserPermissions::mayReadAny);
      default ->
          request(
              "PUT " + key + " in a lease",
              run(new HistoryStep.Put(bytes(key), bytes(checker.newValue(key)), ADMINS_LEASE)),
              user -> user.mayWrite(key));
    };
  }

  private static TenantRequest onAdminsLease(TenantRequest request) {
    return new TenantRequest(
        request.description(),
        request.command(),
        0,
        request.payload(),
        request.isAllowed(),
        TenantRequests.Category.FOREIGN_HISTORY_LEASE);
  }

  /** The administrative requests fail even for an admin, so that the keyspace stays usable. */
  private TenantRequest onKeyspace() {
    return switch ((int) prng.below(6)) {
      case 0 ->
          request(
              "a status",
              calls -> calls.status(ignoreResult()),
              user -> user.mayMonitor() || user.mayReadAny());
      case 1 ->
          request(
              "a list of leases",
              calls -> calls.leases(ignoreResult()),
              UserPermissions::mayReadAny);
      case 2 ->
          request(
              "a new lease",
              calls -> calls.grant(0, 100, ignoreResult()),
              UserPermissions::mayWriteAny);
      case 3 ->
          request(
              "a compaction",
              calls -> calls.compact(Long.MAX_VALUE, ignoreResult()),
              UserPermissions::isAdmin);
      case 4 ->
          request(
              "the end of a load",
              calls -> calls.open(1, ignoreResult()),
              UserPermissions::isAdmin);
      default ->
          request(
              "a drop",
              calls -> new HistoryCalls(calls.sender(), 1).drop(ignoreResult()),
              UserPermissions::isAdmin);
    };
  }

  private static Consumer<HistoryCalls> run(HistoryStep step) {
    return calls -> calls.run(step, ignoreResult());
  }

  private TenantRequest request(
      String description, Consumer<HistoryCalls> call, Predicate<UserPermissions> needs) {
    ByteBuffer payload = payload(checker.keyspace, call);
    byte[] bytes = new byte[payload.remaining()];
    payload.get(bytes);
    boolean isRead = bytes[RevisionRequest.OWNER_AT + Integer.BYTES] < RevisionClause.CREATE;
    return new TenantRequest(
        description + " with history",
        isRead ? ClientCommand.HISTORY_READ : ClientCommand.HISTORY_WRITE,
        0,
        bytes,
        user -> needs.test(user.inOtherKeyspace()));
  }

  private String anyPrefix() {
    return AclModel.PREFIXES.get((int) prng.below(AclModel.PREFIXES.size()));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
