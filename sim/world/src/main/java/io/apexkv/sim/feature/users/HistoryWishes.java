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

/** Draws the requests of a {@link Tenant} to the keyspace with history that the admin has made. */
final class HistoryWishes {
  /** The admin grants it. */
  static final long ADMINS_LEASE = 7;

  private final Prng prng;
  private final Regimes regimes;

  HistoryWishes(Prng prng, Regimes regimes) {
    this.prng = prng;
    this.regimes = regimes;
  }

  /** What the Java client sends for a call. */
  static ByteBuffer payload(int keyspace, Consumer<HistoryCalls> call) {
    List<ByteBuffer> sent = new ArrayList<>();
    call.accept(new HistoryCalls((request, _) -> sent.add(request.historyPayload()), keyspace));
    return sent.getFirst();
  }

  static <T> HistoryCallback<T> unheard() {
    return HistoryCallback.of(_ -> {}, _ -> {});
  }

  static HistoryStep put(String key, Regimes regimes) {
    return new HistoryStep.Put(bytes(key), bytes(regimes.newValue(key)));
  }

  Wishes.Wish next() {
    return switch ((int) prng.below(6)) {
      case 0, 1, 2 -> read();
      case 3, 4 -> transaction();
      default ->
          wish(
              "a renewal of a lease",
              ClientCommand.HISTORY_WRITE,
              calls -> calls.renew(ADMINS_LEASE, unheard()),
              user -> user.isAdmin() || (user.everywhere() && user.writes() != null),
              Wishes.Purport.FOREIGN_HISTORY_LEASE);
    };
  }

  private Wishes.Wish read() {
    String from = anyPrefix();
    String to = prng.chance(1, 4) ? "" : Regime.behind(prng.chance(1, 4) ? Regime.TAG : from);
    KeyInterval keys = new KeyInterval(bytes(from), to.isEmpty() ? new byte[1] : bytes(to));
    Consumer<HistoryCalls> call =
        prng.chance(1, 2)
            ? calls -> calls.range(RangeQuery.of(keys), unheard())
            : calls -> calls.changes(keys, 1, true).next(0, unheard());
    return wish(
        "a read from " + from + " to " + to,
        ClientCommand.HISTORY_READ,
        call,
        user -> user.mayBackUp() || (user.everywhere() && user.mayScan(from, to)),
        Wishes.Purport.NOTHING);
  }

  private Wishes.Wish transaction() {
    String compared = Wishes.anyKey(prng);
    String written = Wishes.anyKey(prng);
    String deleted = anyPrefix();
    HistoryStep step =
        new HistoryStep.If(
            List.of(KeyComparison.revisionIs(bytes(compared), 0)),
            List.of(put(written, regimes)),
            List.of(new HistoryStep.Delete(KeyInterval.prefix(bytes(deleted)))));
    return wish(
        "IF " + compared + " PUT " + written + " ELSE DELETE all of " + deleted,
        ClientCommand.HISTORY_WRITE,
        calls -> calls.run(step, unheard()),
        user ->
            user.isAdmin()
                || (user.everywhere()
                    && user.mayRead(compared)
                    && user.mayWrite(written)
                    && user.mayWrite(deleted)),
        Wishes.Purport.NOTHING);
  }

  private Wishes.Wish wish(
      String words,
      int command,
      Consumer<HistoryCalls> call,
      Predicate<Regime.Allowance> needs,
      Wishes.Purport purport) {
    ByteBuffer payload = payload(regimes.keyspace, call);
    byte[] bytes = new byte[payload.remaining()];
    payload.get(bytes);
    return new Wishes.Wish(words + " with history", command, 0, bytes, needs, purport);
  }

  private String anyPrefix() {
    return Regime.PREFIXES.get((int) prng.below(Regime.PREFIXES.size()));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
