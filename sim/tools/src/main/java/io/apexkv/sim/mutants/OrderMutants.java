package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/**
 * Bugs in the order of a connection's requests and answers. They need no fault. Clients that send
 * no flags follow no redirects, and match answers to requests by their order alone.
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

  private static final Mutant READ_SKIPS_OWN_WRITE =
      new Mutant(
          43,
          "read-skips-own-write",
          "A GET overtakes an uncommitted write of its own key on the same connection.",
          "A GET sees the earlier writes of its connection (docs/reference/wire-protocol.md).",
          List.of(
              new Edit(
                  "io.apexkv.kernel.replica.ReadDependencies",
                  "length != reads.keyLength(slot)",
                  "length >= 0")),
          Set.of(),
          Checker.CONNECTION_ORDER);

  static final List<Mutant> ALL =
      List.of(REDIRECTS_EVERYBODY, ANSWERS_AS_THEY_COME, READ_SKIPS_OWN_WRITE);

  private OrderMutants() {}
}
