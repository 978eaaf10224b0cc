package io.apexkv.etcd.gateway;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A memory budget for the parts of requests that channels hold. When it is full, the channels that
 * were charged longest ago are evicted, so new requests always pass. Thread-safe.
 */
public final class ReceiveBudget {

  /** The heap of a parsed header, in addition to its text. */
  public static final int FIELD_BYTES = 128;

  /** What a JSON channel may hold without a charge. The limit of channels bounds the sum. */
  public static final int UNCOUNTED_BYTES = 8 << 10;

  /** Data may arrive until an eviction takes effect. Charging it would evict the next channel. */
  private final Set<Channel> evicting = new HashSet<>();

  private final long maxBytes;
  private final Consumer<Channel> evict;
  private final SequencedMap<Channel, Long> charges = new LinkedHashMap<>();
  private long usedBytes;

  public ReceiveBudget(long maxBytes, Consumer<Channel> evict) {
    this.maxBytes = maxBytes;
    this.evict = evict;
  }

  /** Replaces a channel's charge. The caller sets it to 0 when the channel closes. */
  public void charge(Channel channel, long bytes) {
    List<Channel> evicted = new ArrayList<>();
    synchronized (this) {
      if (bytes > 0 ? evicting.contains(channel) : evicting.remove(channel)) {
        return;
      }
      Long before = charges.remove(channel);
      usedBytes += bytes - (before == null ? 0 : before);
      if (bytes > 0) {
        charges.put(channel, bytes);
      }
      while (usedBytes > maxBytes) {
        Map.Entry<Channel, Long> oldest = charges.pollFirstEntry();
        usedBytes -= oldest.getValue();
        evicting.add(oldest.getKey());
        evicted.add(oldest.getKey());
      }
    }
    evicted.forEach(evict);
  }
}
