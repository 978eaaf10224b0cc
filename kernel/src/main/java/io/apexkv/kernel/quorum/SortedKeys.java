package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * This server's keys in the order that clients know. The engine has them {@linkplain StoredKey leaf
 * by leaf}, so the first keys of a range take a walk through all leaves. A walk therefore collects
 * the keys of many pages in a {@link KeyWindow}. Then it takes those in tables, which list them in
 * this order. So it can't miss a key that leaves memory meanwhile.
 *
 * <p>Windows hear of every new key, also during their walk. So a window that is whole has all keys
 * that are stored in its range right now, and maybe some that were removed since.
 */
final class SortedKeys {

  /** A window takes at most one part in so many of a chunk, on the heap. */
  private static final int PARTS_OF_CHUNK = 4;

  /** A window that nobody asks for is kept for so many election timeouts. */
  private static final int IDLE_TIMEOUTS = 64;

  /** A window, and the walk that fills it. */
  private static final class Walk {
    final Listing.Question question;
    final KeyWindow window;
    int nextLeaf;
    long usedAtNanos;

    Walk(Listing.Question question, KeyWindow window) {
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

  /** Those that have ended. The one that was used last comes last. */
  private final List<Walk> whole = new ArrayList<>();

  private @Nullable Walk current;

  SortedKeys(Config config, KernelClock clock, Registers registers) {
    knobs = config.knobs();
    this.config = config;
    this.clock = clock;
    this.registers = registers;
    registers.onNewKey(this::added);
  }

  /** A whole window with the start of a question's range. Else null, and a walk is under way. */
  @Nullable
  KeyWindow windowFor(Listing.Question question) {
    for (int i = whole.size() - 1; i >= 0; i--) {
      Walk walk = whole.get(i);
      if (walk.question.keyspace() == question.keyspace()
          && walk.window.range().hasStartOf(question.range())) {
        walk.usedAtNanos = clock.nowNanos();
        whole.add(whole.remove(i));
        return walk.window;
      }
    }
    if (current == null) {
      // Most scans end with their first page, and a small window is filled faster.
      int mostKeys = goesOn(question) ? Integer.MAX_VALUE : 2 * question.mostKeys();
      int mostBytes = config.memory().chunkBytes() / PARTS_OF_CHUNK;
      current = new Walk(question, new KeyWindow(question.range(), mostKeys, mostBytes));
    }
    return null;
  }

  /** Whether a question seems to be of a scan that has used up a window. */
  private boolean goesOn(Listing.Question question) {
    for (Walk walk : whole) {
      if (walk.window.isCut()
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
      whole.add(walk);
    }
    if (!knobs.allows(Knob.QUORUM_SORTED_WINDOWS, whole.size() - 1L)) {
      whole.removeFirst();
    }
  }

  /** Takes the keys of a walk from the tables. */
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
      SortedKeys.this.end(walk, isWhole);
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
    boolean hasItem = engine.firstFrom(stored, 0, StoredKey.PREFIX_BYTES + length, item);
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
      walk.window.add(key);
      hasItem = engine.step(false, item);
    }
  }

  private void added(ByteBuffer buffer, int key, int keyLength) {
    for (int i = 0; i <= whole.size(); i++) {
      Walk walk = i < whole.size() ? whole.get(i) : current;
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

  /** Forgets the windows that nobody has asked for lately. */
  void tick() {
    long idleNanos = IDLE_TIMEOUTS * config.timing().electionTimeoutNanos();
    while (!whole.isEmpty() && clock.nowNanos() - whole.getFirst().usedAtNanos > idleNanos) {
      whole.removeFirst();
    }
  }
}
