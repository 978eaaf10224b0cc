package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/**
 * Bugs for clients that send no flags. Such clients do not follow redirects of a GET, and match
 * answers to requests by their order alone. These bugs need no fault.
 */
final class OrderMutants {

  private static final String RULE =
      "A request without flags is forwarded, and answered in its turn"
          + " (docs/reference/wire-protocol.md).";

  private static final Mutant REDIRECTS_EVERYBODY =
      new Mutant(
          41,
          "redirects-everybody",
          "A node that does not lead answers REDIRECT, even if the client did not ask for"
              + " redirects.",
          RULE,
          List.of(
              new Edit(
                  "io.apexkv.kernel.route.Routes",
                  "} else if (request.ordered()) {",
                  "} else if (request.ordered()\n"
                      + "        && (group.raft().isLeader() || group.raft().leaderNode() == 0))"
                      + " {")),
          Set.of(),
          Checker.CONNECTION_ORDER);

  private static final Mutant ANSWERS_AS_THEY_COME =
      new Mutant(
          42,
          "answers-as-they-come",
          "A node sends each answer as soon as it is ready, so answers of different groups overtake"
              + " each other.",
          RULE,
          List.of(
              new Edit(
                  "io.apexkv.kernel.clients.Answers",
                  "} else if (to.ordered()) {",
                  "} else if (to.ordered() && to.answerNumber < 0) {")),
          Set.of(),
          Checker.CONNECTION_ORDER);

  static final List<Mutant> ALL = List.of(REDIRECTS_EVERYBODY, ANSWERS_AS_THEY_COME);

  private OrderMutants() {}
}
