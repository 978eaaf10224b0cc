package io.apexkv.etcd.copy;

import static io.apexkv.etcd.copy.BoltFileWriter.ELEMENT_BYTES;
import static io.apexkv.etcd.copy.BoltFileWriter.HEADER_BYTES;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reads the buckets of a mapped bbolt file; {@link BoltFileWriter} describes the layout. A
 * malformed file causes an {@link IOException} or an {@link IndexOutOfBoundsException}.
 */
final class BoltFileReader {

  @FunctionalInterface
  interface Visitor {
    void visit(MemorySegment key, MemorySegment value) throws IOException;
  }

  private static final ValueLayout.OfChar U16 =
      ValueLayout.JAVA_CHAR_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfInt U32 =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong U64 =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  // Offsets in any page.
  private static final int KIND_AT = 8;
  private static final int ELEMENTS_AT = 10;

  // Offsets in a meta page.
  private static final int PAGE_BYTES_AT = 24;
  private static final int ROOT_AT = 32;
  private static final int TRANSACTION_AT = 64;

  /** A small bucket has the root 0, and its only page follows this header. */
  private static final int BUCKET_HEADER_BYTES = 16;

  private static final int MAX_DEPTH = 64;

  private final MemorySegment file;
  private final long pageBytes;
  private final Map<String, MemorySegment> roots = new HashMap<>();

  BoltFileReader(MemorySegment file) throws IOException {
    this.file = file;
    pageBytes = file.get(U32, PAGE_BYTES_AT);
    boolean isFirstNewer = page(0).get(U64, TRANSACTION_AT) > page(1).get(U64, TRANSACTION_AT);
    walk(
        page(page(isFirstNewer ? 0 : 1).get(U64, ROOT_AT)),
        0,
        new HashSet<>(),
        (name, bucket) -> {
          long root = bucket.get(U64, 0);
          roots.put(text(name), root == 0 ? bucket.asSlice(BUCKET_HEADER_BYTES) : page(root));
        });
  }

  static boolean hasMagic(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] start = in.readNBytes(PAGE_BYTES_AT);
      return start.length == PAGE_BYTES_AT
          && MemorySegment.ofArray(start).get(U32, HEADER_BYTES) == BoltFileWriter.MAGIC;
    }
  }

  static String text(MemorySegment bytes) {
    return new String(bytes.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.US_ASCII);
  }

  boolean has(String bucket) {
    return roots.containsKey(bucket);
  }

  /** Visits a bucket in key order. */
  void forEach(String bucket, Visitor visitor) throws IOException {
    MemorySegment root = roots.get(bucket);
    if (root == null) {
      throw new IOException("it has no bucket '" + bucket + "'");
    }
    walk(root, 0, new HashSet<>(), visitor);
  }

  private MemorySegment page(long id) {
    return file.asSlice(id * pageBytes);
  }

  private void walk(MemorySegment page, int depth, Set<Long> seen, Visitor visitor)
      throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException("its pages are nested deeper than " + MAX_DEPTH + " levels");
    }
    for (long i = 0; i < page.get(U16, ELEMENTS_AT); i++) {
      MemorySegment element = page.asSlice(HEADER_BYTES + i * ELEMENT_BYTES);
      if (page.get(U16, KIND_AT) == BoltFileWriter.BRANCH) {
        long child = element.getAtIndex(U64, 1);
        if (!seen.add(child)) {
          throw new IOException("its pages form a cycle, or are used twice");
        }
        walk(page(child), depth + 1, seen, visitor);
      } else {
        long distance = element.getAtIndex(U32, 1);
        long keyBytes = element.getAtIndex(U32, 2);
        visitor.visit(
            element.asSlice(distance, keyBytes),
            element.asSlice(distance + keyBytes, element.getAtIndex(U32, 3)));
      }
    }
  }
}
