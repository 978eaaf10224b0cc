package io.apexkv.kernel.clients;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.wire.WindowStep;

/** A client's connection to this node. */
public final class Connection {

  static final int MAX_WINDOW = 1 << 16;

  public final long id;

  /** The client's identity and permissions. */
  public Principal who = Principal.UNKNOWN;

  public Permissions permissions = Permissions.NONE;

  /** Whether the connection has lost permissions, and the host was asked to close it. */
  public boolean isRevoked;

  /** Bytes of requests admitted and not yet answered. */
  int pendingBytes;

  /** The number of pending requests. */
  public int pendingRequests;

  /** Whether a request has asked for progress since none was pending; the last one's sequence. */
  boolean wantsProgress;

  int progressSequence;

  /** The number of pending requests that are held at a leader. */
  public int heldRequests;

  /** The target limit on pending requests. Slow answers lower it, and quick ones raise it. */
  public int window = MAX_WINDOW;

  /** Whether its last request came when no other was pending. */
  boolean isAlone;

  /** The latency of a request that did not queue behind others of this connection. */
  long aloneNanos;

  /** Whether its last request was a write, without flags, to a group that this node leads. */
  public boolean writesHere;

  /** Whether its last request asked for redirects, as those of the client libraries do. */
  public boolean isOfLibrary;

  /** Whether its last request was a write to a quorum keyspace. */
  public boolean writesCopies;

  /** Bytes of memory that its frames take among the {@link KeptFrames}. */
  public int keptBytes;

  /** Whether the host was asked to stop reading from it. */
  public boolean paused;

  /** The number of requests so far that need answers in order; also their sequence counter. */
  public long orderedRequests;

  /** The number of pending requests that wait for their turn in a pipeline. */
  public int queuedRequests;

  /** The most requests of its next window. */
  public int windowLimit = WindowStep.MAX_REQUESTS;

  /** The number and the group of the last write or streamed read that its pipeline has routed. */
  public long lastWrite = -1;

  public long lastWriteGroup;

  private long lastPlaced;

  /** The number of the ordered answer that leaves next. */
  long nextAnswer = 1;

  /** When its last ordered answer left that was no error. */
  long progressNanos = Long.MIN_VALUE;

  /** Answers that came before their turn: number and place among the {@link KeptFrames}. */
  @Nullable LongLongMap earlyAnswers;

  /** The start of the rate limit period for scarce sessions, and the requests since then. */
  private long askingSinceNanos;

  private int sessionsAsked;

  Connection(long id) {
    this.id = id;
  }

  /** The number up to which all ordered requests have a receipt, a reservation or an answer. */
  public long placed() {
    return Math.max(lastPlaced, nextAnswer - 1);
  }

  /** Notes a receipt or a reservation. Behind a request without one, only the answer counts. */
  public void place(long number) {
    if (number == placed() + 1) {
      lastPlaced = number;
    }
  }

  /**
   * Counts a request for a session of a nearly full group; false if it exceeds the rate limit.
   *
   * @param quota sessions per period
   */
  public boolean askForScarceSession(int quota, long periodNanos, long nowNanos) {
    if (sessionsAsked == 0 || nowNanos - askingSinceNanos > periodNanos) {
      askingSinceNanos = nowNanos;
      sessionsAsked = 0;
    }
    sessionsAsked++;
    return sessionsAsked <= quota;
  }
}
