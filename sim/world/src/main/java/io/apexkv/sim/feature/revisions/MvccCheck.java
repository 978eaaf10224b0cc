package io.apexkv.sim.feature.revisions;

import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.world.Violation;
import java.util.List;
import java.util.function.Supplier;

/** The simulator's checks of MVCC keyspaces. */
enum MvccCheck {
  /**
   * Revisions rise by 1 in real-time order. Each transaction runs at most once, as in the model.
   */
  REVISIONS("revisions"),
  /**
   * Results and counts match the model. Only revisions below the compact revision are compacted.
   */
  PAST_READS("past-reads"),
  /** Each change comes once, in order, with its previous version. No revision is split. */
  DURABLE_WATCHES("durable-watches"),
  /** A progress notification never overtakes an event, and eventually arrives. */
  PROGRESS("progress"),
  /** All keys of a lease are deleted in one revision: eventually, and never early. */
  LEASE_ENDS("lease-ends");

  final String label;

  MvccCheck(String label) {
    this.label = label;
  }

  void require(RunContext context, boolean holds, Supplier<String> otherwise) {
    if (!holds && isEnabled(context)) {
      throw new Violation(label, otherwise.get());
    }
  }

  /** Requires two lists to be equal, and reports the first difference. */
  <T> void requireEqual(RunContext context, List<T> actual, List<T> expected, String what) {
    for (int i = 0; i < Math.max(actual.size(), expected.size()) && isEnabled(context); i++) {
      Object found = i < actual.size() ? actual.get(i) : "nothing";
      Object wanted = i < expected.size() ? expected.get(i) : "nothing";
      if (!found.equals(wanted)) {
        throw new Violation(
            label, what + " has " + found + " in place " + i + ", where the model has " + wanted);
      }
    }
  }

  boolean isEnabled(RunContext context) {
    return context.isOn(label) && !context.oracles().mayHaveLostWrites();
  }
}
