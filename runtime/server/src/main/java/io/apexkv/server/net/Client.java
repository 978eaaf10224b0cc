package io.apexkv.server.net;

import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;

/**
 * A client's connection. Requests are delivered as they come, unless the kernel wants none now or
 * the client does not read its answers. If the client ends the stream or sends invalid bytes, it
 * still gets the answers to all earlier requests.
 *
 * <p>Many libraries send a whole pipeline before they read. So while a client does not take its
 * answers, its requests are still read, and wait here. They are mostly shorter than their answers.
 */
final class Client implements ConnectionRole, Codec.RequestSink {

  /** A client must send so much of a frame, or take so much of its answers, within the patience. */
  static final int MIN_PROGRESS_BYTES = 64 << 10;

  /** What a request needs in the kernel, to wait for room in the log and be answered. */
  private static final long KERNEL_NANOS = 2_000_000_000L;

  /** Of a command of a client that has not logged in, and has to. */
  private static final int MOST_STRANGER_BYTES = 4 << 10;

  /** A client is told this often that its request is still arriving. */
  private static final long PROGRESS_NANOS = 100_000_000;

  private static final long NAP_NANOS = 5_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  final long id;
  private final Link link;
  private final Codec codec;
  private final AuthContext badge;
  private final Clients clients;
  private final NetBounds bounds;

  /** Answers that may wait for the client before its requests have to wait. */
  private final int pauseBytes;

  /** When the incoming frame last made progress, and what had come of it by the last delivery. */
  private long frameNanos;

  private int frameBytes;

  /** When that frame began, or its progress was last reported. */
  private long progressNanos;

  /** The kernel asked for a pause. */
  private boolean paused;

  /** The kernel does not want its next request yet. */
  private boolean waitsForTurn;

  /**
   * Bytes have come after this batch read the clock. Leases rest on it, so they wait for the next.
   */
  private boolean hasLateBytes;

  /** If its only request had to wait for its turn: when the answer is too late to be sent. */
  private long lateAtNanos = NEVER;

  /** Since when only the rest of that request is missing. */
  private long awaitsBytesNanos = NEVER;

  /** When the codec's nap ends, or {@link #NEVER} if it takes none. */
  private long wakeAtNanos = NEVER;

  /** Too many answers wait for the client to read them. */
  private boolean backlogged;

  /** Requests that were delivered and not answered. */
  private int owed;

  /** Bounds them. */
  private final AnswerWindow window;

  /** The window is closed. */
  private boolean full;

  /** Nothing more is delivered; when nothing is owed any more, the connection closes. */
  private boolean finishing;

  /** Whether an answer was skipped or a permission lost, so that no later answer may be sent. */
  private boolean dropsReplies;

  /** The answer after all others, if the client is to be told why its connection closes. */
  private @Nullable ErrorWord farewell;

  private String farewellSentence = "";
  private long finishingNanos;

  /** When it was last seen to be no stranger, or came. */
  private long welcomeNanos;

  /** Null until its first command for the audit log. */
  private @Nullable CommandAudit audit;

  Client(long id, Link link, Codec codec, AuthContext badge, Clients clients, NetBounds bounds) {
    this.badge = badge;
    welcomeNanos = clients.nowNanos();
    this.id = id;
    this.link = link;
    this.codec = codec;
    this.clients = clients;
    this.bounds = bounds;
    this.window = new AnswerWindow(bounds.backlogCloseBytes() / 2);
    int latePauseBytes = codec.readsLate() ? bounds.backlogCloseBytes() / 4 : 0;
    this.pauseBytes = Math.max(bounds.backlogPauseBytes(), latePauseBytes);
  }

  @Override
  public void deliver(Inputs kernel, long nowNanos) {
    String failure = link.failure();
    if (failure != null) {
      clients.logFailure(link, failure);
      clients.gone(this, kernel, nowNanos);
      codec.closed();
      link.close();
      return;
    }
    if (backlogged) {
      link.excuse(Math.max(0, link.in.size() - frameBytes));
    }
    if (lateAtNanos != NEVER && awaitsBytesNanos != NEVER) {
      lateAtNanos += nowNanos - awaitsBytesNanos; // the client was still sending, not waiting
    }
    awaitsBytesNanos = NEVER;
    boolean anew = frameBytes == 0;
    boolean postponed = false;
    hasLateBytes = false;
    while (!finishing && !isHeld() && hasWork() && followBadge(kernel, nowNanos)) {
      if (hasLateBytes || !clients.mayDeliver()) {
        postponed = true;
        clients.deliverLater(link);
        break;
      }
      if (!clients.isTaken(this)) {
        waitForTurn(nowNanos);
        break;
      }
      int owedBefore = owed;
      if (!codec.next(link.in, this)) {
        if (!finishing && link.in.size() > MOST_STRANGER_BYTES && badge.mustAuthenticate()) {
          refuse(ErrorWord.REFUSED, AuthContext.NEEDS_LOGIN);
        } else if (!finishing && !anew && link.in.size() > frameBytes) {
          reportProgress(nowNanos);
        }
        awaitsBytesNanos = owed == 0 ? nowNanos : NEVER;
        break;
      }
      if (owed == owedBefore) {
        clients.ownStep();
      }
      anew = true;
    }
    followBadge(kernel, nowNanos);
    if (anew) {
      frameNanos = nowNanos;
      progressNanos = nowNanos;
    } else if (link.in.size() / MIN_PROGRESS_BYTES > frameBytes / MIN_PROGRESS_BYTES) {
      frameNanos = nowNanos;
    }
    frameBytes = link.in.size();
    if (link.isOver() && !isHeld() && !postponed) {
      finish();
    }
    if (finishing && owed <= 0) {
      close(kernel, nowNanos);
    }
  }

