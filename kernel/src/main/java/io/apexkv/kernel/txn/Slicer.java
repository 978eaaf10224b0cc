package io.apexkv.kernel.txn;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.state.TransactionEntry;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * Cuts a partition's clauses into <i>slices</i>, each of which fits one intent.
 *
 * <p>Slices ascend by key, so all transactions lock in one order. A key's clauses share a slice,
 * however many they are. So do those of its WATCH mark, because a write removes the mark without
 * locking it.
 *
 * @param heavy the clauses of slices that stored values have made too large. Each of their keys
 *     gets its own slice.
 */
record Slicer(Config config, BitSet heavy) {

  /** Returns the slices' clauses, each in the transaction's order. */
  List<List<Integer>> cut(Clauses clauses, long group, List<Integer> partition) {
    if (partition.size() <= config.knobs().get(Knob.TXN_SLICE_CLAUSES)
        && heavy.isEmpty()
        && isLight(clauses, partition)) {
      return List.of(partition);
    }
    int maxBytes = config.limits().maxValueBytes();
    List<List<Integer>> slices = new ArrayList<>();
    long bytes = 0;
    long storedBytes = 0;
    for (List<Integer> ofKey : byKey(clauses, group, partition)) {
      long ownBytes = bytes(clauses, ofKey);
      long ownStoredBytes =
          heavy.get(ofKey.getFirst()) ? Integer.MAX_VALUE : storedBytes(clauses, ofKey);
      int count = slices.isEmpty() ? 0 : slices.getLast().size() + ofKey.size();
      if (slices.isEmpty()
          || !config.knobs().allows(Knob.TXN_SLICE_CLAUSES, count - 1)
          || TransactionEntry.intentBytes(count, bytes + ownBytes) > maxBytes
          || storedBytes + ownStoredBytes > maxBytes + Limits.MAX_KEY_BYTES) {
        slices.add(new ArrayList<>());
        bytes = 0;
        storedBytes = 0;
      }
      slices.getLast().addAll(ofKey);
      bytes += ownBytes;
      storedBytes += ownStoredBytes;
    }
    int left = partition.size();
    for (List<Integer> slice : slices) {
      slice.sort(null);
      left -= slice.size();
    }
    Check.that(left == 0, "each clause is in one slice", left);
    return slices;
  }

  /** Whether clauses fit even if each copies all values. That spares most transactions a sort. */
  private boolean isLight(Clauses clauses, List<Integer> chosen) {
    return TransactionEntry.intentBytes(chosen.size(), chosen.size() * bytes(clauses, chosen))
        <= config.limits().maxValueBytes();
  }

  private Collection<List<Integer>> byKey(Clauses clauses, long group, List<Integer> partition) {
    TreeMap<ByteBuffer, List<Integer>> keys = new TreeMap<>(KeySpan::compare);
    TreeMap<ByteBuffer, List<Integer>> hidden = new TreeMap<>(KeySpan::compare);
    for (int clause : partition) {
      ByteBuffer key = clauses.buffer().slice(clauses.keyOffset(clause), clauses.keyLength(clause));
      (HiddenKeys.isHidden(key, 0, key.capacity()) ? hidden : keys)
          .computeIfAbsent(key, _ -> new ArrayList<>(1))
          .add(clause);
    }
    if (!hidden.isEmpty()) {
      HiddenKeys names = new HiddenKeys(config.placement(), group);
      keys.forEach(
          (key, ofKey) -> {
            List<Integer> ofMark = hidden.remove(names.markOf(key, 0, key.capacity()));
            ofKey.addAll(ofMark == null ? List.of() : ofMark);
          });
      keys.putAll(hidden);
    }
    return keys.values();
  }

  private static long bytes(Clauses clauses, List<Integer> chosen) {
    long bytes = 0;
    for (int clause : chosen) {
      bytes += clauses.bytesOf(clause);
    }
    return bytes;
  }

  /** What one key's clauses store and return, as far as the transaction itself tells. */
  private static long storedBytes(Clauses clauses, List<Integer> ofKey) {
    long bytes = 0;
    long valueBytes = 0;
    for (int clause : ofKey) {
      ClauseKind kind = clauses.kind(clause);
      valueBytes =
          (kind.keepsValue() ? valueBytes : 0) + TransactionEntry.ownBytes(clauses, clause);
      bytes += kind.stores() || kind == ClauseKind.GET ? clauses.keyLength(clause) + valueBytes : 0;
    }
    return bytes;
  }
}
