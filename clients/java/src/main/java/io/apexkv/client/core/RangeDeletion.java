package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import java.util.Iterator;
import java.util.function.Function;

/**
 * One deletion of a range. It reads the groups in turn, page by page. Each transaction deletes keys
 * of one group, so it needs no cross-partition transactions.
 */
public final class RangeDeletion {

  /** Leaves clauses for fencing tokens. */
  private static final int KEYS_PER_TRANSACTION = 60;

  private final Scan range;
  private long count;

  private RangeDeletion(Scan range) {
    this.range = range.keysOnly();
  }

  /**
   * Deletes the keys that begin with a prefix.
   *
   * @throws IllegalArgumentException if it is empty
   */
  public static RangeDeletion ofPrefix(byte[] prefix) {
    return new RangeDeletion(Scan.prefix(required(prefix)));
  }

  /**
   * Deletes the keys that are at least {@code from}, and below {@code to}.
   *
   * @throws IllegalArgumentException if either is empty
   */
  public static RangeDeletion ofRange(byte[] from, byte[] to) {
    return new RangeDeletion(Scan.range(required(from), required(to)));
  }

  private static byte[] required(byte[] bound) {
    if (bound.length == 0) {
      throw new IllegalArgumentException(
          "a range deletion needs a prefix, or both bounds, and none may be empty");
    }
    return bound;
  }

  /**
   * Returns {@link Outcome.Done}, or a failure. That is {@link Outcome.Failed} only if no key was
   * removed.
   *
   * @param ask sends a request, and waits for its outcome
   */
  public Outcome run(Function<ClientRequest, Outcome> ask) {
    Outcome outcome = ask.apply(ClientRequest.describe(null));
    if (!(outcome instanceof Outcome.Described cluster)) {
      return outcome;
    }
    for (long group : range.groups(cluster.description().placement())) {
      for (Scan rest = range; rest != null; ) {
        outcome = ask.apply(ClientRequest.scan(group, rest));
        if (!(outcome instanceof Page page)) {
          return endedBy(outcome);
        }
        for (Iterator<KeyValue> keys = page.items().iterator(); keys.hasNext(); ) {
          outcome = ask.apply(nextDeletions(keys));
          if (!(outcome instanceof TransactionResult done)) {
            return endedBy(outcome);
          }
          count += done.results().stream().filter(OperationResult::found).count();
        }
        rest = rest.after(page).orElse(null);
      }
    }
    return new Outcome.Done();
  }

  private static ClientRequest nextDeletions(Iterator<KeyValue> keys) {
    Transaction deletions = new Transaction();
    for (int i = 0; i < KEYS_PER_TRANSACTION && keys.hasNext(); i++) {
      deletions.delete(keys.next().key());
    }
    return ClientRequest.transact(deletions);
  }

  private Outcome endedBy(Outcome failure) {
    if (count > 0 && failure instanceof Outcome.Failed failed) {
      return new Outcome.Unknown(partly(failed.message()));
    }
    return count > 0 && failure instanceof Outcome.Unknown lost
        ? new Outcome.Unknown(partly(lost.message()))
        : failure;
  }

  /** The message of an error that ends the deletion after it has removed keys. */
  public String partly(@Nullable String error) {
    return error + "; at least " + count + " keys of the range are deleted";
  }

  /** The keys that this deletion is known to have removed. */
  public long count() {
    return count;
  }
}
