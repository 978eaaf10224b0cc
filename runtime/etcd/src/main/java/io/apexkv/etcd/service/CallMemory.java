package io.apexkv.etcd.service;

import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;

/** Counts the bytes of all requests and answers that are under way. */
final class CallMemory {

  private static final long SMALL_CALL_BYTES = 64 << 10;

  /** Protobuf can't write a message of 2 GiB. */
  private static final long MOST_CALL_BYTES = 1L << 30;

  private final long mostBytes;

  /** Large calls leave a quarter free, so that lists never keep leases from being renewed. */
  private final long mostOfLarge;

  private long usedBytes;

  CallMemory(long mostBytes) {
    this.mostBytes = mostBytes;
    mostOfLarge = mostBytes - mostBytes / 4;
  }

  long mostOfCall() {
    return Math.min(mostOfLarge, MOST_CALL_BYTES);
  }

  boolean isHalfFree() {
    return usedBytes < mostBytes / 2;
  }

  /** Counts more bytes for a call that holds some, or tells why not. */
  @Nullable
  Status take(long heldBytes, long bytes) {
    long ofCall = heldBytes + bytes;
    if (ofCall > mostOfCall()) {
      return Status.RESOURCE_EXHAUSTED.withDescription(
          "apexkv: the call needs over "
              + mostOfCall()
              + " bytes; read with a limit, or raise the endpoint's --call-memory");
    }
    if (usedBytes + bytes > (ofCall > SMALL_CALL_BYTES ? mostOfLarge : mostBytes)) {
      return EtcdErrors.TOO_MANY_REQUESTS;
    }
    usedBytes += bytes;
    return null;
  }

  void free(long bytes) {
    usedBytes -= bytes;
  }
}
