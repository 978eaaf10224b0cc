package io.apexkv.kernel.clients;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Rights;

/** A client's connection to this node. */
public final class Connection {

  static final int MOST_WINDOW = 1 << 16;

  public final long id;

  /** Who its client is, and what that one may do. */
  public Principal who = Principal.UNKNOWN;

  public Rights rights = Rights.NONE;

  /** It has lost rights, and the host was told to close it. */
  public boolean isRevoked;

  /** Bytes of requests admitted and not yet answered. */
  int pendingBytes;

  /** The number of those requests. */
  public int pendingRequests;

  /** How many of them are among the held requests. */
  public int heldRequests;

  /** How many it should have pending at most. Slow answers lower it, and quick ones raise it. */
  public int window = MOST_WINDOW;

  /** Whether its last request came when no other was pending. */
  boolean isAlone;

  /** What an answer took when no queue of this connection was before it. */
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

  /** Requests so far whose answers have to come in order; each has its place as its number. */
  public long orderedRequests;

  /** The number of the ordered answer that leaves next. */
  long nextAnswer = 1;

  /** Answers that came before their turn: number and place among the {@link KeptFrames}. */
  @Nullable LongLongMap earlyAnswers;

  /** When it began to ask for sessions that are scarce, and for how many it asked since. */
  private long askingSinceNanos;

  private int sessionsAsked;

  Connection(long id) {
    this.id = id;
  }

  /**
   * Asks for a session of a group that has few left; false if it had its share of late.
   *
   * @param share sessions in a period
   */
  public boolean askForScarceSession(int share, long periodNanos, long nowNanos) {
    if (sessionsAsked == 0 || nowNanos - askingSinceNanos > periodNanos) {
      askingSinceNanos = nowNanos;
      sessionsAsked = 0;
    }
    sessionsAsked++;
    return sessionsAsked <= share;
  }
}
