package io.apexkv.checker.transactions;

import io.apexkv.checker.transactions.Submission.Term;
import java.util.List;

/**
 * How a store divides its keys. Each partition counts its own versions, and a transaction gives one
 * version to all its keys in a partition, unless it commits there in several slices.
 */
@FunctionalInterface
public interface Partitions {

  long of(String key);

  /** Whether a cross-partition transaction's terms in one partition may exceed one slice. */
  default boolean maySlice(List<Term> terms) {
    return false;
  }
}
