package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Mutants of the placement across failure domains. */
final class ZoneMutants {

  private static final String MAP_GROUP = "io.apexkv.kernel.ring.MapGroup";

  static final List<Mutant> ALL =
      List.of(
          mutant(
              500,
              "map-group-ignores-zones",
              "Group 0 chooses its voters regardless of their zones.",
              new Edit(MAP_GROUP, "long chosen = survey.serversOf(voters);", "long chosen = 0;"),
              new Edit(MAP_GROUP, "isSaferWithThree(voters)", "false")),
          mutant(
              501,
              "hosts-ignored",
              "Servers on one host count as separate zones.",
              new Edit(
                  "io.apexkv.kernel.map.Zones", "onHost > 1 && onHost < servers.size()", "false")),
          mutant(
              502,
              "five-voters-always",
              "Group 0 has five voters, even if one zone gets three of them.",
              new Edit(MAP_GROUP, "isSaferWithThree(voters)", "false")));

  private ZoneMutants() {}

  private static Mutant mutant(int number, String name, String bug, Edit... edits) {
    String rule = "With three zones, every group survives the loss of one (membership.md).";
    return new Mutant(number, name, bug, rule, List.of(edits), Set.of(), Checker.ZONE_LOSS);
  }
}
