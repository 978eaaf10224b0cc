package io.apexkv.client.core;

/**
 * The name of a lock, and a token. A write that carries it is applied only while that token holds
 * the lock.
 */
public record Fence(String lock, long token) {

  /** The same write as a transaction that begins with this guard. */
  public ClientRequest guard(ClientRequest write) {
    Transaction meaning = write.meaning();
    if (meaning == null) {
      throw new IllegalArgumentException("only a request on keys can carry a token");
    }
    meaning.era = write.era;
    meaning.isRenewal = write.isRenewal();
    ClientRequest guarded = ClientRequest.transact(meaning.fenced(lock, token));
    guarded.lateListener = write.lateListener;
    return guarded;
  }

  /** What a PUT, DEL or CAS would have been told, if its {@link #guard} ended with this. */
  public static Outcome plain(Outcome guarded) {
    if (!(guarded instanceof TransactionResult result)) {
      return guarded;
    }
    if (!result.succeeded()) {
      return new Outcome.CasFailed();
    }
    return result.get(0).found() ? new Outcome.Done() : new Outcome.NotFound();
  }
}