  /** A client can't see how far its bytes are, so it could not tell a slow link from a dead one. */
  private void reportProgress(long nowNanos) {
    if (nowNanos - progressNanos >= PROGRESS_NANOS) {
      progressNanos = nowNanos;
      codec.reportProgress(link.in, this);
    }
  }

  /** Tells the kernel who the client has become; false if there is no place for that one. */
  private boolean followBadge(Inputs kernel, long nowNanos) {
    if (finishing || !badge.takeChange()) {
      return true;
    }
    kernel.identified(nowNanos, id, badge.principal(codec.translates()));
    link.identify(badge.caller());
    if (!badge.mustAuthenticate() && !clients.seat(link)) {
      refuse(ErrorWord.BUSY, clients.noPlace());
    }
    return !finishing;
  }

  @Override
  public AuthContext badge() {
    return badge;
  }

  @Override
  public boolean isOwed() {
    return owed > 0;
  }

  private void waitForTurn(long nowNanos) {
    waitsForTurn = true;
    if (owed == 0 && !codec.readsLate()) {
      lateAtNanos = Math.min(lateAtNanos, nowNanos + Timing.LATE_ANSWER_NANOS);
    }
  }

  boolean waitsForTurn() {
    return waitsForTurn;
  }

  /** Whether its request can't wait for its turn any longer, because the answer would be late. */
  boolean isOverdue() {
    return owed == 0 && lateAtNanos != NEVER && lateAtNanos - clients.nowNanos() <= KERNEL_NANOS;
  }

  /** Its turn has come. */
  void call() {
    waitsForTurn = false;
    proceed();
  }

  /** At most so many bytes wait for the kernel. The codec may hold a whole command. */
  int unreadBytes() {
    return codec.isInCommand() ? Integer.MAX_VALUE : link.in.size();
  }

  /** Of the codec: one request. */
  @Override
  public void request(ByteBuffer frame, int offset, int length) {
    if (owed > 0 || (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_REDIRECT) != 0) {
      lateAtNanos = NEVER; // it does not wait for each answer, or knows answers by their numbers
    } else if (ClientFrame.command(frame, offset) == ClientCommand.LONG_READ) {
      lateAtNanos = NEVER;
    }
    if (CommandAudit.isAudited(frame, offset, length)) {
      audit().request(frame, offset, length);
    }
    owed++;
    clients.request(id, frame, offset, length);
    full = !window.isOpen(owed);
  }

  @Override
  public void administers(String command) {
    audit().asked(command);
  }

  private CommandAudit audit() {
    if (audit == null) {
      audit = new CommandAudit(clients.audit(), badge);
    }
    return audit;
  }

  /** Of the codec: the client is told why after all answers, and its connection closes. */
  @Override
  public void refuse(ErrorWord word, String sentence) {
    farewell = word;
    farewellSentence = sentence;
    finish();
  }

  @Override
  public void end() {
    finish();
  }

  @Override
  public void drop(String reason) {
    link.fail(reason);
  }

  @Override
  public void readMore() {
    if (!link.isOver()) {
      int bytes = link.in.size();
      link.read();
      hasLateBytes |= link.in.size() > bytes;
    }
  }

  @Override
  public void readAhead() {
    link.in.readAhead(clients.hasSpareBuffers() ? bounds.readAheadBytes() : 0);
    readMore();
    link.in.readAhead(0); // a backlogged client's codec is not called
  }

  @Override
  public boolean nap() {
    wakeAtNanos = clients.nowNanos() + NAP_NANOS;
    clients.naps(this);
    return true;
  }

  @Override
  public boolean napForBytes() {
    return !link.isOver() && nap();
  }

  long wakeAtNanos() {
    return wakeAtNanos;
  }

  /** Its nap is over. */
  void wake() {
    wakeAtNanos = NEVER;
    proceed();
  }

