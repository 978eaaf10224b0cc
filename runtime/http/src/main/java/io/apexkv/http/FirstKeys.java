package io.apexkv.http;

import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.base.Nullable;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * The first keys of a scan, merged from one page of each group. The client's own merge holds a page
 * of every group at once. With a thousand groups and large values, that is more than a node's heap.
 * Pages may be added by another thread.
 */
final class FirstKeys {

  /** Of keys and values. A single key may have more. */
  private static final int MOST_BYTES = 1 << 20;

  private final boolean isBackwards;
  private final int limit;
  private final TreeSet<KeyValue> items;
  private long bytes;

  /** As {@link Page#rest}. It lacks no key before this bound, and holds none behind it. */
  private byte @Nullable [] rest;

  /** The keys of the page whose end is that bound; else 0. */
  private int boundingPageKeys;

  FirstKeys(boolean isBackwards, int limit) {
    this.isBackwards = isBackwards;
    this.limit = limit;
    Comparator<KeyValue> order = Comparator.comparing(KeyValue::key, Arrays::compareUnsigned);
    items = new TreeSet<>(isBackwards ? order.reversed() : order);
  }

  /** The part of a scan whose keys can still be among the first. */
  synchronized Scan narrow(Scan scan) {
    if (rest == null) {
      return scan;
    }
    return isBackwards ? scan.from(rest) : scan.to(rest);
  }

  /** Takes the first page of one more group. */
  synchronized void add(Page page) {
    if (!page.isLast() && !isBehindRest(page.rest())) {
      rest = page.rest();
      boundingPageKeys = page.items().size();
    }
    for (KeyValue item : page.items()) {
      if (!isBehindRest(item.key()) && items.add(item)) {
        bytes += size(item);
      }
    }
    while (!items.isEmpty() && isBehindRest(items.last().key())) {
      dropLast();
    }
    while (items.size() > limit || (bytes > MOST_BYTES && items.size() > 1)) {
      KeyValue dropped = dropLast();
      rest = isBackwards ? items.last().key() : dropped.key();
      boundingPageKeys = 0;
    }
  }

  /** Whether keys are missing only because a group's page was limited to so many. */
  synchronized boolean isCutBy(int pageKeys) {
    return boundingPageKeys == pageKeys && items.size() < limit;
  }

  private boolean isBehindRest(byte[] key) {
    return rest != null && (Arrays.compareUnsigned(key, rest) < 0) == isBackwards;
  }

  private KeyValue dropLast() {
    KeyValue last = items.removeLast();
    bytes -= size(last);
    return last;
  }

  private static long size(KeyValue item) {
    return (long) item.key().length + item.value().length;
  }

  synchronized Collection<KeyValue> items() {
    return items;
  }

  /** The next {@code from}, or backwards the next {@code to}; null if no keys follow. */
  synchronized byte @Nullable [] rest() {
    return rest;
  }
}
