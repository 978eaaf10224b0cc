package io.apexkv.kernel;

/**
 * How a node's memory is divided: into three pools, which never shrink. A server that joins takes
 * nothing from them, because they may be full: the host {@linkplain Memory#extend adds} its part of
 * the messages and of the reserve.
 *
 * <ul>
 *   <li>The <b>log</b> has {@link Limits#tailBytes} for its newest entries, and {@value
 *       #LOG_BUFFERS} chunks in which it and snapshots are written, read and fetched.
 *   <li><b>Messages</b> have {@link Limits#pendingBytes} for those that wait, {@value #REPLIES}
 *       chunks for answers to clients, and {@value #CHUNKS_OF_SERVER} for each other server.
 *   <li><b>Values</b> have all the rest, for keys, values, their tables and sessions.
 * </ul>
 *
 * <p>A node with little memory keeps fewer log entries and messages. Of what it has beyond the
 * least ({@link #leastChunks}), the log gets at most half, and messages that wait a sixteenth.
 *
 * <p><b>The reserve</b> is a part of the values' pool that leaders leave free: for what leaders on
 * other nodes accept before they hear how much is left here. They share it. A node's leaders accept
 * at most {@link #acceptedBytes} at a time, so its size depends neither on the number of groups nor
 * on that of nodes.
 *
 * <p><b>The history of watches</b> has no pool. It borrows chunks that no pool uses at the moment
 * ({@link SpareMemory}).
 */
public final class MemoryPools {

  /** Bytes of a table's page; every table that holds anything has one at least. */
  public static final int PAGE_BYTES = 16 << 10;

  /** Bytes of a page of the ordered keys; every engine that holds anything has one at least. */
  public static final int KEY_PAGE_BYTES = 4096;

  /** Bytes of a session without its answers. */
  public static final int SESSION_BYTES = 56;

  /** Bytes of an answer that a session keeps. */
  public static final int KEPT_ANSWER_BYTES = 9;

  private static final int LOG_BUFFERS = 6;
  private static final int LEAST_TAIL = 2;

  private static final int REPLIES = 4;

  /** For frames to it, for answers to it that wait, and for those that it sends at once. */
  private static final int CHUNKS_OF_SERVER = 3;

  private static final int LEAST_KEPT = 2;

  /** One is reserved, since equal contents don't lie equally on all nodes; and one has values. */
  private static final int LEAST_VALUES = 2;

  /** The reserve has one part in so many of the values' pool besides. */
  private static final int RESERVE_PARTS = 128;

  /** The history borrows at most so many times {@link Limits#tailBytes}, or {@link #LEAST_LENT}. */
  private static final int LENT_TAILS = 8;

  private static final int LEAST_LENT = 4;

  private final SpareMemory memory;
  private int others;
  private final Limits limits;
  private final int chunkBytes;
  private final int tailChunks;
  private final int keptChunks;
  private final int reserveChunks;
  private int valueChunks;
  private int sharedChunks;
  private long acceptedBytes;

  private MemoryPools(int groups, int members, Limits limits, Memory all) {
    int chunks = all.available();
    chunkBytes = all.chunkBytes();
    long lentChunks = Math.min(limits.tailBytes() / chunkBytes, chunks) * LENT_TAILS;
    memory = new SpareMemory(all, (int) Math.max(LEAST_LENT, lentChunks));
    this.others = members - 1;
    this.limits = limits;
    int spare = Math.max(0, chunks - leastChunks(groups, members, limits, chunkBytes));
    long tailLimit = limits.tailBytes() / chunkBytes;
    tailChunks = Math.clamp(tailLimit, LEAST_TAIL, LEAST_TAIL + spare / 2);
    int keptLimit = Math.ceilDiv(limits.pendingBytes(), chunkBytes);
    keptChunks = Math.clamp(keptLimit, LEAST_KEPT, LEAST_KEPT + spare / 16);
    valueChunks = chunks - LOG_BUFFERS - tailChunks - messageChunks(others) - keptChunks;
    reserveChunks = 1 + valueChunks / RESERVE_PARTS;
    sharedChunks = sharedChunks(others, limits, chunkBytes);
    acceptedBytes = acceptedBytes(others, limits);
  }

