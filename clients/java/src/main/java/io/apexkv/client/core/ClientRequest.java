package io.apexkv.client.core;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * One request, encoded where it is made (on the caller's thread) and submitted once.
 *
 * <p>An operation is encoded with room in front, so that the same bytes go out without a session or
 * as a COMMAND under one, without being copied:
 *
 * <pre>
 *   [--------- room, 33 bytes --------][header][key, ...]     GET, PUT, DEL, CAS, TXN
 *   [header][group, session, number, lowestUnanswered, code][key, ...]     COMMAND
 * </pre>
 */
public final class ClientRequest {

  /** Longest value, in bytes. */
  public static final int MAX_VALUE_BYTES = 1 << 20;

  private static final int HEADER = ClientFrame.HEADER_BYTES;

  /** Before the operation's parts in a COMMAND: four u64 and its code. */
  private static final int COMMAND_HEAD_BYTES = 33;

  /** Longest payload for a keyspace with history. */
  public static final int MOST_HISTORY_BYTES = ClientFrame.MAX_PAYLOAD_BYTES - COMMAND_HEAD_BYTES;

  private static final int PARTS = HEADER + COMMAND_HEAD_BYTES;
  private static final ByteBuffer RELEASED = ByteBuffer.allocate(0);

  private final int code;
  private final @Nullable String address;
  private final int keyLength;
  private final ReadFrom readFrom;
  private ByteBuffer frame;
  private boolean submitted;

  /** Of a transaction and of IN_KEYSPACE: whether any of its operations writes. */
  private boolean hasWrites;

  private boolean storesHistory;

  private int lengthFlag;

  /** Of IN_KEYSPACE. */
  private int keyHash;

  private boolean isKeyspaceScan;

  /** Of a request that carries a token or a lease's id. */
  @Nullable Era era;

  private boolean isRenewal;

  /** See {@link Transaction#hedge}. */
  boolean isHedge;

  @Nullable Consumer<TransactionResult> lateListener;

  private ClientRequest(int code, @Nullable String address, ByteBuffer frame, int keyLength) {
    this(code, address, frame, keyLength, ReadFrom.LEADER);
  }

  private ClientRequest(
      int code, @Nullable String address, ByteBuffer frame, int keyLength, ReadFrom readFrom) {
    this.readFrom = readFrom;
    this.code = code;
    this.address = address;
    this.frame = frame;
    this.keyLength = keyLength;
  }

  /** Reads a key of 1 to 4,096 bytes. Ends with Value or NotFound. */
  public static ClientRequest get(byte[] key) {
    return get(key, ReadFrom.LEADER);
  }

  /** See {@link #get(byte[])} and {@link ReadFrom}. */
  public static ClientRequest get(byte[] key, ReadFrom from) {
    return new ClientRequest(ClientCommand.GET, null, operation(key, 0), key.length, from);
  }

  /** Reads a key and its history. Ends with Item or NotFound. */
  public static ClientRequest getItem(byte[] key) {
    return getItem(key, ReadFrom.LEADER);
  }

  /** See {@link #getItem(byte[])} and {@link ReadFrom}. */
  public static ClientRequest getItem(byte[] key, ReadFrom from) {
    return new ClientRequest(ClientCommand.GET_ITEM, null, operation(key, 0), key.length, from);
  }

  /**
   * Like {@link #getItem}, but the node may omit the value. It then ends with a {@link
   * TransactionResult}, whose only result has the version, and the length as its number.
   */
  public static ClientRequest getLength(byte[] key, ReadFrom from) {
    ClientRequest request = getItem(key, from);
    request.lengthFlag = ClientFrame.FLAG_LENGTH;
    return request;
  }

  /** Sets a key to a value of at most {@link #MAX_VALUE_BYTES}. Ends with Done. */
  public static ClientRequest put(byte[] key, byte[] value) {
    checkValue(value, "a value");
    ByteBuffer frame = operation(key, 4 + value.length);
    string(frame, afterKey(key), value);
    return new ClientRequest(ClientCommand.PUT, null, frame, key.length);
  }

  /** Removes a key. Ends with Done or NotFound. */
  public static ClientRequest delete(byte[] key) {
    ByteBuffer frame = operation(key, 0);
    return new ClientRequest(ClientCommand.DEL, null, frame, key.length);
  }

  /**
   * Sets a key if it holds what is expected. Ends with Done or CasFailed.
   *
   * @param expected null if the key must be absent
   */
  public static ClientRequest compareAndSet(byte[] key, byte @Nullable [] expected, byte[] value) {
    checkValue(value, "a value");
    int expectedBytes = 1;
    if (expected != null) {
      checkValue(expected, "an expected value");
      expectedBytes = 1 + 4 + expected.length;
    }
    ByteBuffer frame = operation(key, expectedBytes + 4 + value.length);
    int position = afterKey(key);
    frame.put(position, (byte) (expected == null ? 0 : 1));
    if (expected != null) {
      string(frame, position + 1, expected);
    }
    string(frame, position + expectedBytes, value);
    return new ClientRequest(ClientCommand.CAS, null, frame, key.length);
  }

  /**
   * Sets a key if its value has this version, as {@link #getItem} told. Ends with Done or
   * CasFailed.
   *
   * @param version 1 or more
   */
  public static ClientRequest compareAndSet(byte[] key, long version, byte[] value) {
    checkValue(value, "a value");
    if (version < 1) {
      throw new IllegalArgumentException("a version is 1 or more, this one is " + version);
    }
    ByteBuffer frame = operation(key, 1 + 8 + 4 + value.length);
    int position = afterKey(key);
    frame.put(position, (byte) Operation.EXPECTS_VERSION);
    frame.putLong(position + 1, version);
    string(frame, position + 9, value);
    return new ClientRequest(ClientCommand.CAS, null, frame, key.length);
  }

  /**
   * Runs a transaction. Ends with a {@link TransactionResult}. One that only reads needs no
   * session, and is never UNKNOWN.
   */
  public static ClientRequest transact(Transaction transaction) {
    List<Transaction.Clause> clauses = transaction.clauses();
    if (clauses.isEmpty()) {
      throw new IllegalArgumentException("a transaction has at least one comparison or operation");
    }
    byte[] key = clauses.get(0).key();
    int bytes = 0;
    for (Transaction.Clause clause : clauses) {
      bytes += Clauses.FIXED_BYTES + clause.key().length + clause.value().length;
    }
    ByteBuffer frame = operation(key, bytes - 4 - key.length);
    ClientRequest request = new ClientRequest(ClientCommand.TXN, null, frame, key.length);
    request.era = transaction.era;
    request.isRenewal = transaction.isRenewal;
    request.isHedge = transaction.isHedge;
    ByteBuffer parts = frame.slice(PARTS, bytes);
    for (Transaction.Clause clause : clauses) {
      parts.putInt(clause.key().length).put(clause.key());
      parts.put((byte) clause.section()).put((byte) clause.kind().code()).putLong(clause.number());
      parts.putInt(clause.value().length).put(clause.value());
      request.hasWrites |= clause.kind().writes();
    }
    return request;
  }

  /**
   * Reads the first keys of a scan in one group. Ends with a {@link Page}.
   *
   * @param group 1 or more; see {@link Scan#groups}
   */
  public static ClientRequest scan(long group, Scan scan) {
    if (group < 1) {
      throw new IllegalArgumentException("a group is 1 or more, this one is " + group);
    }
    ByteBuffer frame = ByteBuffer.allocate(PARTS + scan.payloadBytes());
    scan.encode(group, frame.slice(PARTS, scan.payloadBytes()));
    return new ClientRequest(ClientCommand.SCAN, null, frame, 0);
  }

  /**
   * The next request of an atomic scan. Ends with a {@link Outcome.Value} for {@link
   * AtomicPage#decode}.
   *
   * @param continuation of the last page; empty at first
   */
  public static ClientRequest scanAtomic(Scan scan, Placement placement, byte[] continuation) {
    long group =
        continuation.length == 0
            ? scan.groups(placement).getFirst()
            : ByteBuffer.wrap(continuation).getLong();
    ByteBuffer frame = ByteBuffer.allocate(PARTS + scan.payloadBytes() + 4 + continuation.length);
    scan.atomic().encode(group, frame.slice(PARTS, scan.payloadBytes()));
    string(frame, PARTS + scan.payloadBytes(), continuation);
    return new ClientRequest(ClientCommand.SCAN, null, frame, 0);
  }

  /** Reads a key of a quorum keyspace, of 1 to 4,090 bytes. Ends with {@link Stamped}. */
  public static ClientRequest getIn(String keyspace, byte[] key) {
    return inKeyspace(keyspace, ClientCommand.GET, key, 0);
  }

  /** Sets a key of a quorum keyspace. Ends with {@link Stamped}. */
  public static ClientRequest putIn(String keyspace, byte[] key, byte[] value) {
    checkValue(value, "a value");
    ClientRequest request = inKeyspace(keyspace, ClientCommand.PUT, key, 4 + value.length);
    string(request.frame, request.bytes() - 4 - value.length, value);
    return request;
  }

  /** Removes a key of a quorum keyspace. Ends with {@link Stamped}. */
  public static ClientRequest deleteIn(String keyspace, byte[] key) {
    return inKeyspace(keyspace, ClientCommand.DEL, key, 0);
  }

  /** Reads the first keys of a scan in a quorum keyspace. Ends with a {@link Page}. */
  public static ClientRequest scanIn(String keyspace, Scan scan) {
    return scanIn(keyspace, 0, scan);
  }

  /** A scan that fails unless the quorum keyspace has this id. 0 matches any id. */
  public static ClientRequest scanIn(String keyspace, int id, Scan scan) {
    ByteBuffer frame = keyspaceFrame(keyspace, ClientCommand.SCAN, scan.payloadBytes());
    scan.encode(id, frame.slice(frame.capacity() - scan.payloadBytes(), scan.payloadBytes()));
    ClientRequest request = new ClientRequest(ClientCommand.IN_KEYSPACE, null, frame, 0);
    request.isKeyspaceScan = true;
    request.keyHash = keyspace.hashCode();
    return request;
  }

  /** An IN_KEYSPACE that ends with room for the parts of its operation. */
  private static ByteBuffer keyspaceFrame(String name, int operation, int partsBytes) {
    checkKeyspace(name);
    ByteBuffer frame = ByteBuffer.allocate(HEADER + 4 + name.length() + 1 + partsBytes);
    frame.putInt(HEADER, name.length());
    for (int i = 0; i < name.length(); i++) {
      frame.put(HEADER + 4 + i, (byte) name.charAt(i));
    }
    return frame.put(HEADER + 4 + name.length(), (byte) operation);
  }

  private static ClientRequest inKeyspace(String name, int operation, byte[] key, int moreBytes) {
    if (key.length < 1 || key.length > KeyspaceFrames.MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "a key of a quorum keyspace has 1 to 4090 bytes, this one has " + key.length);
    }
    int keyAt = HEADER + 4 + name.length() + 1;
    ByteBuffer frame = keyspaceFrame(name, operation, 4 + key.length + moreBytes);
    string(frame, keyAt, key);
    ClientRequest request = new ClientRequest(ClientCommand.IN_KEYSPACE, null, frame, 0);
    request.hasWrites = operation != ClientCommand.GET;
    request.keyHash = (int) Bytes.hash64(frame, keyAt + 4, key.length, 0);
    return request;
  }

  /**
   * This request of a quorum keyspace, but only the node at an address may coordinate it. Submit
   * the result in its place. It fails at once after NO_QUORUM.
   *
   * @throws IllegalStateException if it is for the default keyspace, or was submitted
   */
  public ClientRequest through(String coordinator) {
    Address.parse(coordinator);
    if (!isInKeyspace() || !submit()) {
      throw new IllegalStateException("expected a new request of a quorum keyspace");
    }
    ClientRequest request = new ClientRequest(code, coordinator, frame, 0);
    request.hasWrites = hasWrites;
    request.isKeyspaceScan = isKeyspaceScan;
    return request;
  }

  /**
   * Checks that a quorum keyspace can have this name.
   *
   * @throws IllegalArgumentException with a sentence for the user if it can't
   */
  public static void checkKeyspace(String name) {
    boolean isValid = !name.isEmpty() && name.length() <= 32;
    for (int i = 0; isValid && i < name.length(); i++) {
      char c = name.charAt(i);
      isValid = c == '-' || c == '_' || (c < 128 && Character.isLetterOrDigit(c));
    }
    if (!isValid) {
      throw new IllegalArgumentException(
          "a keyspace's name has 1 to 32 ASCII letters, digits, '-' and '_', but got '"
              + name
              + "'");
    }
    if (name.equals("default")) {
      throw new IllegalArgumentException(
          "'default' is the linearizable keyspace; use the client's own methods for it");
    }
  }

  /**
   * A request to a keyspace with history, whose {@link #historyPayload} is still to be written. It
   * ends with a Value that is the payload of the answer. {@code HistoryCalls} makes and reads both.
   *
   * @param isLogged whether it is a HISTORY_WRITE
   * @param writes false if it changes nothing, and so needs no session
   */
  public static ClientRequest history(boolean isLogged, boolean writes, int payloadBytes) {
    int code = isLogged ? ClientCommand.HISTORY_WRITE : ClientCommand.HISTORY_READ;
    ClientRequest request =
        new ClientRequest(code, null, ByteBuffer.allocate(PARTS + payloadBytes), 0);
    request.hasWrites = writes;
    return request;
  }

  /** Tells that such a request may add keys or leases. Returns it. */
  public ClientRequest storing() {
    storesHistory = true;
    return this;
  }

  /** Whether it was marked as {@link #storing}. A full store refuses only these. */
  public boolean storesHistory() {
    return storesHistory;
  }

  /** The payload of such a request, until it is submitted. */
  public ByteBuffer historyPayload() {
    return frame.slice(PARTS, bytes() - PARTS);
  }

  /** Copies such a request before it is submitted, because a request can be submitted only once. */
  public ClientRequest copyOfHistory() {
    ClientRequest copy = history(code == ClientCommand.HISTORY_WRITE, hasWrites, bytes() - PARTS);
    copy.historyPayload().put(historyPayload());
    return storesHistory() ? copy.storing() : copy;
  }

  /**
   * Copies such a read before it is submitted, as a {@link ReadFrom#STALE} read.
   *
   * @param node the only node to ask; null for the seeds in turn. Replicas differ, so ask one node
   *     for all pages of a range.
   */
  public ClientRequest staleCopyOfHistory(@Nullable String node) {
    if (!isForHistory() || hasWrites) {
      throw new IllegalStateException("expected a read of a keyspace with history");
    }
    return new ClientRequest(code, node, copyOfHistory().frame, 0, ReadFrom.STALE);
  }

  /**
   * Such a read as one from {@link ReadFrom#ANY_REPLICA}, to submit in its place. A node of version
   * 0.3.0 refuses it. Writes and reads of leases stay as they are.
   */
  public ClientRequest atAnyReplica() {
    return !isForHistory()
            || hasWrites
            || isForAnyReplica()
            || RevisionRequest.needsLeader(frame, PARTS)
        ? this
        : new ClientRequest(code, null, frame, 0, ReadFrom.ANY_REPLICA);
  }

  /** Whether it is for a keyspace with history. */
  public boolean isForHistory() {
    return code == ClientCommand.HISTORY_READ || code == ClientCommand.HISTORY_WRITE;
  }

  /** Asks a node what it knows of the cluster; any node if the address is null. */
  public static ClientRequest describe(@Nullable String address) {
    return toNode(ClientCommand.DESCRIBE, address);
  }

  /** Asks a node what it counted; any node if the address is null. */
  public static ClientRequest metrics(@Nullable String address) {
    return toNode(ClientCommand.METRICS, address);
  }

  /** Asks a node for a sign of life; any node if the address is null. */
  public static ClientRequest ping(@Nullable String address) {
    return toNode(ClientCommand.PING, address);
  }

  /** Asks a group's leader how far the group is. Ends with Index. */
  static ClientRequest readIndex(long group) {
    ByteBuffer frame = ByteBuffer.allocate(HEADER + 8).putLong(HEADER, group);
    return new ClientRequest(ClientCommand.READ_INDEX, null, frame, 0);
  }

  /** The group to which it goes, if that is known from the start; else 0. */
  long group() {
    boolean isNamed = code == ClientCommand.READ_INDEX || code == ClientCommand.CLOSE_SESSION;
    return isNamed ? frame.getLong(HEADER) : 0;
  }

  static ClientRequest openSession(long group, int window) {
    ByteBuffer frame = ByteBuffer.allocate(HEADER + 16);
    frame.putLong(HEADER, group);
    frame.putInt(HEADER + 8, window);
    return new ClientRequest(ClientCommand.OPEN_SESSION, null, frame, 0);
  }

  static ClientRequest closeSession(long group, long session) {
    ByteBuffer frame = ByteBuffer.allocate(HEADER + 16);
    frame.putLong(HEADER, group);
    frame.putLong(HEADER + 8, session);
    return new ClientRequest(ClientCommand.CLOSE_SESSION, null, frame, 0);
  }

  private static ClientRequest toNode(int code, @Nullable String address) {
    if (address != null) {
      Address.parse(address);
    }
    return new ClientRequest(code, address, ByteBuffer.allocate(HEADER), 0);
  }

  static void checkKey(byte[] key) {
    if (key.length < 1 || key.length > Operation.MAX_KEY_BYTES) {
      throw new IllegalArgumentException("a key has 1 to 4096 bytes, this one has " + key.length);
    }
  }

  private static ByteBuffer operation(byte[] key, int moreBytes) {
    checkKey(key);
    int partsBytes = 4 + key.length + moreBytes;
    if (COMMAND_HEAD_BYTES + partsBytes > ClientFrame.MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "a request has at most 2 MiB, this one has "
              + (COMMAND_HEAD_BYTES + partsBytes)
              + " bytes");
    }
    ByteBuffer frame = ByteBuffer.allocate(PARTS + partsBytes);
    string(frame, PARTS, key);
    return frame;
  }

  private static int afterKey(byte[] key) {
    return PARTS + 4 + key.length;
  }

  static void checkValue(byte[] value, String what) {
    if (value.length > MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          what + " has at most " + MAX_VALUE_BYTES + " bytes, this one has " + value.length);
    }
  }

  private static void string(ByteBuffer frame, int position, byte[] bytes) {
    frame.putInt(position, bytes.length);
    frame.put(position + 4, bytes);
  }

  /** One of {@link ClientCommand}'s codes. */
  int code() {
    return code;
  }

  /** The node to ask, or null where the request itself or nothing decides. */
  @Nullable
  String address() {
    return address;
  }

  /** Who answers it; the leader for all but reads. */
  public ReadFrom readFrom() {
    return readFrom;
  }

  /** Whether a node that does not lead may answer it by itself. */
  boolean isForAnyReplica() {
    return readFrom != ReadFrom.LEADER;
  }

  /** Whether it may change something. */
  public boolean isWrite() {
    return Operation.isWrite(code) || hasWrites;
  }

  /** Whether it is for a quorum keyspace, so that any node can take it. */
  boolean isInKeyspace() {
    return code == ClientCommand.IN_KEYSPACE;
  }

  /** The command whose answers it gets. */
  int answeredAs() {
    return isKeyspaceScan ? ClientCommand.SCAN : code;
  }

  /** Of a request in a quorum keyspace: the same for equal keys. */
  int keyHash() {
    return keyHash;
  }

  /** Whether it was made of a {@link Transaction}. */
  public boolean isTransaction() {
    return code == ClientCommand.TXN;
  }

  /**
   * The transaction that it is, or that it is a short form of; null if it is not on a key. For
   * those who write histories, before it is submitted.
   */
  public @Nullable Transaction meaning() {
    return keyLength > 0 ? Meanings.of(code, frame.slice(PARTS, bytes() - PARTS)) : null;
  }

  /** Like {@link #meaning}, for a key of a quorum keyspace; null for any other request. */
  public @Nullable QuorumAccess quorumAccess() {
    return isInKeyspace() && !isKeyspaceScan
        ? QuorumAccess.of(frame.slice(HEADER, bytes() - HEADER))
        : null;
  }

  /** Whether it reads a page of a scan, in the default keyspace or in a quorum keyspace. */
  public boolean isScan() {
    return answeredAs() == ClientCommand.SCAN;
  }

  /** See {@link Transaction#asRenewal}. No limit of pending requests applies to it. */
  public boolean isRenewal() {
    return isRenewal;
  }

  /** Lets it fail as FENCED instead of being sent after an era. Returns this request. */
  public ClientRequest within(Era last) {
    era = isOutdated() ? era : last;
    return this;
  }

  /**
   * If this transaction times out as UNKNOWN, the client keeps asking its session for the result.
   * The listener runs if the transaction turns out to have succeeded. It must not wait.
   */
  public void onLateSuccess(Consumer<TransactionResult> listener) {
    lateListener = listener;
  }

  /** For those who write histories: sees a result just before {@link #onLateSuccess} does. */
  public void observeLateSuccess(Consumer<TransactionResult> observer) {
    lateListener = lateListener == null ? null : observer.andThen(lateListener);
  }

  /** For drivers: reports an outcome that has come after UNKNOWN. */
  public void completeLate(Outcome outcome) {
    if (lateListener != null && outcome instanceof TransactionResult result && result.succeeded()) {
      lateListener.accept(result);
    }
  }

  /** For drivers: the outcome if this request may have been sent, and gets no answer. */
  public Outcome unanswered(String message) {
    return isWrite() ? new Outcome.Unknown(message) : new Outcome.Failed(message);
  }

  /** A write to this request's group that never succeeds, and so changes nothing. */
  ClientRequest probe() {
    byte[] key = new byte[keyLength];
    frame.get(PARTS + 4, key);
    return transact(new Transaction().ifAbsent(key).ifPresent(key).delete(key));
  }

  boolean isOutdated() {
    return era != null && era.isOver();
  }

  /** Whether it is on keys, so that their group decides where it goes. */
  boolean isOperation() {
    return keyLength > 0 || namesGroup();
  }

  /** Whether it is for the group that it names, so that no other one can take it. */
  boolean namesGroup() {
    return code == ClientCommand.SCAN || isForHistory();
  }

  /** The group that has its key. */
  long groupIn(Placement placement) {
    if (isForHistory()) {
      return RevisionKeys.GROUP;
    }
    return namesGroup() ? frame.getLong(PARTS) : placement.groupOf(frame, PARTS + 4, keyLength);
  }

  /** Bytes held while it is pending. */
  public int bytes() {
    return frame.capacity();
  }

  ByteBuffer frame() {
    return frame;
  }

  /** Marks it as submitted; false if it was before. */
  boolean submit() {
    boolean first = !submitted;
    submitted = true;
    return first;
  }

  /**
   * Completes the frame as it goes out without a session; it begins at the offset that is returned
   * and reaches to the end of the buffer.
   *
   * @param flags {@link ClientFrame#FLAG_REDIRECT}, or 0 if the node has to forward it
   */
  int finishPlain(int sequence, int flags) {
    int offset = isOperation() ? COMMAND_HEAD_BYTES : 0;
    ClientFrame.header(
        frame,
        offset,
        code,
        flags | readFrom.flag() | lengthFlag,
        0,
        bytes() - offset - HEADER,
        sequence);
    return offset;
  }

  /** Completes the frame as it goes out under a session; see {@link #finishPlain}. */
  int finishCommand(
      int sequence, int flags, long group, long session, long number, long lowestUnanswered) {
    ClientFrame.header(frame, 0, ClientCommand.COMMAND, flags, 0, bytes() - HEADER, sequence);
    frame.putLong(HEADER, group);
    frame.putLong(HEADER + 8, session);
    frame.putLong(HEADER + 16, number);
    frame.putLong(HEADER + 24, lowestUnanswered);
    frame.put(HEADER + 32, (byte) code);
    return 0;
  }

  /** Lets the bytes go; it is never sent again. */
  void release() {
    frame = RELEASED;
  }
}
