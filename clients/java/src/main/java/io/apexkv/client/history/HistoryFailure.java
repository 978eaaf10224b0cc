package io.apexkv.client.history;

import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.wire.RevisionAnswer;

/**
 * The error of a call to a keyspace with history. The call has changed nothing, unless the reason
 * is {@link Reason#UNKNOWN}.
 *
 * @param message {@code WORD: sentence}
 * @param revision the current revision; 0 if the keyspace did not respond
 * @param floor the compact revision; 0 if the keyspace did not respond
 */
public record HistoryFailure(Reason reason, String message, long revision, long floor) {

  /** All but the last two are statuses of {@link RevisionAnswer}, in their order. */
  public enum Reason {
    NO_KEYSPACE("the cluster has no such keyspace with history; see 'apex keyspace list'"),
    NAME_TAKEN("a keyspace has this name already"),
    TOO_MANY_KEYSPACES("a cluster has at most 32 keyspaces with history; drop one"),
    LOADING("an import fills this keyspace; wait for it, or drop the keyspace if it has failed"),
    NOT_LOADING("only a keyspace that was created for an import takes one"),
    COMPACTED("the revision is compacted; read at a later one"),
    FUTURE("the keyspace has not reached the revision"),
    NO_LEASE("the lease has ended, or never existed"),
    LEASE_EXISTS("a lease has this id already"),
    NO_KEY("the key does not exist, so it has no value or lease to keep"),
    /** The message is that of {@link Outcome.Failed}. */
    FAILED(""),
    /** The write may have been applied. */
    UNKNOWN("");

    private final String sentence;

    Reason(String sentence) {
      this.sentence = sentence;
    }
  }

  static HistoryFailure ofStatus(int status, long revision, long floor) {
    if (status > RevisionAnswer.NO_KEY) {
      return failed("REFUSED: a newer server has answered with status " + status);
    }
    Reason reason = Reason.values()[status - 1];
    return new HistoryFailure(reason, reason.name() + ": " + reason.sentence, revision, floor);
  }

  static HistoryFailure failed(String message) {
    return new HistoryFailure(Reason.FAILED, message, 0, 0);
  }

  static HistoryFailure unknown(String message) {
    return new HistoryFailure(Reason.UNKNOWN, message, 0, 0);
  }
}
