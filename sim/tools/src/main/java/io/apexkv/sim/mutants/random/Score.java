package io.apexkv.sim.mutants.random;

import java.util.Collections;
import java.util.List;

/**
 * The counts of a sample, or of one package's part of it.
 *
 * @param labelled surviving and unreached mutants that change no promised behaviour
 */
public record Score(long killed, long survived, long unreached, long labelled) {
  public static Score of(List<MutantResult> results, Labels labels) {
    List<MutantResult.Status> statuses = results.stream().map(MutantResult::status).toList();
    return new Score(
        Collections.frequency(statuses, MutantResult.Status.KILLED),
        Collections.frequency(statuses, MutantResult.Status.SURVIVED),
        Collections.frequency(statuses, MutantResult.Status.UNREACHED),
        results.stream().filter(result -> labels.reason(result).isPresent()).count());
  }

  /** The denominator of the raw score. */
  public long total() {
    return killed + survived + unreached;
  }

  /** The denominator of the adjusted score. */
  public long unlabelled() {
    return total() - labelled;
  }
}
