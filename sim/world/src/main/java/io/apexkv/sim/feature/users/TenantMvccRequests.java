package io.apexkv.sim.feature.users;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientCommand;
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

  TenantRequests.TenantRequest next() {
    return switch ((int) prng.below(6)) {
      case 0, 1, 2 -> read();
      case 3, 4 -> transaction();
      default ->
          newRequest(
              "a renewal of a lease",
              ClientCommand.HISTORY_WRITE,
              calls -> calls.renew(ADMINS_LEASE, ignoreResult()),
              user -> user.isAdmin() || (user.everywhere() && user.writes() != null),
              TenantRequests.Category.FOREIGN_HISTORY_LEASE);
    };
  }

  private TenantRequests.TenantRequest read() {
    String from = anyPrefix();
    String to =
        prng.chance(1, 4) ? "" : AclModel.prefixEnd(prng.chance(1, 4) ? AclModel.TAG : from);
    KeyInterval keys = new KeyInterval(bytes(from), to.isEmpty() ? new byte[1] : bytes(to));
    Consumer<HistoryCalls> call =
        prng.chance(1, 2)
            ? calls -> calls.range(RangeQuery.of(keys), ignoreResult())
            : calls -> calls.changes(keys, 1, true).next(0, ignoreResult());
    return newRequest(
        "a read from " + from + " to " + to,
        ClientCommand.HISTORY_READ,
        call,
        user -> user.mayBackUp() || (user.everywhere() && user.mayScan(from, to)),
        TenantRequests.Category.NOTHING);
  }

  private TenantRequests.TenantRequest transaction() {
    String compared = TenantRequests.anyKey(prng);
    String written = TenantRequests.anyKey(prng);
    String deleted = anyPrefix();
    HistoryStep step =
        new HistoryStep.If(
            List.of(KeyComparison.revisionIs(bytes(compared), 0)),
            List.of(put(written, checker)),
            List.of(new HistoryStep.Delete(KeyInterval.prefix(bytes(deleted)))));
    return newRequest(
        "IF " + compared + " PUT " + written + " ELSE DELETE all of " + deleted,
        ClientCommand.HISTORY_WRITE,
        calls -> calls.run(step, ignoreResult()),
        user ->
            user.isAdmin()
                || (user.everywhere()
                    && user.mayRead(compared)
                    && user.mayWrite(written)
                    && user.mayWrite(deleted)),
        TenantRequests.Category.NOTHING);
  }

  private TenantRequests.TenantRequest newRequest(
      String description,
      int command,
      Consumer<HistoryCalls> call,
      Predicate<AclModel.UserPermissions> needs,
      TenantRequests.Category category) {
    ByteBuffer payload = payload(checker.keyspace, call);
    byte[] bytes = new byte[payload.remaining()];
    payload.get(bytes);
    return new TenantRequests.TenantRequest(
        description + " with history", command, 0, bytes, needs, category);
  }

  private String anyPrefix() {
    return AclModel.PREFIXES.get((int) prng.below(AclModel.PREFIXES.size()));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
