package io.apexkv.sim.oracle;

import java.util.List;

/** The names of all checks that can be turned off. */
public final class Checks {

  /** In the order of the alphabet. */
  public static final List<String> NAMES =
      List.of(
          "canonical-history",
          "configurations",
          "connection-order",
          "convergence",
          "death-seen",
          "determinism",
          "durability",
          "equal-copies",
          "equal-maps",
          "exactly-once",
          "false-death",
          "forgotten",
          "hosting",
          "key-order",
          "leader-completeness",
          "linearizable",
          "log-matching",
          "never-back",
          "new-numbers",
          "newest",
          "no-going-back",
          "no-return",
          "one-leader-a-term",
          "placement",
          "scan-pages",
          "scanned-keys",
          "serializable",
          "sessions-in-use",
          "snapshot-image",
          "state-digest",
          "time-to-live",
          "watches",
          "written");

  private Checks() {}
}
