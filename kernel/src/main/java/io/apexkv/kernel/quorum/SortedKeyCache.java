package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.quorum.storage.KeyCursor;
import io.apexkv.kernel.quorum.storage.Registers;
import io.apexkv.kernel.quorum.storage.StoredKey;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Caches this server's keys in user key order, for quorum scans. The engine orders them {@linkplain
 * StoredKey by Merkle leaf}, so finding a range's first keys needs a walk over all leaves. One walk
 * therefore collects many pages of keys in a {@link KeyWindow}. It reads the SSTables' sorted key
 * lists last, so it cannot miss a key that is flushed meanwhile.
 *
 * <p>New keys are added to all windows, even during a walk. So a completed window has all keys now
 * stored in its range, and possibly some that were removed since.
 */
final class SortedKeyCache {

  /** A window's heap size is at most the chunk size divided by this. */
  private static final int CHUNK_DIVISOR = 4;

  /** An unused window is evicted after this many election timeouts. */
  private static final int IDLE_TIMEOUTS = 64;

  /** A window, and the walk that fills it. */
  private static final class Walk {
    final KeyListFrames.Request question;
    final KeyWindow window;
    int nextLeaf;
    long usedAtNanos;

    Walk(KeyListFrames.Request question, KeyWindow window) {
      this.question = question;
      this.window = window;
    }
  }

  private final Knobs knobs;
  private final Config config;
  private final KernelClock clock;
  private final Registers registers;
  private final ByteBuffer stored = ByteBuffer.allocate(Limits.MAX_KEY_BYTES);
  private final ValueRef item = new ValueRef();

  /** Completed walks, least recently used first. */
  private final List<Walk> completed = new ArrayList<>();

  private @Nullable Walk current;

  SortedKeyCache(Config config, KernelClock clock, Registers registers) {
    knobs = config.knobs();
    this.config = config;
    this.clock = clock;
    this.registers = registers;
    registers.onNewKey(this::added);
  }

  /**
   * A completed window that covers the start of the requested range; null while a walk is needed.
   */
  @Nullable
  KeyWindow windowFor(KeyListFrames.Request question) {
    for (int i = completed.size() - 1; i >= 0; i--) {
      Walk walk = completed.get(i);
      if (walk.question.keyspace() == question.keyspace()
          && walk.window.range().hasStartOf(question.range())) {
        walk.usedAtNanos = clock.nowNanos();
        completed.add(completed.remove(i));
        return walk.window;
      }
    }
    if (current == null) {
      // Most scans end with their first page, and a small window is filled faster.
      int maxKeys = isContinuation(question) ? Integer.MAX_VALUE : 2 * question.maxKeys();
      int maxBytes = config.memory().chunkBytes() / CHUNK_DIVISOR;
      current = new Walk(question, new KeyWindow(question.range(), maxKeys, maxBytes));
    }
    return null;
  }

  /** Whether a request seems to continue a scan that has exhausted a window. */
  private boolean isContinuation(KeyListFrames.Request question) {
    for (Walk walk : completed) {
      if (walk.window.isTruncated()
          && walk.question.keyspace() == question.keyspace()
          && walk.question.range().hasStartOf(question.range())
          && Arrays.equals(walk.question.range().end(), question.range().end())) {
        return true;
      }
    }
    return false;
  }

  boolean isWalking() {
    return current != null && current.nextLeaf < StoredKey.LEAVES;
  }

  /** Does the next step of the walk, if there is one. */
  void step() {
    Walk walk = current;
    if (walk == null || !isWalking()) {
      return;
    }
    for (int seen = 0;
        knobs.allows(Knob.QUORUM_SORT_KEYS, seen) && walk.nextLeaf < StoredKey.LEAVES; ) {
      seen += collectLeaf(walk);
    }
    if (!isWalking()) {
      registers.engine().scanIndex(walk.window.range().isBackwards(), new Listed(walk));
    }
  }

  private void end(Walk walk, boolean isWhole) {
    current = null;
    walk.usedAtNanos = clock.nowNanos();
    if (isWhole) {
      completed.add(walk);
    }
    if (!knobs.allows(Knob.QUORUM_SORTED_WINDOWS, completed.size() - 1L)) {
      completed.removeFirst();
    }
  }