  /** Of the codec: bytes of answers. */
  @Override
  public void send(ByteBuffer bytes, int offset, int length) {
    link.send(bytes, offset, length);
    if (link.pendingBytes() > bounds.backlogCloseBytes()) {
      link.fail("it does not read its answers: " + link.pendingBytes() + " bytes wait");
    } else if (link.pendingBytes() > pauseBytes) {
      backlogged = true;
      link.in.readAhead(bounds.readAheadBytes());
      link.updateInterest();
    }
  }

  private void finish() {
    if (!finishing) {
      finishing = true;
      finishingNanos = clients.nowNanos();
    }
  }

  private void close(Inputs kernel, long nowNanos) {
    clients.gone(this, kernel, nowNanos);
    if (farewell != null) {
      clients.logFailure(link, farewell + ": " + farewellSentence);
      codec.refuse(farewell, farewellSentence, link);
    }
    codec.closed();
    Lingering.begin(link, bounds, nowNanos);
  }

  /** Effect: one whole answer. */
  void reply(ByteBuffer frame, int offset, int length) {
    if (audit != null) {
      audit.answer(frame, offset, length);
    }
    if (ClientFrame.command(frame, offset) == ClientAnswer.ERROR) {
      CommandAudit.auditIfDenied(badge, frame, offset, length);
    }
    if (dropsReplies) {
      return;
    }
    if (owed > 0 && lateAtNanos != NEVER && clients.nowNanos() - lateAtNanos >= 0) {
      closeWhenWritten();
      return;
    }
    lateAtNanos = NEVER;
    if ((ClientFrame.flags(frame, offset) & ClientFrame.FLAG_FURTHER) == 0) {
      owed--;
      window.answered(length);
    }
    if (full && window.isOpen(owed)) {
      full = false;
      proceed();
    }
    boolean waited = codec.isWaiting();
    codec.answer(frame, offset, length, this);
    if (waited && !codec.isWaiting()) {
      proceed();
    }
    if (finishing && owed <= 0) {
      clients.deliverLater(link);
    }
  }

  /** Effect: deliver nothing until {@link #resume}. */
  void pause() {
    paused = true;
    link.updateInterest();
  }

  /** Effect. */
  void resume() {
    paused = false;
    proceed();
  }

  /** Effect: close when what is queued is written, since it has to miss an answer. */
  void closeWhenWritten() {
    clients.logFailure(
        link, "an answer came too late or found no memory, or its user has lost a right");
    owed = 0;
    dropsReplies = true;
    finish();
    clients.deliverLater(link);
  }

  private void proceed() {
    frameNanos = clients.nowNanos(); // we made it wait, not it us
    link.updateInterest();
    if (hasWork() || link.isOver()) {
      clients.deliverLater(link);
    }
  }

  @Override
  public void written(int bytes, long nowNanos) {
    if (backlogged && link.pendingBytes() <= pauseBytes / 2) {
      backlogged = false;
      link.in.readAhead(0);
      proceed();
    }
  }

  @Override
  public boolean wantsBytes() {
    return !finishing && (backlogged ? clients.hasSpareBuffers() : !isHeld());
  }

  @Override
  public boolean isIdle() {
    return owed <= 0 && !hasWork() && link.pendingBytes() == 0;
  }

  private boolean hasWork() {
    return link.in.size() > 0 || codec.isInCommand();
  }

  /** Whether requests have to wait, whatever the reason. */
  private boolean isHeld() {
    return paused
        || waitsForTurn
        || backlogged
        || full
        || wakeAtNanos != NEVER
        || codec.isWaiting();
  }

  @Override
  public void sweep(long nowNanos) {
    long patience = bounds.patienceNanos();
    welcomeNanos = badge.mustAuthenticate() ? welcomeNanos : nowNanos;
    if (nowNanos - welcomeNanos > (wakeAtNanos == NEVER ? bounds.handshakeNanos() : patience)) {
      link.fail("it did not log in");
    } else if (link.isStalled(nowNanos, patience, MIN_PROGRESS_BYTES)) {
      link.fail(
          backlogged && (link.in.isFull() || !clients.hasSpareBuffers())
              ? "it reads no answers, and there is no room for more of its requests than "
                  + link.in.size()
                  + " bytes; it should send shorter pipelines"
              : "it did not read its answers, or too slowly");
    } else if (finishing) {
      if (nowNanos - finishingNanos > patience) {
        link.fail("it ended, and its last requests were not answered in time");
      }
    } else if (isHeld()) {
      frameNanos = nowNanos; // we make it wait, not it us
    } else if (link.in.size() > 0 && nowNanos - frameNanos > patience) {
      refuse(
          ErrorWord.MALFORMED,
          "only the first " + link.in.size() + " bytes of a frame came in time");
      clients.deliverLater(link);
    }
  }
}