  /**
   * So many other servers are connected at once.
   *
   * @return the chunks that their messages and the reserve need besides, if that is more servers
   *     than ever
   */
  public int connect(int servers) {
    int more = Math.max(0, servers - others);
    others += more;
    acceptedBytes = acceptedBytes(others, limits);
    int moreShared = Math.max(0, sharedChunks(others, limits, chunkBytes) - sharedChunks);
    sharedChunks += moreShared;
    valueChunks += moreShared;
    return chunksOfServers(more) + moreShared;
  }

  /** The chunks for the messages of some other servers. */
  public static int chunksOfServers(int others) {
    return CHUNKS_OF_SERVER * others;
  }

  /** Divides the memory that a node has; to be asked before it takes any. */
  public static MemoryPools of(Config config) {
    return new MemoryPools(
        config.groups(), config.members().size(), config.limits(), config.memory());
  }

  /** The memory from which all pools must take their chunks, so that they get lent ones back. */
  public SpareMemory memory() {
    return memory;
  }

  /**
   * Chunks of memory that a node needs at least. With them it holds a chunk of values, less what
   * group 0 takes.
   */
  public static int leastChunks(int groups, int members, Limits limits, int chunkBytes) {
    int others = members - 1;
    // Each group has a table of keys and one of sessions, and a page of ordered keys.
    int tables = Math.ceilDiv(groups * (2 * PAGE_BYTES + KEY_PAGE_BYTES), chunkBytes);
    int values = LEAST_VALUES + tables + sharedChunks(others, limits, chunkBytes);
    return LOG_BUFFERS + LEAST_TAIL + messageChunks(others) + LEAST_KEPT + values;
  }

  /** Bytes of a session all of whose window is in use. It has room for a power of two. */
  static int mostSessionBytes(Limits limits) {
    int answerBits = Integer.SIZE - Integer.numberOfLeadingZeros(limits.sessionWindow() - 1);
    return SESSION_BYTES + (KEPT_ANSWER_BYTES << answerBits);
  }

  private static int messageChunks(int others) {
    return REPLIES + chunksOfServers(others);
  }

  /** The part of the reserve that leaders on other nodes share. */
  private static int sharedChunks(int others, Limits limits, int chunkBytes) {
    return Math.toIntExact(Math.ceilDiv(others * acceptedBytes(others, limits), chunkBytes));
  }

  /** One entry can always be accepted, however many nodes share the reserve. */
  private static long acceptedBytes(int others, Limits limits) {
    int largest = Limits.MAX_KEY_BYTES + limits.maxValueBytes() + mostSessionBytes(limits);
    return others == 0 ? Long.MAX_VALUE : Math.max(limits.pendingBytes() / others, largest);
  }

  // The log.

  /** Most bytes of log entries that stay in memory. */
  public long tailBytes() {
    return (long) tailChunks * chunkBytes;
  }

  // Messages.

  /** Most chunks of answers to clients: in one batch of inputs there may be so many. */
  public int replyChunks() {
    return REPLIES + others;
  }

  /** Most chunks of requests that wait for a leader, and of answers that wait for their turn. */
  public int keptChunks() {
    return keptChunks;
  }

  /**
   * The bytes of them that this node's own clients should use. Each other server's clients may send
   * it as much, and a quarter of all is left to refusals ({@link KeptFrames}).
   */
  public long keptShareBytes() {
    return (long) keptChunks * chunkBytes / 4 * 3 / (others + 2);
  }

  // Values.

  /** Most chunks for keys, values, their tables and sessions. */
  public int valueChunks() {
    return valueChunks;
  }

  /** Bytes of the {@link #valueChunks} that leaders leave free. Committed entries may use them. */
  public long reservedBytes() {
    return (long) (reserveChunks + sharedChunks) * chunkBytes;
  }

  /**
   * Most bytes of keys and values that this node's leaders have accepted and not applied: its share
   * of every other node's reserve. A node without others needs no bound.
   */
  public long acceptedBytes() {
    return acceptedBytes;
  }
}