  /** Collects a walk's keys from the SSTables. */
  private final class Listed implements Engine.IndexVisitor {
    private final Walk walk;

    Listed(Walk walk) {
      this.walk = walk;
    }

    @Override
    public int position(ValueRef head) {
      int order = StoredKey.keyspace(head.buffer(), head.keyOffset()) - walk.question.keyspace();
      if (order != 0) {
        return order;
      }
      byte[] key = clientKey(head.buffer(), head.keyOffset(), head.keyLength());
      return walk.window.range().contains(key) ? 0 : walk.window.range().isAbove(key) ? 1 : -1;
    }

    @Override
    public void take(ValueRef head) {
      walk.window.add(clientKey(head.buffer(), head.keyOffset(), head.keyLength()));
    }

    @Override
    public void end(boolean isWhole) {
      SortedKeyCache.this.end(walk, isWhole);
    }
  }

  /** Takes the keys of the next leaf, and skips empty ones. Returns how many it has looked at. */
  private int collectLeaf(Walk walk) {
    Engine engine = registers.engine();
    int keyspace = walk.question.keyspace();
    int leaf = walk.nextLeaf;
    byte[] lower = walk.window.range().lower();
    int length = Math.min(lower.length, KeyspaceFrames.MAX_KEY_BYTES);
    StoredKey.putPrefix(stored, 0, keyspace, StoredKey.COPY, leaf);
    stored.put(StoredKey.PREFIX_BYTES, lower, 0, length);
    boolean hasItem = ResidentKeys.seek(engine, stored, StoredKey.PREFIX_BYTES + length, item);
    for (int seen = 1; ; seen++) {
      if (!hasItem || !KeyCursor.isIn(item, keyspace, StoredKey.COPY)) {
        walk.nextLeaf = StoredKey.LEAVES;
        return seen;
      }
      walk.nextLeaf = StoredKey.leaf(item.buffer(), item.keyOffset());
      if (walk.nextLeaf > leaf) {
        return seen;
      }
      byte[] key = clientKey(item.buffer(), item.keyOffset(), item.keyLength());
      if (walk.window.range().isAbove(key)) {
        walk.nextLeaf++;
        return seen;
      }
      if (!item.isTombstone()) {
        walk.window.add(key);
      }
      hasItem = ResidentKeys.step(engine, false, item);
    }
  }

  private void added(ByteBuffer buffer, int key, int keyLength) {
    for (int i = 0; i <= completed.size(); i++) {
      Walk walk = i < completed.size() ? completed.get(i) : current;
      if (walk != null
          && walk.question.keyspace() == StoredKey.keyspace(buffer, key)
          && StoredKey.area(buffer, key) == StoredKey.COPY) {
        walk.window.add(clientKey(buffer, key, keyLength));
      }
    }
  }

  private static byte[] clientKey(ByteBuffer buffer, int key, int keyLength) {
    byte[] bytes = new byte[keyLength - StoredKey.PREFIX_BYTES];
    buffer.get(key + StoredKey.PREFIX_BYTES, bytes);
    return bytes;
  }

  /** Evicts idle windows. */
  void tick() {
    long idleNanos = IDLE_TIMEOUTS * config.timing().electionTimeoutNanos();
    while (!completed.isEmpty()
        && clock.nowNanos() - completed.getFirst().usedAtNanos > idleNanos) {
      completed.removeFirst();
    }
  }

  /** Checks the completed windows against the items in memory. */
  void audit() {
    completed.forEach(walk -> walk.window.audit());
    if (!completed.isEmpty() && registers.isReady()) {
      registers.engine().audit(this::audit);
    }
  }

  private void audit(ValueRef each) {
    if (each.isTombstone() || StoredKey.area(each.buffer(), each.keyOffset()) != StoredKey.COPY) {
      return;
    }
    byte[] key = clientKey(each.buffer(), each.keyOffset(), each.keyLength());
    for (Walk walk : completed) {
      boolean belongs =
          KeyCursor.isIn(each, walk.question.keyspace(), StoredKey.COPY)
              && walk.window.range().contains(key);
      Check.that(
          !belongs || walk.window.keys().contains(key), "a window has all keys of its range");
    }
  }
}
