package io.apexkv.kernel.quorum.storage;

/** What a copy or a stand-in says to a {@link RegisterOp}. Their order is part of the protocol. */
public enum CopyAnswer {
  /** It has the write or a newer one on its disk. To a read: it has this stamp. */
  HAS(""),
  /** To a read: it does not have the key. The time says up to where it has forgotten tombstones. */
  LACKS(""),
  NOT_READY("does not serve the keyspace now"),
  OTHER_EPOCH("has another map of the cluster"),
  NO_ROOM("has no room in its memory, log or disk"),
  TOO_OLD("found the stamp older than the keyspace's grace time"),
  AHEAD("found the stamp more than a minute ahead of its clock"),
  BEHIND("has this key with a stamp more than a minute newer, so a clock is or was wrong"),
  /** To a read. */
  CORRUPT("may have lost this key in a corrupt table block; see 'apex status'");

  public static final CopyAnswer[] ALL = values();

  private final String refusal;

  CopyAnswer(String refusal) {
    this.refusal = refusal;
  }

  public boolean isRefusal() {
    return !refusal.isEmpty();
  }

  /** Whether the server works and does not want the write. Nobody stands in for such a copy. */
  public boolean isRejection() {
    return isRefusal() && this != NOT_READY && this != OTHER_EPOCH;
  }

  /** Why it refused, for a sentence that begins with the server. */
  public String refusal() {
    return refusal;
  }
}
