package io.apexkv.kernel.raft;

/** What a replica is in its group; the ordinal is the code in DESCRIPTION. */
public enum Role {
  FOLLOWER,
  /** Asks whether an election could be won, without disturbing anybody (thesis, 9.6). */
  PRE_CANDIDATE,
  CANDIDATE,
  LEADER;

  /** The table in {@link Group}. */
  boolean mayBecome(Role next) {
    return switch (next) {
      case FOLLOWER -> true;
      case PRE_CANDIDATE -> this != LEADER;
      case CANDIDATE -> this == FOLLOWER || this == PRE_CANDIDATE;
      case LEADER -> this == CANDIDATE;
    };
  }
}
