package io.apexkv.client.core;

import java.util.List;

/**
 * The first keys of a {@link Scan} in one group, as they all were at one moment between the request
 * and its answer. {@link Scan#after} gives the scan for the next page.
 *
 * @param items in the order of the scan. There may be fewer than its limit, even none, though more
 *     keys follow
 * @param index the page shows the state after this entry of the group's log. It is 0 in a quorum
 *     keyspace, where each key is read at its own moment
 * @param rest where the scan goes on: the next {@code from}, or backwards the next {@code to};
 *     empty if no keys follow
 */
public record Page(List<KeyValue> items, long index, byte[] rest) implements Outcome {

  /** Whether no keys of the scan follow in this group. */
  public boolean isLast() {
    return rest.length == 0;
  }
}
