package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Explains the placement and quorum availability of a quorum keyspace in prose. */
record KeyspaceExplanation(KeyspaceState state) {

  /** Describes the whole keyspace. */
  List<String> sentences() {
    KeyspaceSettings settings = keyspace().settings();
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "Keyspace %s has no leader: each key has %s, of which a read needs %d and a write %d."
            .formatted(
                settings.name(),
                KeyspaceState.copies(settings.copies()),
                settings.read(),
                settings.write()));
    sentences.addAll(problems());
    sentences.add("It has " + state.summary() + ".");
    return sentences;
  }

  /** Describes unavailable copies; empty if all copies respond. */
  List<String> problems() {
    if (!keyspace().isPlaced()) {
      return List.of("Keyspace " + keyspace().name() + " has no copies yet, so it can't serve.");
    }
    List<Integer> absent =
        state.absent(
            Stream.concat(keyspace().copies().stream(), keyspace().next().stream())
                .flatMap(List::stream)
                .toList());
    if (absent.isEmpty()) {
      return List.of();
    }
    long stuck = state.partitionsWithoutQuorum();
    return List.of(
        "The copies of keyspace %s on %s do not answer. %s"
            .formatted(
                keyspace().name(),
                Amounts.numbered("server", absent),
                stuck == 0
                    ? "All its keys can still be read and written."
                    : "So %d of its %d partitions have no quorum."
                        .formatted(stuck, Keyspace.PARTITIONS)));
  }

  /** Describes one partition. */
  List<String> sentences(int partition) {
    if (!keyspace().isPlaced()) {
      return problems();
    }
    List<Integer> copies = keyspace().copies().get(partition);
    List<Integer> next = keyspace().next().get(partition);
    List<String> sentences = new ArrayList<>();
    sentences.add("Its copies are on " + servers(copies) + ".");
    if (!next.equals(copies)) {
      sentences.add("They move to " + servers(next) + ", and requests need a quorum of these too.");
    }
    List<Integer> absent = absent(partition);
    sentences.add(
        absent.isEmpty() ? "All of them answer." : "No copy answers on " + servers(absent) + ".");
    KeyspaceSettings settings = keyspace().settings();
    sentences.add(
        "A read needs %d and a write %d%s, so the key %s."
            .formatted(
                settings.read(),
                settings.write(),
                settings.isSloppy() ? ", and fallback servers count too" : "",
                abilities(state.answering(partition), settings)));
    return sentences;
  }

  private static String abilities(int answering, KeyspaceSettings settings) {
    if (answering >= settings.read()) {
      return answering >= settings.write() ? "can be read and written" : "can only be read";
    }
    return answering >= settings.write() ? "can only be written" : "has no quorum";
  }

  Facts facts(int partition) {
    return new Facts()
        .add("keyspace", keyspace().name())
        .add("partition", partition)
        .add("servers", keyspace().isPlaced() ? keyspace().copies().get(partition) : List.of())
        .add("absentServers", keyspace().isPlaced() ? absent(partition) : List.of())
        .add("hasQuorum", !state.lacksQuorum(partition));
  }

  private List<Integer> absent(int partition) {
    return state.absent(
        Stream.of(keyspace().copies(), keyspace().next())
            .flatMap(table -> table.get(partition).stream())
            .toList());
  }

  private static String servers(List<Integer> ids) {
    return Amounts.numbered("server", ids.stream().sorted().toList());
  }

  private Keyspace keyspace() {
    return state.keyspace();
  }
}
