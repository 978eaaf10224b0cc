package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reads an answer of the kernel as a list of results. RESULTS has one for each operation that ran.
 * OK, VALUE, ITEM, INDEX, STAMPED and NOT_FOUND have one each. One instance is used again and
 * again.
 */
final class AnswerReader {

  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int code;
  private int payload;
  private int at;
  private int end;

  /** Results that {@link #next} may still give. */
  private int left;

  private boolean isFound;
  private long version;
  private long number;
  private int valueOffset;
  private int valueLength;

  void open(ByteBuffer frame, int offset, int length) {
    buffer = frame;
    code = ClientFrame.command(frame, offset);
    payload = offset + ClientFrame.HEADER_BYTES;
    end = offset + length;
    at = code == ClientAnswer.RESULTS ? payload + 1 : payload;
    left = code == ClientAnswer.RESULTS ? Integer.MAX_VALUE : 1;
  }

  /** A new reader of a payload of RESULTS that fills its buffer. */
  static AnswerReader ofResults(ByteBuffer results) {
    AnswerReader reader = new AnswerReader();
    reader.buffer = results;
    reader.code = ClientAnswer.RESULTS;
    reader.at = 1;
    reader.end = results.capacity();
    reader.left = Integer.MAX_VALUE;
    return reader;
  }

  /** A copy of RESULTS' payload. The answer to a GET_ITEM becomes one with a single result. */
  ByteBuffer copyResults() {
    boolean isPlain = code != ClientAnswer.RESULTS;
    ByteBuffer copy = ByteBuffer.allocate(payloadBytes() + (isPlain ? 2 : 0));
    if (isPlain) {
      copy.put((byte) ResultCodes.THEN_RAN);
      copy.put((byte) (code == ClientAnswer.ITEM ? ResultCodes.ITEM : ResultCodes.NOT_FOUND));
    }
    return copy.put(copy.position(), buffer, payload, payloadBytes());
  }

  /** Moves to the next result of RESULTS, and appends its bytes to a buffer. */
  void copyNext(ByteBuffer target) {
    int first = at;
    next();
    target.put(buffer.slice(first, at - first));
  }

  /** One of {@link ClientAnswer}. */
  int code() {
    return code;
  }

  ByteBuffer buffer() {
    return buffer;
  }

  /** Where the payload begins in the {@link #buffer}. */
  int payload() {
    return payload;
  }

  int payloadBytes() {
    return end - payload;
  }

  /** Whether it is an ERROR, or a transaction that an INCR has stopped. Then it has no results. */
  boolean isFailure() {
    return code == ClientAnswer.ERROR || status() > ResultCodes.THEN_RAN;
  }

  boolean isError() {
    return code == ClientAnswer.ERROR;
  }

  boolean isError(ErrorWord word) {
    return code == ClientAnswer.ERROR && ErrorWord.of(message()) == word;
  }

  /** The reply to a failure. */
  RedisError failure() {
    if (code == ClientAnswer.ERROR) {
      return RedisError.ofKernel(message());
    }
    return status() == ResultCodes.OVERFLOW
        ? RedisError.failed("increment or decrement would overflow")
        : RedisWords.notANumber();
  }

  /** The error of a pipelined request. Such a request outgrows only the limit on values. */
  RedisError pipelinedFailure() {
    return failure().is(ErrorCause.VALUES_GREW) ? ClausePlan.valueTooLarge() : failure();
  }

  private String message() {
    byte[] message = new byte[buffer.getInt(payload)];
    buffer.get(payload + Integer.BYTES, message);
    return new String(message, StandardCharsets.ISO_8859_1);
  }

  /** Whether a comparison of the transaction did not hold. */
  boolean ranElse() {
    return status() == ResultCodes.ELSE_RAN;
  }

  private int status() {
    return code == ClientAnswer.RESULTS ? buffer.get(payload) : ResultCodes.THEN_RAN;
  }

  /** Lets {@link #next} give only so many more results: those of one command. */
  void limit(int results) {
    left = results;
  }

  /** The results that {@link #limit} still allows. */
  int left() {
    return left;
  }

  /** Moves to the next result; false if there is none. */
  boolean next() {
    if (left == 0 || (code == ClientAnswer.RESULTS && at == end)) {
      return false;
    }
    left--;
    if (code == ClientAnswer.RESULTS) {
      readResult(buffer.get(at++));
    } else {
      readPlain();
    }
    return true;
  }

  private void readPlain() {
    isFound = code != ClientAnswer.NOT_FOUND;
    if (code == ClientAnswer.ITEM) {
      readResult(ResultCodes.ITEM);
    } else if (code == ClientAnswer.VALUE) {
      readValue();
    } else if (code == ClientAnswer.INDEX) {
      valueLength = (int) buffer.getLong(payload);
    } else if (code == ClientAnswer.STAMPED) {
      isFound = (buffer.get(payload + KeyspaceFrames.FLAGS_AT) & KeyspaceFrames.FOUND) != 0;
      at = payload + KeyspaceFrames.VALUE_LENGTH_AT;
      readValue();
    }
  }

  private void readResult(int kind) {
    isFound = kind != ResultCodes.NOT_FOUND;
    if (kind == ResultCodes.NUMBER || kind == ResultCodes.ITEM) {
      version = buffer.getLong(at);
      number = buffer.getLong(at + Long.BYTES);
      valueLength = (int) number; // the NUMBER that replaces an omitted value
      at += 2 * Long.BYTES;
    }
    if (kind == ResultCodes.ITEM) {
      readValue();
    }
  }

  private void readValue() {
    valueLength = buffer.getInt(at);
    valueOffset = at + Integer.BYTES;
    at = valueOffset + valueLength;
  }

  /** Whether the key of this result was present, or is now. */
  boolean isFound() {
    return isFound;
  }

  long version() {
    return version;
  }

  long number() {
    return number;
  }

  /** A copy of this result's value. */
  byte[] value() {
    byte[] value = new byte[valueLength];
    buffer.get(valueOffset, value);
    return value;
  }

  int valueOffset() {
    return valueOffset;
  }

  int valueLength() {
    return valueLength;
  }
}
