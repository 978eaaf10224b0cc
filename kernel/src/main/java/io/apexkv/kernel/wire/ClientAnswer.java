package io.apexkv.kernel.wire;

/** Codes of answers to clients: see {@code docs/reference/wire-protocol.md}. */
public final class ClientAnswer {

  public static final int OK = 0x10;
  public static final int VALUE = 0x11;
  public static final int NOT_FOUND = 0x12;
  public static final int ERROR = 0x13;
  public static final int REDIRECT = 0x14;
  public static final int PONG = 0x15;
  public static final int METRICS_RESPONSE = 0x16;

  /** The key of a compare-and-set did not hold what was expected. */
  public static final int CAS_FAILED = 0x17;

  /** A value with its key's history. */
  public static final int ITEM = 0x18;

  /** What a transaction did: see {@link ResultCodes}. */
  public static final int RESULTS = 0x19;

  /** Some keys of a SCAN, and where it goes on. */
  public static final int PAGE = 0x1A;

  /** How far a watch is, and bytes of its changes: see {@link WatchFrames}. */
  public static final int CHANGES = 0x1B;

  /** This replica lacks changes that a watch needs. */
  public static final int HISTORY_GONE = 0x1C;

  /** The answer of a quorum keyspace: see {@link KeyspaceFrames}. */
  public static final int STAMPED = 0x1D;

  /** What a keyspace with history has: see {@link RevisionAnswer}. */
  public static final int ROWS = 0x1E;

  /** To LONG_READ: the bytes left u32, and the next bytes of the payload of RESULTS. */
  public static final int RESULTS_PIECE = 0x1F;

  public static final int DESCRIPTION = 0x30;
  public static final int SESSION = 0x31;
  public static final int INDEX = 0x32;

  /** The payload is a {@link SnapshotOffer} without its commit index. */
  public static final int SNAPSHOT = 0x33;

  /** Bytes of a snapshot. */
  public static final int PIECE = 0x34;

  /** The cluster's map, and what the node sees. */
  public static final int MAP = 0x35;

  /** A {@link GroupReport}. */
  public static final int GROUP = 0x36;

  /** What a node has of the quorum keyspaces. */
  public static final int KEYSPACES = 0x37;

  /** What a node says of itself in a handshake. */
  public static final int CLAIM = 0x38;

  /** What a node tells of its damage, repairs and scrubs. */
  public static final int REPAIRS = 0x39;

  /** The table of users. */
  public static final int USERS = 0x3A;

  /** The answer to PAUSE_WRITES. */
  public static final int POSITIONS = 0x3B;

  /** Precedes an answer: more of the request has arrived. See {@link ClientFrame#FLAG_PROGRESS}. */
  public static final int PROGRESS = 0x3E;

  /**
   * Precedes an answer: if the request takes effect, it does so before all that is sent from now.
   */
  public static final int RECEIPT = 0x3F;

  private ClientAnswer() {}
}
