package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.protocol.codec.Codec;
import java.util.Objects;
import java.util.function.Consumer;

/** The state of one Redis or text connection, and its way to the kernel. */
final class Conversation {

  /** A sequence has the reply's form above these bits, and a count of requests in them. */
  private static final int COUNT_BITS = 24;

  private static final int COUNT_MASK = (1 << COUNT_BITS) - 1;

  final RedisPort port;
  final long id;
  final MultiQueue multi;
  final WatchFailureTracker failedWatch;
  boolean isResp3;

  /** Whether other commands are in flight or in the input, beside the current one. */
  boolean isPipelining;

  /** Of CLIENT SETNAME; empty if there is none. */
  String name = "";

  /** Of SELECT; null for the default keyspace. */
  @Nullable String keyspace;

  /** The last cursor that it got. Other clients can't push this one out. */
  ScanCursors.@Nullable Cursor lastCursor;

  final HeldMemory.Account account;
  final LargeCommandQueue.Entry place;
  private final Consumer<String> drop;
  private Codec.@Nullable RequestSink sink;
  private int requests;
  private int owed;

  /** Whether the requests in flight ask the kernel to keep their order across groups. */
  private boolean isInOrder;

  private long errandBytes;

  /**
   * @param drop ends the connection at once, for a reason
   */
  Conversation(RedisPort port, Consumer<String> drop) {
    this.drop = drop;
    this.port = port;
    id = port.nextId();
    account =
        port.memory.open(
            () -> drop("others need the memory that its commands hold, and it held most"));
    place = port.heavy.newEntry(account, this::isOwed);
    failedWatch = new WatchFailureTracker(port.wallMillis);
    multi = new MultiQueue(account, failedWatch);
  }

  void use(Codec.RequestSink to) {
    sink = to;
  }

  Codec.RequestSink sink() {
    return Objects.requireNonNull(sink);
  }

  /** Ends the connection at once, without a word. The reason goes to the log. */
  void drop(String reason) {
    drop.accept(reason);
  }

  boolean isInQuorumKeyspace() {
    return keyspace != null;
  }

  /**
   * Sends the port's frame, which may follow others in flight. Its answer will become a reply of
   * this form.
   *
   * @param copiesValue whether it stores a value that depends on the old one's length
   */
  void pipeline(ReplyForm form, boolean copiesValue) {
    isInOrder = (isInOrder && isOwed()) || (isPipelining && keyspace == null && port.keepsOrder());
    if (isInOrder || (isPipelining && copiesValue)) {
      port.frame.markPipelined(isInOrder);
    }
    request(form);
  }

  /**
   * All requests about keys pass here, so none can reach another keyspace than the selected one.
   */
  private void request(ReplyForm form) {
    if (keyspace != null) {
      port.frame.wrapIn(keyspace);
    }
    send(form);
  }

  /** Sends the port's frame for an errand, which reads the answer itself. */
  void request() {
    request(ReplyForm.OK);
  }

  /** The same for a request about a hidden key, whatever keyspace is selected. */
  void requestInDefault() {
    send(ReplyForm.OK);
  }

  /** Asks for the node's map, for an errand. */
  void requestMap() {
    port.frame.begin(ClientCommand.GET_MAP);
    send(ReplyForm.OK);
  }

  private void send(ReplyForm form) {
    owed++;
    int count = ++requests & COUNT_MASK;
    port.frame.send(form.ordinal() << COUNT_BITS | count, sink());
  }

  /** Counts the answer with this sequence, and returns the form that its request named. */
  ReplyForm answered(int sequence) {
    owed--;
    return ReplyForm.of(sequence >>> COUNT_BITS);
  }

  /** Whether a request waits for its answer. */
  boolean isOwed() {
    return owed > 0;
  }

  /**
   * Counts heap that the errand will hold until it ends.
   *
   * @throws RedisError if there is no room
   */
  void hold(long bytes) {
    account.take(bytes);
    errandBytes += bytes;
  }

  /** A copy that the errand may keep; see {@link #hold}. */
  RedisWords keep(RedisWords words) {
    hold(words.copyBytes());
    return words.copy();
  }

  /** Ends MULTI. The errand now holds what the queue held. */
  void takeOverQueue() {
    errandBytes += multi.handOver();
  }

  /** The errand has ended, or has not begun. */
  void releaseErrand() {
    releaseErrandTo(0);
  }

  /** What the errand holds now. */
  long errandBytes() {
    return errandBytes;
  }

  /** The errand holds only so many bytes from now on. */
  void releaseErrandTo(long bytes) {
    if (errandBytes > bytes) {
      account.give(errandBytes - bytes);
      errandBytes = bytes;
    }
  }

  /** RESET: the connection is like a new one. */
  void reset() {
    multi.discard();
    isResp3 = false;
    name = "";
    keyspace = null;
  }

  /** The connection ends. */
  void releaseAll() {
    multi.discard();
    account.giveAll();
    place.leaveIfSmall();
  }
}
