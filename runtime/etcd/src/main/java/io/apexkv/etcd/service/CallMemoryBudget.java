package io.apexkv.etcd.service;

import io.apexkv.kernel.base.Nullable;
import io.grpc.Status;

/** The memory budget for all in-flight etcd requests and responses. */
final class CallMemoryBudget {

  private static final long SMALL_CALL_BYTES = 64 << 10;

  /** Protobuf can't write a message of 2 GiB. */
  private static final long MAX_CALL_BYTES = 1L << 30;

  private final long maxBytes;

  /** Large calls leave a quarter free, so that lists never keep leases from being renewed. */
  private final long largeCallLimit;

  private long usedBytes;

  CallMemoryBudget(long maxBytes) {
    this.maxBytes = maxBytes;
    largeCallLimit = maxBytes - maxBytes / 4;
  }

  long maxBytesPerCall() {
    return Math.min(largeCallLimit, MAX_CALL_BYTES);
  }

  boolean isHalfFree() {
    return usedBytes < maxBytes / 2;
  }

  /** Reserves more bytes for a call. Returns null on success, else the rejection. */
  @Nullable
  Status tryReserve(long heldBytes, long bytes) {
    long callBytes = heldBytes + bytes;
    if (callBytes > maxBytesPerCall()) {
      return Status.RESOURCE_EXHAUSTED.withDescription(
          "apexkv: the call needs over "
              + maxBytesPerCall()
              + " bytes; read with a limit, or raise the endpoint's --call-memory");
    }
    if (usedBytes + bytes > (callBytes > SMALL_CALL_BYTES ? largeCallLimit : maxBytes)) {
      return EtcdErrors.TOO_MANY_REQUESTS;
    }
    usedBytes += bytes;
    return null;
  }

  void free(long bytes) {
    usedBytes -= bytes;
  }
}
