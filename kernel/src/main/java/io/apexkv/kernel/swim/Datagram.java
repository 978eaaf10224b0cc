package io.apexkv.kernel.swim;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import java.nio.ByteBuffer;

/**
 * The bytes of gossip, big-endian. All kinds have the same form.
 *
 * <pre>
 *   head  version u8 = 1 · kind u8 · rows u8 · reserved u8 · round u32
 *         sender u16 · receiver u16 · prober u16 · target u16 · cluster u128
 *   row   server u16 · accusers u16 × 3 · incarnation u64 · suspectMillis u32 · reserved × 12
 * </pre>
 *
 * Round, prober and target name the probe that the datagram belongs to. Unused accusers are 0.
 * Reserved bytes are written as 0 and not read.
 */
public final class Datagram {

  /** To the target, from the prober or from a helper: answer me. */
  static final int PING = 1;

  /** From the prober to a helper: ping the target for me. */
  static final int PING_REQ = 2;

  /** The target is alive. It goes back the way that the PING came. */
  static final int ACK = 3;

  /** From a helper to the prober: I hear you, but I have not heard the target. */
  static final int NACK = 4;

  static final int HEAD_BYTES = 32;
  static final int ROW_BYTES = 32;
  static final int MAX_BYTES = HEAD_BYTES + Config.MAX_SERVERS * ROW_BYTES;

  /** Far above what boots and refutations reach, and far below an overflow. */
  static final long MAX_INCARNATION = 1L << 62;

  private static final int VERSION = 1;

  private static final int KIND = 1;
  private static final int ROWS = 2;
  private static final int ROUND = 4;
  private static final int SENDER = 8;
  private static final int RECEIVER = 10;
  private static final int PROBER = 12;
  private static final int TARGET = 14;
  private static final int CLUSTER = 16;

  private static final int ACCUSERS = 2;
  private static final int INCARNATION = 8;
  private static final int SUSPECT_MILLIS = 16;

  private Datagram() {}

  /** Whether these bytes are a datagram of this cluster, from this sender to this receiver. */
  public static boolean isValid(
      ByteBuffer buffer, int offset, int length, ClusterId cluster, int sender, int receiver) {
    if (length < HEAD_BYTES
        || length > MAX_BYTES
        || length != HEAD_BYTES + rows(buffer, offset) * ROW_BYTES
        || buffer.get(offset) != VERSION
        || kind(buffer, offset) < PING
        || kind(buffer, offset) > NACK
        || buffer.getChar(offset + SENDER) != sender
        || buffer.getChar(offset + RECEIVER) != receiver
        || buffer.getLong(offset + CLUSTER) != cluster.high()
        || buffer.getLong(offset + CLUSTER + Long.BYTES) != cluster.low()) {
      return false;
    }
    for (int i = 0; i < rows(buffer, offset); i++) {
      int row = row(offset, i);
      long incarnation = incarnation(buffer, row);
      if (incarnation < 0 || incarnation > MAX_INCARNATION || suspectMillis(buffer, row) < 0) {
        return false;
      }
    }
    return true;
  }

  static int kind(ByteBuffer buffer, int offset) {
    return buffer.get(offset + KIND);
  }

  static int rows(ByteBuffer buffer, int offset) {
    return Byte.toUnsignedInt(buffer.get(offset + ROWS));
  }

  static int round(ByteBuffer buffer, int offset) {
    return buffer.getInt(offset + ROUND);
  }

  static int prober(ByteBuffer buffer, int offset) {
    return buffer.getChar(offset + PROBER);
  }

  static int target(ByteBuffer buffer, int offset) {
    return buffer.getChar(offset + TARGET);
  }

  /** Where a row begins. */
  static int row(int offset, int index) {
    return offset + HEAD_BYTES + index * ROW_BYTES;
  }

  static int server(ByteBuffer buffer, int row) {
    return buffer.getChar(row);
  }

  static int accuser(ByteBuffer buffer, int row, int index) {
    return buffer.getChar(row + ACCUSERS + index * Character.BYTES);
  }

  static long incarnation(ByteBuffer buffer, int row) {
    return buffer.getLong(row + INCARNATION);
  }

  static int suspectMillis(ByteBuffer buffer, int row) {
    return buffer.getInt(row + SUSPECT_MILLIS);
  }

  /** Writes the part of the head that all datagrams of one flush share. */
  static void putOrigin(ByteBuffer buffer, ClusterId cluster, int sender, int rows) {
    buffer.put(0, (byte) VERSION).put(ROWS, (byte) rows).putChar(SENDER, (char) sender);
    buffer.putLong(CLUSTER, cluster.high()).putLong(CLUSTER + Long.BYTES, cluster.low());
  }

  /** Writes the rest of the head. */
  static void putMessage(
      ByteBuffer buffer, int kind, int receiver, int round, int prober, int target) {
    buffer.put(KIND, (byte) kind).putChar(RECEIVER, (char) receiver).putInt(ROUND, round);
    buffer.putChar(PROBER, (char) prober).putChar(TARGET, (char) target);
  }

  static void putRow(ByteBuffer buffer, int row, int server, long incarnation, long suspectMillis) {
    buffer.putChar(row, (char) server).putLong(row + INCARNATION, incarnation);
    buffer.putInt(row + SUSPECT_MILLIS, (int) Math.min(suspectMillis, Integer.MAX_VALUE));
  }

  static void putAccuser(ByteBuffer buffer, int row, int index, int accuser) {
    buffer.putChar(row + ACCUSERS + index * Character.BYTES, (char) accuser);
  }
}
