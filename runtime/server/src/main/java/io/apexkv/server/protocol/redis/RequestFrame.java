package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/** Builds a request to the kernel. All connections share one. */
final class RequestFrame {

  /** Room for what IN_KEYSPACE puts before a payload: a name and the operation. */
  private static final int KEYSPACE_BYTES = Integer.BYTES + KeyspaceSettings.MAX_NAME_LENGTH + 1;

  static final int MOST_PAYLOAD_BYTES = ClientFrame.MAX_PAYLOAD_BYTES - KEYSPACE_BYTES;

  static final int MOST_KEY_BYTES = Limits.MAX_KEY_BYTES;

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES + KEYSPACE_BYTES;

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(PAYLOAD + MOST_PAYLOAD_BYTES);

  private final BooleanSupplier allowsDates;

  private int command;
  private int flags;
  private int start;
  private int end;

  RequestFrame(BooleanSupplier allowsDates) {
    this.allowsDates = allowsDates;
  }

  /** Whether a key can have this length. */
  static boolean isKey(int length) {
    return length >= 1 && length <= MOST_KEY_BYTES;
  }

  /**
   * Checks the length of a key.
   *
   * @throws RedisError if the store can't have it
   */
  static void requireKey(int length) {
    if (!isKey(length)) {
      throw RedisError.failed("a key has 1 to 4096 bytes, this one has " + length);
    }
  }

  /** Begins a payload, which must not exceed {@link #MOST_PAYLOAD_BYTES}. */
  RequestFrame begin(int clientCommand) {
    command = clientCommand;
    flags = 0;
    start = PAYLOAD;
    end = PAYLOAD;
    return this;
  }

  /**
   * If the request is a GET, asks only for the length of its value, or in a quorum keyspace for its
   * stamp.
   */
  void omitValue() {
    flags = command == ClientCommand.GET ? ClientFrame.FLAG_LENGTH : 0;
  }

  void markPipelined(boolean isInOrder) {
    flags |= ClientFrame.FLAG_PIPELINED | (isInOrder ? ClientFrame.FLAG_IN_ORDER : 0);
  }

  /** A whole SCAN of keys without values, forwards. */
  void scan(long group, int limit, byte[] prefix, byte[] from) {
    begin(ClientCommand.SCAN).putLong(group).putByte(0).putInt(limit);
    putString(prefix).putString(from).putInt(0);
  }

  /** The same for an atomic scan. */
  void scanAtomic(long group, byte[] prefix, byte[] continuation) {
    begin(ClientCommand.SCAN).putLong(group).putByte(ScanRange.ATOMIC).putInt(0);
    putString(prefix).putInt(0).putInt(0).putString(continuation);
  }

  RequestFrame putByte(int value) {
    buffer.put(end++, (byte) value);
    return this;
  }

  RequestFrame putInt(int value) {
    buffer.putInt(end, value);
    end += Integer.BYTES;
    return this;
  }

  RequestFrame putLong(long value) {
    buffer.putLong(end, value);
    end += Long.BYTES;
    return this;
  }

  RequestFrame putString(byte[] bytes) {
    putInt(bytes.length);
    buffer.put(end, bytes);
    end += bytes.length;
    return this;
  }

  RequestFrame putString(RedisWords words, int word) {
    end = words.putString(word, buffer, end);
    return this;
  }

  RequestFrame putBytes(ByteBuffer source, int offset, int length) {
    Bytes.copy(source, offset, buffer, end, length);
    end += length;
    return this;
  }

  void putZeros(int length) {
    Bytes.zero(buffer, end, length);
    end += length;
  }

  void put(ClausePlan.Clause clause, boolean asLength, boolean mayHaveDate) {
    boolean isDated = mayHaveDate && clause.datedNumber != 0 && allowsDates.getAsBoolean();
    end = asLength ? clause.putLength(buffer, end) : clause.put(buffer, end, isDated);
  }

  /** Makes the whole request the operation of an IN_KEYSPACE. */
  void wrapIn(String keyspace) {
    start = PAYLOAD - 1 - keyspace.length() - Integer.BYTES;
    buffer.putInt(start, keyspace.length());
    for (int i = 0; i < keyspace.length(); i++) {
      buffer.put(start + Integer.BYTES + i, (byte) keyspace.charAt(i));
    }
    buffer.put(PAYLOAD - 1, (byte) command);
    command = ClientCommand.IN_KEYSPACE;
  }

  void send(int sequence, Codec.RequestSink to) {
    int frame = start - ClientFrame.HEADER_BYTES;
    ClientFrame.header(buffer, frame, command, flags, 0, end - start, sequence);
    to.request(buffer, frame, end - frame);
  }
}
