package io.apexkv.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.admin.health.KeyspaceSurvey;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex explain}: a few sentences about a key, a group or a server. */
@Command(
    name = "explain",
    customSynopsis = "apex explain [OPTIONS] [KEY | key KEY | group N | server N | keyspace NAME]",
    description = {
      "Says why a group has no leader, why its last election happened, or where a key lives.",
      "Without an argument it explains leaderless groups, unrepaired corruption, and"
          + " keyspaces with missing replicas."
    },
    exitCodeList = {ExitCodes.OK_TEXT, MapCommand.NO_ANSWER_TEXT, ExitCodes.WRONG_USE_TEXT},
    footer = {
      "  ./apex explain",
      "  ./apex explain greeting",
      "  ./apex explain group 1",
      "  ./apex explain server 2",
      "  ./apex explain --keyspace carts alice"
    })
public final class ExplainCommand extends MapCommand {

  @Parameters(
      arity = "0..2",
      paramLabel = "WHAT",
      description =
          "A key; or the word key, group, server or keyspace, followed by its name or id.")
  private List<String> words = List.of();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = KeyspaceSettings.DEFAULT_NAME,
      description = "The keyspace of the key. Default: ${DEFAULT-VALUE}.")
  private String keyspace;

  @Override
  void checkOptions() {
    if (words.size() == 2 && !words.getFirst().equals("key") && !isDefault(keyspace)) {
      throw new UserMistake("--keyspace is only for a key.", "Leave it out.");
    }
    if (words.size() == 2
        && !List.of("key", "group", "server", "keyspace").contains(words.getFirst())) {
      throw new UserMistake(
          "found '" + words.getFirst() + "', expected key, group, server or keyspace.",
          "Put a key with blanks in quotes.");
    }
  }

  @Override
  void run(Census census) {
    switch (words.size() == 1 ? "key" : words.isEmpty() ? "" : words.getFirst()) {
      case "key" -> explainKey(census, words.getLast());
      case "group" -> explainGroup(census, number(0, census.map().partitions().size()), "");
      case "server" -> explainServer(census, number(1, census.map().highestServer()));
      case "keyspace" -> explainKeyspace(census, words.getLast());
      default -> explainKeyspace(census, keyspace);
    }
  }

  private static boolean isDefault(String keyspace) {
    return keyspace.equals(KeyspaceSettings.DEFAULT_NAME);
  }

  private void explainKeyspace(Census census, String name) {
    if (isDefault(name)) {
      explainAll(census);
    } else {
      KeyspaceState state = census.keyspace(name);
      List<String> sentences = new ArrayList<>(new KeyspaceExplanation(state).sentences());
      RepairStatus repairs = census.repairs();
      for (int server : repairs.nodesWith(damage -> damage.group() == Config.LOCAL_GROUP)) {
        sentences.addAll(Outlook.asSentences(repairs.of(server).problems("server")));
      }
      tell(state.facts(), sentences);
    }
  }

  private int number(int least, int most) {
    String word = words.getLast();
    if (word.matches("[0-9]{1,5}")
        && Integer.parseInt(word) >= least
        && Integer.parseInt(word) <= most) {
      return Integer.parseInt(word);
    }
    throw new UserMistake(
        "there is no "
            + words.getFirst()
            + " "
            + word
            + "; expected "
            + least
            + " to "
            + most
            + ".",
        "Give a number in that range.");
  }

  private void explainKey(Census census, String key) {
    ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(UTF_8));
    String isIn = "The key '" + Printable.of(key) + "' is in partition ";
    if (!isDefault(keyspace)) {
      KeyspaceExplanation story = new KeyspaceExplanation(census.keyspace(keyspace));
      int partition = Keyspace.partitionOf(bytes, 0, bytes.limit());
      List<String> sentences = new ArrayList<>(story.sentences(partition));
      sentences.addFirst(isIn + partition + " of keyspace " + keyspace + ", by its hash.");
      tell(story.facts(partition), sentences);
      return;
    }
    int partitions = census.map().partitions().size();
    long group = Placement.dealt(partitions).groupOf(bytes, 0, bytes.limit());
    String why =
        partitions == 1
            ? ", the only one."
            : " of "
                + partitions
                + ", by its hash"
                + (key.contains("{") ? ", or by that of its part in braces." : ".");
    String others =
        census.map().keyspaces().rows().isEmpty()
            ? ""
            : " That is in the default keyspace; for another, give --keyspace.";
    explainGroup(census, group, isIn + group + why + others);
  }

  private void explainGroup(Census census, long group, String introduction) {
    List<String> sentences = new ArrayList<>();
    if (!introduction.isEmpty()) {
      sentences.add(introduction);
    }
    GroupStory story = GroupStory.of(Testimony.take(census, group), census, census.repairs());
    sentences.addAll(story.sentences());
    if (group != ClusterMap.GROUP) {
      sentences.addAll(new PartitionStory(census.map().assignment(group), census).sentences());
    }
    tell(story.facts(), sentences);
  }

  private void explainServer(Census census, int server) {
    ServerStory story = new ServerStory(server, census);
    RepairStatus repairs = census.repairs().of(server);
    List<String> sentences = new ArrayList<>(story.sentences());
    sentences.addAll(Outlook.asSentences(repairs.problems("server")));
    sentences.addAll(Outlook.asSentences(repairs.history("server")));
    tell(repairs.addTo(story.facts(), server), sentences);
  }

  private void explainAll(Census census) {
    List<Long> groups = census.map().assignments().stream().map(Assignment::group).toList();
    List<Testimony> leaderless =
        Testimony.take(census, groups).stream()
            .filter(said -> said.leader().isEmpty() && !said.reports().isEmpty())
            .toList();
    List<String> sentences = new ArrayList<>();
    RepairStatus repairs = census.repairs();
    Map<String, List<Long>> byReason = new LinkedHashMap<>();
    for (Testimony said : leaderless) {
      byReason
          .computeIfAbsent(
              GroupStory.of(said, census, repairs).whyNoLeader(), any -> new ArrayList<>())
          .add(said.group());
    }
    byReason.forEach(
        (reason, ids) ->
            sentences.add("No leader in " + Amounts.listed("group", ids) + ". " + reason));
    if (leaderless.isEmpty()) {
      sentences.add("Every group has a leader.");
      sentences.addAll(new Outlook(census).sentences());
    }
    sentences.addAll(Outlook.asSentences(repairs.problems("server")));
    KeyspaceSurvey survey = census.keyspaces();
    survey.states().forEach(state -> sentences.addAll(new KeyspaceExplanation(state).problems()));
    if (!survey.keyspaces().isEmpty() && survey.withoutQuorum().isEmpty()) {
      sentences.add("Every keyspace has its quorums.");
    }
    sentences.addAll(new Outlook(census).clocks());
    tell(
        new Facts()
            .add("leaderless", leaderless.stream().map(Testimony::group).toList())
            .add("keyspacesWithoutQuorum", survey.withoutQuorum())
            .add("damaged", repairs.nodesWith(_ -> true)),
        sentences);
  }

  private void tell(Facts facts, List<String> sentences) {
    say(facts.add("sentences", sentences), sentences);
  }
}
