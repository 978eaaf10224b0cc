package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;

/**
 * The catalogue of errors that code must distinguish beyond their {@link ErrorWord}. Errors travel
 * as text, so each cause both writes and recognizes its message: a prefix, a detail and a suffix.
 *
 * <p>Only the prefix identifies a cause, so user text in a detail cannot change the classification.
 * Prefixes are part of the protocol: released nodes send them, and released clients match them.
 */
public enum ErrorCause {
  NOT_ALLOWED("REFUSED: not allowed: "),
  TLS_REQUIRED("REFUSED: this node requires TLS"),
  CERTIFICATE_REQUIRED("REFUSED: this node requires a client certificate"),
  QUORUM_KEYSPACE_EXISTS("REFUSED: a quorum keyspace has this name", "; choose another"),
  /** The detail is a group. Its word makes the clients of all releases fail without a retry. */
  DATA_LOST(
      "REFUSED: data is corrupt, and no reachable replica has an intact copy, in partition ",
      "; see 'apex status'"),
  /** The detail names a {@link FeatureGate}. */
  LEVEL_TOO_LOW(
      "REFUSED: the cluster's level is too low: ",
      "; upgrade all servers, and remove --hold-level"),
  MAP_LOADING("BUSY: this node still reads the cluster's settings", "; try again"),
  AWAITS_TURN("BUSY: reads of one moment take turns, so that writers continue", "; try again"),
  USERS_LOADING("RECOVERING: this node still reads the cluster's users"),
  LEADERSHIP_LOST("NO_LEADER: leadership was lost", "; read again"),
  TOO_MANY_STEPS(
      "TOO_LARGE: a transaction has at most 512 steps", ", and 63 IFs within each other"),
  LEADER_MEMORY_FULL("BUSY: the memory for values is used up"),
  MAJORITY_MEMORY_FULL(
      "BUSY: most nodes have no memory left for values of group ",
      " delete some, or restart these nodes with more --memory"),
  SESSION_MEMORY_FULL(
      "BUSY: no memory is left for more sessions",
      ", or more unanswered commands of one; delete keys, close sessions, or give the nodes more"
          + " --memory"),
  /** The detail is two groups. */
  SEVERAL_PARTITIONS(
      "REFUSED: all keys of a transaction must be in one group, but these are in groups ",
      "; give them the same part in braces, as in order:{42}:items and order:{42}:total"),
  VALUES_GREW("BUSY: values grew while the transaction waited", "; send it again"),
  TXN_CONFLICT("BUSY: a key is in use by a cross-partition transaction", "; try again"),
  /** The detail is a group. Unlike a {@link #TXN_CONFLICT}, an immediate retry is futile. */
  KEY_BLOCKED(
      "BUSY: a key stays locked by a transaction that is coordinated by partition ",
      "; see 'apex status'"),
  LEASE_ACROSS_PARTITIONS(
      "REFUSED: a cross-partition transaction cannot use leases or leased keys, or change locks",
      "; give its keys the same hash tag, or let the cluster rise to level 5"),
  BEYOND_SESSION_WINDOW("BUSY: the number is beyond the session's window"),
  SESSION_QUOTA(
      "BUSY: this caller has its share of the group's sessions",
      ", and they are in use; close some"),

  // Written by clients.
  CLOSED("CLOSED: "),
  FENCED("FENCED: "),
  LEASE_ENDED("LEASE_ENDED: "),
  LEASE_FULL("LEASE_FULL: "),
  TLS_FAILED("TLS failed: "),
  TIMEOUT("TIMEOUT: "),
  /** A {@link #TIMEOUT} between attempts. The detail is the last attempt's error. */
  RETRIES_TIMED_OUT("TIMEOUT: it could not be done in time (", ")"),

  // Why a node halts. # stands for its id.
  STALE_DIRECTORY("node # runs on an older copy of its data directory: "),
  MARKED_DIRECTORY("this data directory is an older copy: another node refused it in boot "),

  /** Wraps the disk mode in a node's description. */
  DISK_FULL("full (", ")");

  private final String prefix;
  private final String suffix;
  private final String withoutDetail;

  ErrorCause(String prefix) {
    this(prefix, "");
  }

  ErrorCause(String prefix, String suffix) {
    this.prefix = prefix;
    this.suffix = suffix;
    withoutDetail = prefix + suffix;
  }

  /** The message of a cause that has no detail. Does not allocate. */
  public String message() {
    return withoutDetail;
  }

  public String message(String detail) {
    return prefix + detail + suffix;
  }

  /** The message of a cause whose prefix names a node. */
  public String message(int node, String detail) {
    return prefix.replace("#", Integer.toString(node)) + detail + suffix;
  }

  public boolean matches(@Nullable String message) {
    return message != null && maskNode(message).startsWith(prefix);
  }

  /** The detail of a message of this cause. Any other message is returned unchanged. */
  public String detail(String message) {
    if (!matches(message)) {
      return message;
    }
    String rest = maskNode(message).substring(prefix.length());
    return rest.endsWith(suffix) ? rest.substring(0, rest.length() - suffix.length()) : rest;
  }

  /** Unwraps an error from a client's timeout, and from the {@code host:port: } of its sender. */
  public static String unwrap(String message) {
    return RETRIES_TIMED_OUT.detail(message).replaceFirst("^\\S+:\\d+: ", "");
  }

  private String maskNode(String message) {
    return prefix.contains("#") ? message.replaceFirst("\\d+", "#") : message;
  }
}
