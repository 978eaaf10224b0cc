package io.apexkv.etcd.copy;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes a new file of bbolt, the store of etcd, for little-endian machines. Each bucket is a
 * B+tree, which is built from its leaves up. One more tree has the buckets' roots by name.
 *
 * <pre>
 *   page     id u64 · kind u16 · elements u16 · further pages u32 · the elements · their bytes
 *   leaf     is a bucket u32 · distance to its bytes u32 · key bytes u32 · value bytes u32
 *   branch   distance to its key u32 · key bytes u32 · child u64
 * </pre>
 *
 * <p>Pages 0 and 1 name the root. Page 2 lists the free pages, of which there are none.
 */
final class BoltFileWriter implements Closeable {

  private static final int PAGE_BYTES = 4096;
  static final int HEADER_BYTES = 16;
  static final int ELEMENT_BYTES = 16;

  /** A leaf spans several pages, so that values of a few KiB waste little of etcd's quota. */
  private static final int LEAF_BYTES = 4 * PAGE_BYTES;

  private static final int MAX_CHILDREN = 100;

  static final int BRANCH = 1;
  private static final int LEAF = 2;
  private static final int META = 4;
  private static final int FREE_LIST = 16;

  static final int MAGIC = 0xED0CDAED;
  private static final int VERSION = 2;
  private static final long FREE_LIST_PAGE = 2;

  private record Element(byte[] key, byte[] value, boolean isBucket) {}

  private record Child(byte[] firstKey, long page) {}

  private final FileChannel channel;
  private final Map<String, Long> roots = new TreeMap<>();
  private final List<Child> leaves = new ArrayList<>();
  private final List<Element> leaf = new ArrayList<>();
  private int leafBytes = HEADER_BYTES;
  private long nextPage = FREE_LIST_PAGE + 1;

  BoltFileWriter(Path emptyFile) throws IOException {
    channel = FileChannel.open(emptyFile, StandardOpenOption.WRITE);
  }

  /** Adds a key to the current bucket. Keys must be added in ascending order. */
  void put(byte[] key, byte[] value) throws IOException {
    add(new Element(key, value, false));
  }

  void endBucket(String name) throws IOException {
    roots.put(name, endTree());
  }

  /** Writes the root bucket, the freelist and the meta pages. Call it after the last bucket. */
  void finish() throws IOException {
    for (Map.Entry<String, Long> bucket : roots.entrySet()) {
      byte[] rootAndSequence = buffer(2 * Long.BYTES).putLong(bucket.getValue()).array();
      add(new Element(bucket.getKey().getBytes(StandardCharsets.US_ASCII), rootAndSequence, true));
    }
    long root = endTree();
    write(page(FREE_LIST_PAGE, FREE_LIST, 0, PAGE_BYTES));
    for (long transaction = 0; transaction < 2; transaction++) {
      ByteBuffer meta = page(transaction, META, 0, PAGE_BYTES);
      meta.putInt(MAGIC).putInt(VERSION).putInt(PAGE_BYTES).putInt(0).putLong(root).putLong(0);
      meta.putLong(FREE_LIST_PAGE).putLong(nextPage).putLong(transaction);
      write(meta.putLong(fnv1a(meta)));
    }
  }

  private void add(Element element) throws IOException {
    int bytes = ELEMENT_BYTES + element.key.length + element.value.length;
    if (!leaf.isEmpty() && leafBytes + bytes > LEAF_BYTES) {
      endLeaf();
    }
    leaf.add(element);
    leafBytes += bytes;
  }

  private void endLeaf() throws IOException {
    ByteBuffer page = page(nextPage, LEAF, leaf.size(), leafBytes);
    int distance = leaf.size() * ELEMENT_BYTES;
    for (Element each : leaf) {
      page.putInt(each.isBucket ? 1 : 0).putInt(distance);
      page.putInt(each.key.length).putInt(each.value.length);
      distance += each.key.length + each.value.length - ELEMENT_BYTES;
    }
    leaf.forEach(each -> page.put(each.key).put(each.value));
    leaves.add(new Child(leaf.isEmpty() ? new byte[0] : leaf.getFirst().key, write(page)));
    leaf.clear();
    leafBytes = HEADER_BYTES;
  }

  /** Returns the root page. Children are spread evenly, because bbolt needs two per branch. */
  private long endTree() throws IOException {
    endLeaf();
    List<Child> level = List.copyOf(leaves);
    leaves.clear();
    while (level.size() > 1) {
      List<Child> above = new ArrayList<>();
      int from = 0;
      for (int left = Math.ceilDiv(level.size(), MAX_CHILDREN); left > 0; left--) {
        int until = from + (level.size() - from) / left;
        above.add(branch(level.subList(from, until)));
        from = until;
      }
      level = above;
    }
    return level.getFirst().page;
  }

  private Child branch(List<Child> children) throws IOException {
    int distance = children.size() * ELEMENT_BYTES;
    int keyBytes = children.stream().mapToInt(child -> child.firstKey.length).sum();
    ByteBuffer page = page(nextPage, BRANCH, children.size(), HEADER_BYTES + distance + keyBytes);
    for (Child child : children) {
      page.putInt(distance).putInt(child.firstKey.length).putLong(child.page);
      distance += child.firstKey.length - ELEMENT_BYTES;
    }
    children.forEach(child -> page.put(child.firstKey));
    return new Child(children.getFirst().firstKey, write(page));
  }

  private static ByteBuffer page(long id, int kind, int elements, int bytes) {
    int pages = Math.ceilDiv(bytes, PAGE_BYTES);
    ByteBuffer page = buffer(pages * PAGE_BYTES);
    return page.putLong(id).putShort((short) kind).putShort((short) elements).putInt(pages - 1);
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Writes a page, and returns its id. */
  private long write(ByteBuffer page) throws IOException {
    long id = page.clear().getLong(0);
    while (page.hasRemaining()) {
      channel.write(page, id * PAGE_BYTES + page.position());
    }
    nextPage = Math.max(nextPage, id + page.capacity() / PAGE_BYTES);
    return id;
  }

  /** Hashes the bytes between a page's header and its position. */
  private static long fnv1a(ByteBuffer page) {
    long hash = 0xCBF29CE484222325L;
    for (int at = HEADER_BYTES; at < page.position(); at++) {
      hash = (hash ^ (page.get(at) & 0xFF)) * 0x100000001B3L;
    }
    return hash;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
