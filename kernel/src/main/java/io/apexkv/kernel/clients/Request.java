package io.apexkv.kernel.clients;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.ByteBuffer;

/**
 * Who waits for an answer: what must be kept of a request until it can be answered. Mutable and
 * reused, so that the request path allocates nothing.
 */
public final class Request {

  /** The {@link #keyHash} of a request that may read or change any key of its group. */
  public static final long ALL_KEYS = Long.MIN_VALUE;

  private static final Request BLANK = new Request();

  /** The connection's id (above 0), or minus the node id of the peer that forwarded it. */
  public long origin;

  /**
   * The number of its answer. To a peer: what the answer echoes. On a client's connection: its
   * place among the answers that come in order, or 0 if it may come at any time.
   */
  public long answerNumber;

  /** Of a forwarded request: the term in which this node led when it was sent; else 0. */
  public long term;

  /** The stream of a forwarded request: a connection of the peer, or a reservation; else 0. */
  public int stream;

  /** The client's number, which the answer echoes to the client. */
  public int sequence;

  /** The code of its command, which tells what the answer to a read has. */
  public int command;

  /** Of a GET: whether the length of the value is enough. */
  public boolean wantsLength;

  /** Of a GET: whether an old value is enough, so that it ignores intents. */
  public boolean allowsStale;

  /** Whether it gets a {@link Answers#receipt} when it has its place in the leader's log. */
  public boolean getsReceipt;

  /**
   * Of a forwarded GET that cannot be repeated: an answer of this size has room on its way back.
   */
  public int promisedBytes;

  /** Whether it has {@link ClientFrame#FLAG_PROGRESS}. */
  boolean wantsProgress;

  /** Whether it has {@link ClientFrame#FLAG_PIPELINED}. */
  public boolean isPipelined;

  /** Whether it also has {@link ClientFrame#FLAG_IN_ORDER}. */
  public boolean isInOrder;

  /**
   * Whether it is in order, and the cluster has one partition. Its stream alone then keeps the
   * order, also of reads: the leader holds a GET until there is space for the answer.
   */
  public boolean isStreamed;

  /** Whether it is a cross-partition transaction. Only its steps wait for locked keys. */
  public boolean isCoordinated;

  /** Bytes that the request counts for in the bounds of what is pending. */
  public int bytes;

  /** When it came, for latencies. */
  public long startedNanos;

  /** Its place among all requests that this node has taken in. */
  public long arrival;

  /** A hash of its key, 0 if it has none. */
  public long keyHash;

  /** The hash of the only key that it reads or changes; else {@link #ALL_KEYS}. */
  public long onlyKeyHash = ALL_KEYS;

  /** Whether it has waited at this node, and was looked at when it came. It is not copied. */
  public boolean hasWaited;

  /** Reuses this object for a frame that has just come. No field keeps its former value. */
  public void begin(
      long nowNanos, long from, long number, ByteBuffer frame, int offset, int length) {
    BLANK.copyTo(this);
    hasWaited = false;
    origin = from;
    answerNumber = number;
    sequence = ClientFrame.sequence(frame, offset);
    command = ClientFrame.command(frame, offset);
    wantsProgress = ClientFrame.hasFlag(frame, offset, ClientFrame.FLAG_PROGRESS);
    isPipelined = ClientFrame.hasFlag(frame, offset, ClientFrame.FLAG_PIPELINED);
    isInOrder = isPipelined && ClientFrame.hasFlag(frame, offset, ClientFrame.FLAG_IN_ORDER);
    bytes = length;
    startedNanos = nowNanos;
  }

  public boolean forwarded() {
    return origin < 0;
  }

  /** Identifies the client's connection, also if a peer has forwarded the request in a stream. */
  public long connectionKey() {
    return forwarded() ? (origin << Integer.SIZE) | Integer.toUnsignedLong(stream) : origin;
  }

  /** Whether it came from a client to which answers are sent in the order of its requests. */
  public boolean ordered() {
    return origin > 0 && answerNumber != 0;
  }

  /**
   * Whether it goes to an MVCC keyspace without a session. Read-only transactions are reads too.
   */
  public boolean isMvcc() {
    return command == ClientCommand.HISTORY_READ || command == ClientCommand.HISTORY_WRITE;
  }

  /** Whether it is a replica's question for a read index: from a peer, and with sequence 0. */
  public boolean isQuestion() {
    return command == ClientCommand.READ_INDEX && forwarded() && sequence == 0;
  }

  /**
   * The error for a read whose leader was deposed. An older peer takes any transaction for a write,
   * so after NO_LEADER it would repeat the writes that followed.
   */
  public String leadershipLostError() {
    boolean isTransaction = command == ClientCommand.TXN || command == ClientCommand.HISTORY_WRITE;
    return forwarded() && isTransaction
        ? "BUSY: leadership was lost; read again"
        : ErrorCause.LEADERSHIP_LOST.message();
  }

  /** Whether its leader has granted it a reservation, which its stream names. */
  public boolean isReserved() {
    return isInOrder && stream < 0;
  }

  /** Whether it is a GET or GET_ITEM. */
  public boolean isGet() {
    return command == ClientCommand.GET || command == ClientCommand.GET_ITEM;
  }

  int peer() {
    return (int) -origin;
  }

  public void copyTo(Request target) {
    target.origin = origin;
    target.answerNumber = answerNumber;
    target.term = term;
    target.stream = stream;
    target.sequence = sequence;
    target.command = command;
    target.wantsLength = wantsLength;
    target.allowsStale = allowsStale;
    target.getsReceipt = getsReceipt;
    target.promisedBytes = promisedBytes;
    target.isPipelined = isPipelined;
    target.isCoordinated = isCoordinated;
    target.bytes = bytes;
    target.startedNanos = startedNanos;
    target.arrival = arrival;
    target.keyHash = keyHash;
    target.onlyKeyHash = onlyKeyHash;
    target.wantsProgress = wantsProgress;
    target.isInOrder = isInOrder;
    target.isStreamed = isStreamed;
  }
}
