package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;

/** Says what one server is to the cluster, and who hears it. */
record ServerStory(int server, Census census) {

  List<String> sentences() {
    ServerRow row = census.map().server(server);
    if (row == null) {
      return List.of("Server " + server + " is not in the cluster. The others refuse it.");
    }
    List<String> sentences = new ArrayList<>();
    String state =
        switch (row.state()) {
          case MEMBER -> " is a member";
          case LEAVING -> " is leaving";
          case LOST -> " was declared lost";
        };
    sentences.add(
        "Server "
            + server
            + " at "
            + row.address()
            + state
            + (row.zone().isEmpty() ? "" : ", in zone " + row.zone())
            + ". It has "
            + Amounts.count(census.replicas(server), "replica")
            + ", and "
            + (census.voice(server) == null
                ? "does not answer this command."
                : "leads " + census.leads(server) + "."));
    KeyspaceSurvey survey = census.keyspaces();
    if (!survey.keyspaces().isEmpty()) {
      sentences.add(
          "It has "
              + KeyspaceState.copies(survey.copiesOn(server))
              + " of partitions of quorum keyspaces"
              + (census.voice(server) == null
                  ? "."
                  : ", and " + Amounts.count(survey.hintsOn(server), "hint") + "."));
    }
    List<Integer> hear = others(true);
    List<Integer> miss = others(false);
    if (!hear.isEmpty()) {
      sentences.add("It is connected to " + Amounts.numbered("server", hear) + ".");
    }
    if (!miss.isEmpty()) {
      sentences.add("It is not connected to " + Amounts.numbered("server", miss) + ".");
    }
    new Outlook(census).obstacleOf(row).ifPresent(sentences::add);
    return sentences;
  }

  /** The other servers that answer, and have a connection to this one or have none. */
  private List<Integer> others(boolean areConnected) {
    return census.voices().stream()
        .filter(voice -> voice.report().connected().contains(server) == areConnected)
        .map(voice -> voice.description().node())
        .filter(other -> other != server)
        .sorted()
        .toList();
  }

  Facts facts() {
    ServerRow row = census.map().server(server);
    return new Facts()
        .add("server", server)
        .add("state", row == null ? "gone" : ServerTable.state(row))
        .add("answers", census.voice(server) != null)
        .add("connected", others(true));
  }
}
