package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.Submission.Term;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The order that versions impose on answered submissions. Versions grow among the submissions that
 * name one key, and among the submissions within one partition. Cross-partition transactions
 * without a common key may commit in a different order in each partition.
 */
final class VersionOrder {

  /** By submission: those that must come before it. */
  private final List<List<Integer>> predecessors = new ArrayList<>();

  private Optional<Submission> duplicate = Optional.empty();

  VersionOrder(List<Submission> answered, Partitions partitions) {
    SortedMap<String, SortedMap<Long, Integer>> byKey = new TreeMap<>();
    SortedMap<Long, SortedMap<Long, Integer>> byPartition = new TreeMap<>();
    for (int i = 0; i < answered.size(); i++) {
      predecessors.add(new ArrayList<>());
      Submission submission = answered.get(i);
      boolean isLocal = !submission.spansPartitions(partitions::of);
      for (Term term : submission.terms().toList()) {
        long partition = partitions.of(term.key());
        long version = submission.version(term.key(), partitions);
        if (version != 0
            && (!add(byKey, term.key(), version, i)
                || (isLocal && !add(byPartition, partition, version, i)))) {
          duplicate = Optional.of(submission);
        }
      }
    }
    byKey.values().forEach(this::link);
    byPartition.values().forEach(this::link);
  }

  /** False if another submission of the chain has this version. */
  private static <K> boolean add(
      SortedMap<K, SortedMap<Long, Integer>> chains, K name, long version, int submission) {
    Integer other = chains.computeIfAbsent(name, _ -> new TreeMap<>()).put(version, submission);
    return other == null || other == submission;
  }

  private void link(SortedMap<Long, Integer> chain) {
    List<Integer> order = List.copyOf(chain.values());
    for (int i = 1; i < order.size(); i++) {
      predecessors.get(order.get(i)).add(order.get(i - 1));
    }
  }

  /** A submission that was told the version of another one. */
  Optional<Submission> duplicate() {
    return duplicate;
  }

  /** Whether a submission may follow the placed ones. */
  boolean allows(int submission, BitSet placed) {
    return predecessors.get(submission).stream().allMatch(placed::get);
  }
}
