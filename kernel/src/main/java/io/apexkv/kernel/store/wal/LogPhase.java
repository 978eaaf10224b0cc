package io.apexkv.kernel.store.wal;

/**
 * The phase of an {@link OpenLog}. Each term and vote is stored twice, in the log and in the
 * superblock. After a boot, and after a vote on a full disk, the log may lack some. Then it takes
 * nothing until a batch has restored all hard states.
 *
 * <pre>
 * from         to           when
 * -----------  -----------  -------------------------------------------------------------
 * OPENING      FIRST_BATCH  the hard states are submitted
 * OPENING      CURRENT      no group has a hard state yet
 * OPENING      OWES_VOTES   they do not fit, and only a running node can free a file
 * FIRST_BATCH  CURRENT      that batch is durable
 * HELD         REJOINING    the {@link LogTruncation} has ended, and the hard states fit
 * REJOINING    CURRENT      a batch behind the truncation is durable
 * CURRENT      OWES_VOTES   the log is full, so a vote went to the superblock alone
 * OWES_VOTES   CURRENT      the hard states are submitted
 * </pre>
 */
enum LogPhase {
  /** The first phase of an intact log. It may wait for its next segment. */
  OPENING,
  FIRST_BATCH,
  /** The first phase of a log with a {@link LogLoss}. */
  HELD,
  REJOINING,
  CURRENT,
  OWES_VOTES;

  boolean mayBecome(LogPhase next) {
    return switch (this) {
      case OPENING -> next == FIRST_BATCH || next == CURRENT || next == OWES_VOTES;
      case FIRST_BATCH, REJOINING, OWES_VOTES -> next == CURRENT;
      case HELD -> next == REJOINING;
      case CURRENT -> next == OWES_VOTES;
    };
  }

  /** Whether the node has been told that recovery has ended. */
  boolean serves() {
    return this != OPENING && this != FIRST_BATCH;
  }

  /** Whether the next batch has to restore all hard states. */
  boolean owesHardStates() {
    return this == OPENING || this == HELD || this == OWES_VOTES;
  }

  /** Whether the files are evidence of a loss, so that only the truncation may change them. */
  boolean isHeld() {
    return this == HELD || this == REJOINING;
  }
}
