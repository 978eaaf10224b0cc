package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.LongLongMap;
import java.util.List;

/**
 * Log Matching (Raft, figure 3): if two logs contain an entry with the same index and term, then
 * the logs are identical in all entries up through the given index. Identical means in every byte.
 */
public final class LogMatching extends Oracle {

  private static final int TERM_BITS = 24;

  private final LongLongMap[] chains;

  /** No log was seen. */
  public LogMatching(int groups) {
    super("log-matching");
    chains = new LongLongMap[groups + 1];
    for (int group = 0; group <= groups; group++) {
      chains[group] = new LongLongMap(0);
    }
  }

  /** A node has an entry, and this chain up to it. */
  public void holds(int node, int group, LogChain log, long index) {
    long key = index << TERM_BITS | log.term(index);
    long hash = log.hash(index) | 1; // 0 means that none is known
    long known = chains[group].get(key);
    if (known == 0) {
      chains[group].put(key, hash);
    } else if (known != hash) {
      throw violation(
          "node "
              + node
              + " holds, in group "
              + group
              + ", an entry with index "
              + index
              + " and term "
              + log.term(index)
              + ", as another log does, but the logs differ there or before");
    }
  }

  /** A node has parked entries. They go on from its log, unless that was cut meanwhile. */
  void parks(int node, int group, LogChain log, ParkedFileImage parked) {
    if (log.has(parked.firstIndex - 1, parked.termBefore)) {
      LogChain withParked = new LogChain();
      withParked.copy(log, parked.firstIndex - 1);
      parked.appendTo(
          withParked,
          parked.lastIndex(),
          group,
          (same, index, term) -> log.has(index, term) ? log : null);
      holds(node, group, withParked, withParked.last());
    }
  }

  /** These terms of a group may be used again. */
  void forget(int group, List<Long> terms) {
    LongLongMap all = chains[group];
    chains[group] = new LongLongMap(0);
    for (int entry = all.first(); entry >= 0; entry = all.next(entry)) {
      if (!terms.contains(all.keyAt(entry) % (1L << TERM_BITS))) {
        chains[group].put(all.keyAt(entry), all.valueAt(entry));
      }
    }
  }
}
