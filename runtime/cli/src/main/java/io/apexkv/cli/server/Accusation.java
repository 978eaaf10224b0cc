package io.apexkv.cli.server;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.swim.Opinion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the gossip of all servers together says against one of them.
 *
 * @param accusers the servers whose probes it did not answer
 * @param deadTo the servers that consider it dead
 * @param millis since the earliest accusation
 */
record Accusation(int server, List<Integer> accusers, List<Integer> deadTo, long millis) {

  /** Empty if nobody accuses the server. */
  static Optional<Accusation> against(int server, Census census) {
    SortedSet<Integer> accusers = new TreeSet<>();
    SortedSet<Integer> deadTo = new TreeSet<>();
    long millis = 0;
    for (Census.Voice voice : census.voices()) {
      for (Opinion opinion : voice.report().opinions()) {
        if (opinion.server() == server) {
          accusers.addAll(opinion.accusers());
          millis = Math.max(millis, opinion.suspectMillis());
          if (opinion.state() == Opinion.State.DEAD) {
            deadTo.add(voice.description().node());
          }
        }
      }
    }
    return accusers.isEmpty() && deadTo.isEmpty()
        ? Optional.empty()
        : Optional.of(new Accusation(server, List.copyOf(accusers), List.copyOf(deadTo), millis));
  }

  String sentence() {
    return "Gossip: server "
        + server
        + " has been suspected for "
        + Amounts.span(Duration.ofMillis(millis))
        + (accusers.isEmpty() ? "" : " by " + Amounts.numbered("server", accusers))
        + (deadTo.isEmpty() ? "" : ", and is dead to " + Amounts.numbered("server", deadTo))
        + ".";
  }

  Facts facts() {
    return new Facts()
        .add("server", server)
        .add("suspectedBy", accusers)
        .add("deadTo", deadTo)
        .add("suspectMillis", millis);
  }
}
