package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;

/** Decodes the payloads of answers. */
final class AnswerCodec {

  private static final Outcome DONE = new Outcome.Done();
  private static final Outcome NOT_FOUND = new Outcome.NotFound();
  private static final Outcome CAS_FAILED = new Outcome.CasFailed();
  private static final Outcome PONG = new Outcome.Pong();

  private AnswerCodec() {}

  /**
   * The outcome that a definite answer means.
   *
   * @param command what was asked: one of {@link ClientCommand}'s codes
   * @param answer one of {@link ClientAnswer}'s codes; the payload is the range
   * @return null if the answer does not fit the command, or the payload the answer
   */
  static @Nullable Outcome decode(
      int command, int answer, ByteBuffer buffer, int offset, int length) {
    if (command == ClientCommand.HISTORY_READ || command == ClientCommand.HISTORY_WRITE) {
      boolean fits =
          command == ClientCommand.HISTORY_READ
              ? answer == ClientAnswer.ROWS && length >= RevisionAnswer.ROWS_AT
              : answer == ClientAnswer.RESULTS && length >= RevisionAnswer.MARKS_AT;
      return fits ? new Outcome.Value(new ByteRange().set(buffer, offset, length).toArray()) : null;
    }
    return switch (answer) {
      case ClientAnswer.OK ->
          (Operation.isWrite(command) || command == ClientCommand.CLOSE_SESSION) && length == 0
              ? DONE
              : null;
      case ClientAnswer.VALUE ->
          command == ClientCommand.GET ? value(buffer, offset, length) : null;
      case ClientAnswer.ITEM ->
          command == ClientCommand.GET_ITEM ? item(buffer, offset, length) : null;
      case ClientAnswer.NOT_FOUND ->
          (isRead(command) || command == ClientCommand.DEL) && length == 0 ? NOT_FOUND : null;
      case ClientAnswer.CAS_FAILED ->
          command == ClientCommand.CAS && length == 0 ? CAS_FAILED : null;
      case ClientAnswer.RESULTS ->
          command == ClientCommand.TXN || command == ClientCommand.GET_ITEM
              ? ResultsCodec.decode(buffer, offset, length)
              : null;
      case ClientAnswer.PAGE -> command == ClientCommand.SCAN ? page(buffer, offset, length) : null;
      case ClientAnswer.STAMPED ->
          command == ClientCommand.IN_KEYSPACE ? stamped(buffer, offset, length) : null;
      case ClientAnswer.PONG -> command == ClientCommand.PING && length == 0 ? PONG : null;
      case ClientAnswer.INDEX ->
          command == ClientCommand.READ_INDEX && length == 8 && buffer.getLong(offset) >= 0
              ? new Outcome.Index(buffer.getLong(offset))
              : null;
      case ClientAnswer.METRICS_RESPONSE ->
          command == ClientCommand.METRICS && length == 32 ? metrics(buffer, offset) : null;
      case ClientAnswer.DESCRIPTION ->
          command == ClientCommand.DESCRIBE ? description(buffer, offset, length) : null;
      default -> null;
    };
  }

  /** A payload that is one string, such as an error's message; null if it is not. */
  static @Nullable String text(ByteBuffer buffer, int offset, int length) {
    return isString(buffer, offset, length) ? Text.ascii(buffer, offset + 4, length - 4) : null;
  }

  /** A page, or the bytes of an {@link AtomicPage}. */
  private static @Nullable Outcome page(ByteBuffer buffer, int offset, int length) {
    return length >= ScanRange.PAGE_HEAD_BYTES
            && (buffer.get(offset + Long.BYTES) & ScanRange.ATOMIC) != 0
        ? new Outcome.Value(new ByteRange().set(buffer, offset, length).toArray())
        : PageCodec.decode(buffer, offset, length);
  }

  private static boolean isRead(int command) {
    return command == ClientCommand.GET || command == ClientCommand.GET_ITEM;
  }

  private static @Nullable Outcome value(ByteBuffer buffer, int offset, int length) {
    if (!isString(buffer, offset, length)) {
      return null;
    }
    byte[] bytes = new byte[length - 4];
    buffer.get(offset + 4, bytes);
    return new Outcome.Value(bytes);
  }

  /** Version and creation, then the value. */
  private static @Nullable Outcome item(ByteBuffer buffer, int offset, int length) {
    if (length < 16 || !isString(buffer, offset + 16, length - 16)) {
      return null;
    }
    byte[] value = new byte[length - 20];
    buffer.get(offset + 20, value);
    return new Outcome.Item(value, buffer.getLong(offset), buffer.getLong(offset + 8));
  }

  private static @Nullable Outcome stamped(ByteBuffer buffer, int offset, int length) {
    int valueLengthAt = KeyspaceFrames.VALUE_LENGTH_AT;
    if (!isString(buffer, offset + valueLengthAt, length - valueLengthAt)) {
      return null;
    }
    int flags = buffer.get(offset + KeyspaceFrames.FLAGS_AT);
    byte[] value = null;
    if ((flags & KeyspaceFrames.FOUND) != 0) {
      value = new byte[length - KeyspaceFrames.VALUE_AT];
      buffer.get(offset + KeyspaceFrames.VALUE_AT, value);
    }
    return new Stamped(
        value,
        buffer.getLong(offset + KeyspaceFrames.TIME_AT),
        buffer.getInt(offset + KeyspaceFrames.ORIGIN_AT),
        (flags & KeyspaceFrames.SLOPPY) != 0);
  }

  private static boolean isString(ByteBuffer buffer, int offset, int length) {
    return length >= 4 && buffer.getInt(offset) == length - 4;
  }

  private static Outcome metrics(ByteBuffer buffer, int offset) {
    return new Outcome.Measured(
        new NodeMetrics(
            buffer.getLong(offset),
            buffer.getLong(offset + 8),
            buffer.getLong(offset + 16),
            buffer.getLong(offset + 24)));
  }

  private static @Nullable Outcome description(ByteBuffer buffer, int offset, int length) {
    ClusterDescription description = DescriptionCodec.decode(buffer, offset, length);
    return description == null ? null : new Outcome.Described(description);
  }
}
