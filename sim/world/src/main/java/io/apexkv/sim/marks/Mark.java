package io.apexkv.sim.marks;

import io.apexkv.sim.plan.Plan;
import java.util.Locale;

/** A rare path that campaigns count. */
public interface Mark {

  /** If this many seeds enable a mark, one of them must hit it. Some marks have another number. */
  int USUAL_SEEDS = 25;

  /** The name of a constant as a label: in lower case, with spaces. */
  static String labelOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Its name in reports: {@code torn tail cut}. */
  String label();

  /** Why it is worth counting, a sentence. */
  String story();

  /** Whether a run of this plan may go there. */
  boolean isEnabledBy(Plan plan);

  /** A campaign that enables it in so many seeds must have gone there. */
  int withinSeeds();

  /**
   * Whether the mark belongs to a phase after the faults, such as a drill or a final check. Other
   * marks count only while faults are active.
   */
  default boolean isLate() {
    return false;
  }
}
