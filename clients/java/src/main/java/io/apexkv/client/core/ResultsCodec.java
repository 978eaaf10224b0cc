package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Decodes the payload of RESULTS. */
final class ResultsCodec {

  private static final OperationResult NOT_FOUND = new OperationResult(false, 0, 0, 0, null);
  private static final OperationResult DONE = new OperationResult(true, 0, 0, 0, null);

  private ResultsCodec() {}

  /** A {@link TransactionResult}, or Failed after an abort; null if the payload is malformed. */
  static @Nullable Outcome decode(ByteBuffer buffer, int offset, int length) {
    ByteBuffer payload = buffer.slice(offset, length);
    return switch (length == 0 ? -1 : payload.get()) {
      case ResultCodes.THEN_RAN -> results(true, payload);
      case ResultCodes.ELSE_RAN -> results(false, payload);
      case ResultCodes.NOT_A_NUMBER ->
          aborted("NOT_A_NUMBER: INCR needs a decimal number of 64 bits, such as -12", payload);
      case ResultCodes.OVERFLOW ->
          aborted("OVERFLOW: the sum of INCR does not fit into 64 bits", payload);
      case ResultCodes.FENCED ->
          aborted(ErrorCause.FENCED.message("the token does not hold the lock"), payload);
      case ResultCodes.LEASE_ENDED ->
          aborted(
              ErrorCause.LEASE_ENDED.message("the lease has expired, was revoked, or never began"),
              payload);
      case ResultCodes.LEASE_FULL ->
          aborted(
              ErrorCause.LEASE_FULL.message("a lease has at most 1,024 keys; begin another one"),
              payload);
      case ResultCodes.NOT_A_LOCK ->
          aborted(
              "NOT_A_LOCK: a key with this name has another value; choose a free name", payload);
      case ResultCodes.NAME_TAKEN ->
          aborted(
              "NAME_TAKEN: a key with this name has another value; choose a free name", payload);
      case ResultCodes.LOCK_FULL ->
          aborted("LOCK_FULL: 256 clients hold or want this lock; try again later", payload);
      default -> null;
    };
  }

  private static @Nullable Outcome aborted(String message, ByteBuffer payload) {
    return payload.remaining() == 1
        ? new Outcome.Failed(message + " (clause " + payload.get() + "); nothing was changed")
        : null;
  }

  private static @Nullable Outcome results(boolean succeeded, ByteBuffer payload) {
    List<OperationResult> results = new ArrayList<>();
    while (payload.hasRemaining()) {
      OperationResult result = result(payload);
      if (result == null) {
        return null;
      }
      results.add(result);
    }
    return new TransactionResult(succeeded, List.copyOf(results));
  }

  private static @Nullable OperationResult result(ByteBuffer payload) {
    int leftBytes = payload.remaining();
    return switch (payload.get()) {
      case ResultCodes.NOT_FOUND -> NOT_FOUND;
      case ResultCodes.DONE -> DONE;
      case ResultCodes.NUMBER ->
          leftBytes < ResultCodes.NUMBER_BYTES
              ? null
              : new OperationResult(true, payload.getLong(), 0, payload.getLong(), null);
      case ResultCodes.ITEM -> leftBytes < ResultCodes.ITEM_BYTES ? null : item(payload);
      default -> null;
    };
  }

  private static @Nullable OperationResult item(ByteBuffer payload) {
    long version = payload.getLong();
    long created = payload.getLong();
    byte[] value = PageCodec.string(payload);
    return value == null ? null : new OperationResult(true, version, created, 0, value);
  }
}
