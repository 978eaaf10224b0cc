package io.apexkv.kernel.wire;

/** Codes of client commands: see {@code docs/reference/wire-protocol.md}. */
public final class ClientCommand {

  public static final int GET = 0x01;
  public static final int PUT = 0x02;
  public static final int DEL = 0x03;
  public static final int PING = 0x04;
  public static final int METRICS = 0x05;
  public static final int DESCRIBE = 0x20;
  public static final int OPEN_SESSION = 0x21;

  /** A PUT, DEL, CAS or TXN under a session. */
  public static final int COMMAND = 0x22;

  public static final int CLOSE_SESSION = 0x23;

  /** Compare and set. */
  public static final int CAS = 0x24;

  /** A GET that also asks for the key's history. */
  public static final int GET_ITEM = 0x25;

  /** A linearizable read of how far a group has applied its log. */
  public static final int READ_INDEX = 0x26;

  /** Asks a node for a snapshot of a group that includes a log entry. */
  public static final int SAVE_SNAPSHOT = 0x27;

  /** Asks a node for a piece of that snapshot; the payload is a {@link Fetch}. */
  public static final int FETCH_SNAPSHOT = 0x28;

  /** Asks a group's leader to hand over to another node. */
  public static final int TRANSFER_LEADER = 0x29;

  /** Asks a node for the newest map of the cluster that it has. */
  public static final int GET_MAP = 0x2A;

  /** Asks the leader of group 0 to change the cluster's map. */
  public static final int CHANGE_MAP = 0x2B;

  /** Asks a node what it knows of one group: a {@link GroupReport}. */
  public static final int GET_GROUP = 0x2C;

  /** Makes a node's replica the only voter of a group that has lost its majority. */
  public static final int REFOUND = 0x2D;

  /** Asks a node what it has of the quorum keyspaces. */
  public static final int GET_KEYSPACES = 0x2E;

  /** Asks a node what it would say of itself in a handshake with another server. */
  public static final int GET_CLAIM = 0x2F;

  /** A transaction: see {@link Clauses}. */
  public static final int TXN = 0x40;

  /** A linearizable read of a group's keys in their order: see {@link ScanRange}. */
  public static final int SCAN = 0x41;

  /** Begins a watch: see {@link WatchFrames}. */
  public static final int WATCH = 0x42;

  /** Gives a watch more credit, and asks how far it is. */
  public static final int WATCH_MORE = 0x43;

  /** Ends a watch. */
  public static final int UNWATCH = 0x44;

  /** A GET, PUT or DEL in a quorum keyspace: see {@link KeyspaceFrames}. */
  public static final int IN_KEYSPACE = 0x45;

  /** A transaction whose clauses were stored before: see {@link LongTxn}. */
  public static final int LONG_TXN = 0x46;

  /** Asks a node about its damage, repairs and scrubs. */
  public static final int GET_REPAIRS = 0x47;

  /** Asks a node to read and check all of its files now. */
  public static final int SCRUB = 0x48;

  /** A login. The host answers it, so no secret reaches the kernel. */
  public static final int AUTH = 0x49;

  /** Asks a node for the newest table of users that it has. */
  public static final int GET_USERS = 0x4A;

  /** Asks the leader of group 0 to replace that table, if it still has a version. */
  public static final int SET_USERS = 0x4B;

  /** A linearizable read in a keyspace with history: see {@link RevisionRequest}. */
  public static final int HISTORY_READ = 0x4C;

  /** A write there, likewise. It may be the operation of a {@link #COMMAND}. */
  public static final int HISTORY_WRITE = 0x4D;

  /** Says which user table a connection uses, and waits for a newer one. */
  public static final int WATCH_USERS = 0x4E;

  /** Waits until a node and the readers of its user table use a version. */
  public static final int CONFIRM_USERS = 0x4F;

  /** A TXN that only reads, with any number of clauses. */
  public static final int READ_TXN = 0x50;

  /** Asks the leader to read the keys of a LONG_TXN from disk, before that enters the log. */
  public static final int PREFETCH_TXN = 0x51;

  /** A linearizable read of a group's key count. */
  public static final int COUNT_KEYS = 0x52;

  /** Asks a partition's leader to give up key ranges that have no intact copy. */
  public static final int SALVAGE = 0x53;

  /** Adds a group's later changes to this connection's change stream, for a backup. */
  public static final int CAPTURE_CHANGES = 0x54;

  /** Takes the next bytes of this connection's change stream. */
  public static final int FETCH_CHANGES = 0x55;

  /** Pauses or resumes the client writes of a node's leaders, and asks for their positions. */
  public static final int PAUSE_WRITES = 0x56;

  /** A step of two-phase commit, only between servers: see {@link TxnStep}. */
  public static final int TXN_STEP = 0x58;

  /** A READ_TXN whose results come in pieces. Without a payload, it asks for the next piece. */
  public static final int LONG_READ = 0x5A;

  /** Counts the keys of all partitions at one moment. */
  public static final int COUNT_ALL = 0x5B;

  private ClientCommand() {}

  /** Whether a command is about one server, and another one may forward it there. */
  public static boolean mayBeDirected(int command) {
    return switch (command) {
      case DESCRIBE, GET_MAP, GET_KEYSPACES, GET_USERS, CONFIRM_USERS -> true;
      case SAVE_SNAPSHOT, FETCH_SNAPSHOT, CAPTURE_CHANGES, FETCH_CHANGES, PAUSE_WRITES -> true;
      default -> false;
    };
  }
}
