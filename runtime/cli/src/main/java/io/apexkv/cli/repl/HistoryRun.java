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

/** Runs one command in a keyspace with history. */
record HistoryRun(HistoryKeyspace keyspace, HistoryWords words, HistoryPrinter printer) {

  /** So many of the longest values fit into the heap. */
  private static final int PAGE_KEYS = 64;

  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  Result run() {
    try {
      return switch (words.verb) {
        case GET, ITEM ->
            keyspace
                .get(words.key, words.revision)
                .map(printer::found)
                .orElseGet(printer::notFound);
        case PUT, PUTIN -> printer.done(keyspace.put(words.key, words.value, words.lease));
        case DEL -> printer.deleted(keyspace.delete(words.keys().orElseThrow()));
        case SCAN, KEYS -> scan();
        case WATCH -> watch();
        case REVISION -> printer.status(keyspace.status());
        case COMPACT -> printer.done(keyspace.compact(words.revision));
        case GRANT -> printer.granted(keyspace.grant(words.timeToLive));
        case KEEPALIVE -> printer.done(keyspace.renew(words.lease).revision());
        case REVOKE -> printer.done(keyspace.revoke(words.lease));
        case LEASES -> printer.leases(keyspace.leases());
      };
    } catch (ApexException ended) {
      boolean isCtrlC = words.verb == HistoryVerb.WATCH && Thread.interrupted();
      return isCtrlC ? Result.FINE : printer.failed(ended);
    }
  }

  /** Each page is read at the revision of the first. */
  private Result scan() {
    long revision = words.revision == 0 ? keyspace.status().revision() : words.revision;
    KeyInterval rest = words.keys().orElse(null);
    long count = 0;
    while (rest != null && count < words.limit && printer.hasReader()) {
      RangeQuery query =
          RangeQuery.of(rest).at(revision).limit(Math.min(PAGE_KEYS, words.limit - count));
      RangeResult page = keyspace.range(words.verb == HistoryVerb.KEYS ? query.keysOnly() : query);
      page.versions().forEach(printer::row);
      count += page.versions().size();
      rest = page.hasMore() ? behind(page.versions().getLast().key(), rest) : null;
    }
    return printer.endOfRows(count, new Facts().add("revision", revision));
  }

  private static KeyInterval behind(byte[] key, KeyInterval keys) {
    return new KeyInterval(Arrays.copyOf(key, key.length + 1), keys.end());
  }

  private Result watch() {
    try (HistoryWatch watch =
        keyspace.watch(words.keys().orElseThrow(), words.revision, words.wantsPrevious)) {
      printer.watching();
      for (long left = words.limit; left > 0 && printer.hasReader(); ) {
        List<KeyChange> changes =
            watch.next(LOOK_AGAIN).map(ChangeBatch::changes).orElse(List.of());
        printer.noteCutOff(watch.isCutOff());
        changes.stream().limit(left).forEach(printer::change);
        left -= changes.size();
      }
      return Result.FINE;
    }
  }
}
