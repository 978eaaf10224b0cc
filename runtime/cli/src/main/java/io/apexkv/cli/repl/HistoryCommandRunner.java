package io.apexkv.cli.repl;

import io.apexkv.client.ApexException;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.HistoryWatch;
import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.console.text.Facts;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Runs one {@code apex cli} command on a keyspace with history. */
record HistoryCommandRunner(
    HistoryKeyspace keyspace, HistoryArguments arguments, HistoryPrinter printer) {

  /** The page size, chosen so that a page of maximum-size values fits into the heap. */
  private static final int PAGE_KEYS = 64;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  Result run() {
    try {
      return switch (arguments.verb) {
        case GET, ITEM ->
            keyspace
                .get(arguments.key, arguments.revision)
                .map(printer::found)
                .orElseGet(printer::notFound);
        case PUT, PUTIN ->
            printer.done(keyspace.put(arguments.key, arguments.value, arguments.lease));
        case DEL -> printer.deleted(keyspace.delete(arguments.keys().orElseThrow()));
        case SCAN, KEYS -> scan();
        case WATCH -> watch();
        case REVISION -> printer.status(keyspace.status());
        case COMPACT -> printer.done(keyspace.compact(arguments.revision));
        case GRANT -> printer.granted(keyspace.grant(arguments.timeToLive));
        case KEEPALIVE -> printer.done(keyspace.renew(arguments.lease).revision());
        case REVOKE -> printer.done(keyspace.revoke(arguments.lease));
        case LEASES -> printer.leases(keyspace.leases());
      };
    } catch (ApexException ended) {
      boolean isCtrlC = arguments.verb == HistoryVerb.WATCH && Thread.interrupted();
      return isCtrlC ? Result.FINE : printer.failed(ended);
    }
  }

  /** Each page is read at the revision of the first. */
  private Result scan() {
    long revision = arguments.revision == 0 ? keyspace.status().revision() : arguments.revision;
    KeyInterval rest = arguments.keys().orElse(null);
    long count = 0;
    while (rest != null && count < arguments.limit && printer.hasReader()) {
      RangeQuery query =
          RangeQuery.of(rest).at(revision).limit(Math.min(PAGE_KEYS, arguments.limit - count));
      RangeResult page =
          keyspace.range(arguments.verb == HistoryVerb.KEYS ? query.keysOnly() : query);
      page.versions().forEach(printer::row);
      count += page.versions().size();
      rest = page.hasMore() ? after(page.versions().getLast().key(), rest) : null;
    }
    return printer.endOfRows(count, new Facts().add("revision", revision));
  }

  private static KeyInterval after(byte[] key, KeyInterval keys) {
    return new KeyInterval(Arrays.copyOf(key, key.length + 1), keys.end());
  }

  private Result watch() {
    try (HistoryWatch watch =
        keyspace.watch(
            arguments.keys().orElseThrow(), arguments.revision, arguments.wantsPrevious)) {
      printer.watching();
      for (long left = arguments.limit; left > 0 && printer.hasReader(); ) {
        List<KeyChange> changes =
            watch.next(POLL_INTERVAL).map(ChangeBatch::changes).orElse(List.of());
        printer.reportConnectivity(watch.isCutOff());
        changes.stream().limit(left).forEach(printer::change);
        left -= changes.size();
      }
      return Result.FINE;
    }
  }
}
