package io.apexkv.sim.feature.revisions;

import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.world.Violation;
import java.util.List;
import java.util.function.Supplier;

/** The checks of this feature. */
enum RevisionCheck {
  /** Steps of 1, in real-time order. Each transaction runs at most once, and as in the model. */
  REVISIONS("revisions"),
  /** Each result and count is the model's. Only revisions below the floor are compacted. */
  PAST_READS("past-reads"),
  /** Each change comes once, in order, with its previous version. No revision is split. */
  DURABLE_WATCHES("durable-watches"),
  /** Progress is never ahead of a change that is still to come, and in the end it comes. */
  PROGRESS("progress"),
  /** All keys of a lease go in one revision: never early, but in the end. */
  LEASE_ENDS("lease-ends");

  final String label;

  RevisionCheck(String label) {
    this.label = label;
  }

  void require(Scene scene, boolean holds, Supplier<String> otherwise) {
    if (!holds && judges(scene)) {
      throw new Violation(label, otherwise.get());
    }
  }

  /** Names the first difference. */
  <T> void requireEqual(Scene scene, List<T> told, List<T> right, String what) {
    for (int i = 0; i < Math.max(told.size(), right.size()) && judges(scene); i++) {
      Object found = i < told.size() ? told.get(i) : "nothing";
      Object wanted = i < right.size() ? right.get(i) : "nothing";
      if (!found.equals(wanted)) {
        throw new Violation(
            label, what + " has " + found + " in place " + i + ", where the model has " + wanted);
      }
    }
  }

  boolean judges(Scene scene) {
    return scene.isOn(label) && !scene.oracles().mayHaveLostWrites();
  }
}
