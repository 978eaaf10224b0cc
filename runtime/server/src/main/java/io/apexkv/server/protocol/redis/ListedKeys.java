package io.apexkv.server.protocol.redis;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The keys of a reply to KEYS or SCAN, sorted by group and key, in {@link HeldMemory}. They are
 * packed into pages, each key as a u16 length and its bytes. The changes of an atomic scan override
 * the pages, whichever came first.
 */
final class ListedKeys {

  /** The heap of a map's entry, without the bytes of its key and page. */
  private static final int ENTRY_BYTES = 160;

  private record Place(long group, byte[] key) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int order = Long.compare(group, other.group);
      return order != 0 ? order : Arrays.compareUnsigned(key, other.key);
    }
  }

  private final Conversation talk;

  /** Each has the keys from its place up to the next page's. */
  private final NavigableMap<Place, ByteBuffer> pages = new TreeMap<>();

  /** Whether a key was present after its last change. */
  private final NavigableMap<Place, Boolean> changes = new TreeMap<>();

  /** What the errand holds besides these keys. */
  private final long otherBytes;

  private int count;

  ListedKeys(Conversation talk) {
    this.talk = talk;
    otherBytes = talk.errandBytes();
  }

  void clear() {
    pages.clear();
    changes.clear();
    count = 0;
    talk.releaseErrandTo(otherBytes);
  }

  /** Adds sorted keys, which follow those of the group's earlier pages. */
  void add(long group, List<byte[]> keys) {
    if (!keys.isEmpty()) {
      talk.hold(ENTRY_BYTES + keys.getFirst().length + bytes(keys));
      put(new Place(group, keys.getFirst()), keys);
    }
  }

  void change(long group, byte[] key, boolean isPresent) {
    if (changes.put(new Place(group, key), isPresent) == null) {
      talk.hold(ENTRY_BYTES + key.length);
    }
  }

  /** Applies the changes of one page; false if none were left. */
  boolean applyChanges() {
    if (changes.isEmpty()) {
      return false;
    }
    Place first = changes.firstKey();
    Place below = pages.floorKey(first);
    Place start = below != null && below.group == first.group ? below : first;
    Place end = new Place(first.group + 1, new byte[0]);
    Place next = pages.higherKey(start);
    Map<Place, Boolean> own =
        changes.headMap(next != null && next.group == first.group ? next : end);
    TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    keys.addAll(unpack(pages.getOrDefault(start, ByteBuffer.allocate(0))));
    count -= keys.size();
    own.forEach(
        (place, isPresent) -> {
          boolean _ = isPresent ? keys.add(place.key) : keys.remove(place.key);
        });
    own.clear();
    put(start, keys);
    return true;
  }

  private void put(Place place, Collection<byte[]> keys) {
    ByteBuffer page = ByteBuffer.allocate(bytes(keys));
    keys.forEach(key -> page.putShort((short) key.length).put(key));
    pages.put(place, page);
    count += keys.size();
  }

  private static int bytes(Collection<byte[]> keys) {
    return keys.stream().mapToInt(key -> Short.BYTES + key.length).sum();
  }

  private static List<byte[]> unpack(ByteBuffer page) {
    List<byte[]> keys = new ArrayList<>();
    for (page.rewind(); page.hasRemaining(); ) {
      keys.add(new byte[page.getShort()]);
      page.get(keys.getLast());
    }
    return keys;
  }

  /** The number of keys, once all changes are applied. */
  int count() {
    return count;
  }

  boolean isEmpty() {
    return pages.isEmpty();
  }

  ByteBuffer removeFirstPage() {
    return pages.pollFirstEntry().getValue();
  }
}
