package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that a streamed revision changes more than once. All their events have the {@code
 * prev_kv} of the first, which may be on another page. One pass finds the keys, and the next
 * collects their first changes.
 */
final class RepeatedKeys {

  final List<KeyChange> firstChanges = new ArrayList<>();

  private final Set<ByteString> uncollected = new HashSet<>();
  private final CallMemory memory;
  private boolean isCollecting;
  private long reservedBytes;

  RepeatedKeys(CallMemory memory) {
    this.memory = memory;
  }

  /** Takes the next page of a pass. A shortage of memory rejects the call. */
  void note(List<KeyChange> changes) {
    for (KeyChange change : changes) {
      KeyVersion version = change.version();
      KeyVersion previous = change.previous();
      if (!isCollecting && previous != null && previous.revision() == version.revision()) {
        uncollected.add(ByteString.copyFrom(version.key()));
      } else if (isCollecting
          && uncollected.remove(ByteString.copyFrom(version.key()))
          && previous != null) {
        long bytes = (long) version.value().length + previous.value().length;
        memory.reserve(bytes);
        reservedBytes += bytes;
        firstChanges.add(change);
      }
    }
  }

  /** Ends a pass, and returns whether another one must collect changes. */
  boolean beginCollecting() {
    isCollecting = !isCollecting && !uncollected.isEmpty();
    return isCollecting;
  }

  void release() {
    memory.release(reservedBytes);
  }
}
