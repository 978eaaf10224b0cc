package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.nio.ByteBuffer;

/**
 * A key as a server stores it, among those of all its quorum keyspaces:
 *
 * <pre>
 *   keyspace u16 · area u16 · leaf u16 · the client's key
 * </pre>
 *
 * The first three are its <i>prefix</i>. A fixed hash of the client's key gives its <i>leaf</i>,
 * and 256 leaves in a row are a partition. So the keys of a leaf are neighbours in the engine's
 * order.
 */
public final class StoredKey {
  public static final int PREFIX_BYTES = Limits.MAX_KEY_BYTES - KeyspaceFrames.MAX_KEY_BYTES;
  public static final int LEAVES_OF_PARTITION = Keyspace.LEAVES_OF_PARTITION;
  public static final int LEAVES = Keyspace.PARTITIONS * LEAVES_OF_PARTITION;

  /** The area of this server's copies. */
  public static final int COPY = 0;

  /** The area of its hints. */
  public static final int HINT = 1;

  /** The area of the keyspace's one {@link Note}. */
  public static final int NOTE = 2;

  private StoredKey() {}

  public static void putPrefix(ByteBuffer buffer, int key, int keyspace, int area, int leaf) {
    buffer.putChar(key, (char) keyspace).putChar(key + 4, (char) leaf);
    putArea(buffer, key, area);
  }

  /** The copies in the leaves {@code [from, to)}. */
  public static KeySpan leaves(int keyspace, int from, int to) {
    KeySpan span =
        new KeySpan(ByteBuffer.allocate(PREFIX_BYTES), ByteBuffer.allocate(PREFIX_BYTES), false);
    putPrefix(span.lower(), 0, keyspace, COPY, from);
    putPrefix(span.upper(), 0, keyspace, COPY, to);
    return span;
  }

  public static void putArea(ByteBuffer buffer, int key, int area) {
    buffer.putChar(key + 2, (char) area);
  }

  public static int keyspace(ByteBuffer buffer, int key) {
    return buffer.getChar(key);
  }

  public static int area(ByteBuffer buffer, int key) {
    return buffer.getChar(key + 2);
  }

  public static int leaf(ByteBuffer buffer, int key) {
    return buffer.getChar(key + 4);
  }

  public static int partition(ByteBuffer buffer, int key) {
    return leaf(buffer, key) / LEAVES_OF_PARTITION;
  }
}
