package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The replicas of a group, and which of them vote (Raft, section 6). A log entry sets it.
 *
 * <p>If any row has {@link Row#votedBefore}, the configuration is <em>joint</em>: each decision
 * needs a majority of those that vote from now on, and a majority of those that voted before. A
 * replica without either vote is a <em>learner</em>.
 *
 * <pre>
 * row      server u16 · votes u8 (1: from now on, 2: as before) · replica u40
 * entry    rows
 * encoded  index u64 · count u32 · zero u32 · rows
 * </pre>
 *
 * @param index of its entry; 0 for the configuration that a group begins with
 * @param rows ascending by server, at most one on each
 */
public record Configuration(long index, List<Row> rows) {

  /**
   * A replica in a configuration.
   *
   * @param replica its id, which no other replica of the group ever has
   */
  public record Row(int server, long replica, boolean votes, boolean votedBefore) {

    public static Row voter(int server, long replica) {
      return new Row(server, replica, true, false);
    }

    public static Row learner(int server, long replica) {
      return new Row(server, replica, false, false);
    }

    public boolean isLearner() {
      return !votes && !votedBefore;
    }

    /** The same replica with other votes. */
    public Row with(boolean newVotes, boolean newVotedBefore) {
      return new Row(server, replica, newVotes, newVotedBefore);
    }
  }

  /** Stands for the first configuration of a group where the founders are not known. */
  public static final Configuration FIRST = new Configuration(0, List.of());

  /** Most replicas of a group. So many fit into the first sector of a snapshot. */
  public static final int MAX_ROWS = 48;

  /**
   * The lowest id that the cluster's map gives to a replica. The founders' replicas, and those of
   * group 0, have the id of their server.
   */
  public static final long FIRST_GIVEN_ID = 1 << 16;

  public static final int ROW_BYTES = 8;

  private static final int HEAD_BYTES = 16;
  private static final long REPLICA_MASK = (1L << 40) - 1;

  public Configuration {
    rows = List.copyOf(rows);
  }

  /** What a configuration knows of a server. */
  public interface Server {
    /** Its node id. */
    int node();
  }

  /** The first configuration of each group: all founders vote. */
  public static Configuration ofFounders(List<? extends Server> founders) {
    List<Row> rows = new ArrayList<>();
    for (Server founder : founders) {
      rows.add(Row.voter(founder.node(), founder.node()));
    }
    return new Configuration(0, rows);
  }

  /** Whether a replica with this id can be on this server. */
  public static boolean isIdOn(int server, long replica) {
    return replica == server || (replica >= FIRST_GIVEN_ID && replica <= REPLICA_MASK);
  }

  public boolean isJoint() {
    for (Row row : rows) {
      if (row.votedBefore()) {
        return true;
      }
    }
    return false;
  }

  /** Whether a replica votes, from now on or as before. */
  public boolean hasVote(long replica) {
    Row row = ofReplica(rows, replica);
    return row != null && !row.isLearner();
  }

  /** The row on a server, or null. */
  public @Nullable Row onServer(int server) {
    return onServer(rows, server);
  }

  /** The first of some rows that is on a server, or null. */
  public static @Nullable Row onServer(List<Row> rows, int server) {
    for (Row row : rows) {
      if (row.server() == server) {
        return row;
      }
    }
    return null;
  }

  /** The row of a replica among some rows, or null. */
  public static @Nullable Row ofReplica(List<Row> rows, long replica) {
    for (int i = 0; i < rows.size(); i++) { // each append asks, and an iterator would be allocated
      if (rows.get(i).replica() == replica) {
        return rows.get(i);
      }
    }
    return null;
  }

  /**
   * Whether a leader may append this after another configuration. Each majority of the one shares a
   * voter with each majority of the other, because there are only three steps:
   *
   * <ul>
   *   <li>learners come or go, and the votes stay;
   *   <li>a simple configuration becomes joint;
   *   <li>a joint one loses its old votes.
   * </ul>
   */
  public boolean mayFollow(Configuration previous) {
    if (isJoint() && previous.isJoint()) {
      return voters(false).equals(previous.voters(false))
          && voters(true).equals(previous.voters(true));
    }
    return voters(isJoint()).equals(previous.voters(false));
  }

  private List<Long> voters(boolean before) {
    List<Long> voters = new ArrayList<>();
    for (Row row : rows) {
      if (before ? row.votedBefore() : row.votes()) {
        voters.add(row.replica());
      }
    }
    return voters;
  }

  // In bytes.

  /** Bytes that {@link #encode} writes. */
  public int bytes() {
    return HEAD_BYTES + rows.size() * ROW_BYTES;
  }

  /** Writes index and rows. */
  public void encode(ByteBuffer buffer, int offset) {
    buffer.putLong(offset, index).putInt(offset + 8, rows.size()).putInt(offset + 12, 0);
    putRows(rows, buffer, offset + HEAD_BYTES);
  }

  /**
   * Reads what {@link #encode} wrote; null if the bytes are no configuration. Zeros are {@link
   * #FIRST}.
   *
   * @param available bytes from the offset on, of which it may use fewer
   */
  public static @Nullable Configuration decode(ByteBuffer buffer, int offset, int available) {
    if (available < HEAD_BYTES) {
      return null;
    }
    long index = buffer.getLong(offset);
    int count = buffer.getInt(offset + 8);
    if (index == 0 && count == 0) {
      return FIRST;
    }
    boolean fits = index >= 0 && count > 0 && count <= (available - HEAD_BYTES) / ROW_BYTES;
    return fits ? ofEntry(index, buffer, offset + HEAD_BYTES, count * ROW_BYTES) : null;
  }

  /** Reads the payload of an entry; null if it is no configuration. */
  public static @Nullable Configuration ofEntry(
      long index, ByteBuffer buffer, int offset, int length) {
    if (length % ROW_BYTES != 0 || length > MAX_ROWS * ROW_BYTES) {
      return null;
    }
    List<Row> rows = new ArrayList<>();
    int lastServer = 0;
    boolean hasVoter = false;
    for (int at = offset; at < offset + length; at += ROW_BYTES) {
      Row row = row(buffer, at);
      if (row == null || row.server() <= lastServer || ofReplica(rows, row.replica()) != null) {
        return null;
      }
      lastServer = row.server();
      hasVoter |= row.votes();
      rows.add(row);
    }
    return hasVoter ? new Configuration(index, rows) : null;
  }

  /** Reads one row; null if the bytes are none. */
  public static @Nullable Row row(ByteBuffer buffer, int at) {
    long bits = buffer.getLong(at);
    int server = (int) (bits >>> 48);
    int votes = (int) (bits >>> 40) & 0xFF;
    long replica = bits & REPLICA_MASK;
    boolean isValid = server > 0 && votes < 4 && isIdOn(server, replica);
    return isValid ? new Row(server, replica, (votes & 1) != 0, (votes & 2) != 0) : null;
  }

  /** Writes rows, one behind the other. */
  public static void putRows(List<Row> rows, ByteBuffer buffer, int offset) {
    int at = offset;
    for (Row row : rows) {
      long votes = (row.votes() ? 1 : 0) | (row.votedBefore() ? 2 : 0);
      buffer.putLong(at, (long) row.server() << 48 | votes << 40 | row.replica());
      at += ROW_BYTES;
    }
  }
}
