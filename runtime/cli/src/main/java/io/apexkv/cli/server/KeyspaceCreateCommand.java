package io.apexkv.cli.server;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex keyspace create}. */
@Command(
    name = "create",
    description = {
      "Creates a quorum or history keyspace, and waits until it serves.",
      "Only a quorum keyspace has settings. R + W must be more than N, and they can't"
          + " be changed later. The command is idempotent."
    },
    sortOptions = false,
    exitCodeList = {
      "0:All reachable servers serve the keyspace.",
      "1:The change timed out, or too few servers run for the keyspace's quorums.",
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {
      "  ./apex keyspace create carts --kind quorum",
      "  ./apex keyspace create seen --kind quorum --copies 3 --read 3 --write 1",
      "  ./apex keyspace create config --kind history"
    })
final class KeyspaceCreateCommand extends MapCommand {

  private static final int WAIT_SECONDS = 30;

  @Parameters(paramLabel = "NAME", description = "1 to 32 ASCII letters, digits, '-' and '_'.")
  private String name = "";

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      required = true,
      description =
          "quorum: needs no leader, but is not linearizable. history: keeps old revisions.")
  private String kind = "";

  @Option(
      names = "--copies",
      paramLabel = "N",
      defaultValue = "3",
      description = "Replication factor: servers that store each key. Default: ${DEFAULT-VALUE}.")
  private int copies;

  @Option(
      names = "--read",
      paramLabel = "R",
      description = "Read quorum: replicas that must answer a read. Default: a majority.")
  private @Nullable Integer read;

  @Option(
      names = "--write",
      paramLabel = "W",
      description = "Write quorum: replicas that must store a write. Default: a majority.")
  private @Nullable Integer write;

  @Option(
      names = "--sloppy",
      description =
          "Enables sloppy quorums with hinted handoff, so both sides of a network partition"
              + " accept writes. Reads can then miss writes.")
  private boolean isSloppy;

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      converter = Millis.class,
      description = "Minimum tombstone retention, such as 30s or 2h. Default: 1m.")
  private long graceMillis = KeyspaceSettings.DEFAULT_GRACE_MILLIS;

  @Override
  void checkOptions() {
    if (kind.equals("linearizable")) {
      throw new UserMistake(
          "a cluster has one linearizable keyspace without history, 'default'.",
          "Use prefixes to keep its keys apart, or give --kind history.");
    }
    if (kind.equals(HistoryAdmin.KIND)) {
      refuseQuorumOptions();
    } else if (!kind.equals("quorum")) {
      throw new UserMistake(
          "there is no kind '" + kind + "'.", "Give --kind quorum or --kind history.");
    }
    String problem = settings().problem();
    if (!problem.isEmpty()) {
      throw new UserMistake(problem + ".", "Nothing was changed.");
    }
  }

  private void refuseQuorumOptions() {
    for (String option : List.of("--copies", "--read", "--write", "--sloppy", "--grace")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new UserMistake(
            option + " is only for a quorum keyspace.",
            "Leave it out. A keyspace with history has the replicas of group 1.");
      }
    }
  }

  private KeyspaceSettings settings() {
    int majority = copies / 2 + 1;
    return new KeyspaceSettings(
        name,
        copies,
        Objects.requireNonNullElse(read, majority),
        Objects.requireNonNullElse(write, majority),
        isSloppy,
        graceMillis);
  }

  @Override
  void run(Census before) {
    if (kind.equals(HistoryAdmin.KIND)) {
      createWithHistory(before);
    } else {
      createQuorum(before);
    }
  }

  private void createWithHistory(Census census) {
    boolean isNew = new HistoryAdmin(census).create(name);
    say(
        new Facts().add("name", name).add("kind", kind).add("created", isNew),
        List.of(
            "Keyspace %s %s. It keeps every revision until you compact it."
                .formatted(name, isNew ? "is ready" : "exists already"),
            "To use it: " + pasted("cli --keyspace " + name)));
  }

  private void createQuorum(Census before) {
    KeyspaceSettings settings = settings();
    boolean isNew = before.map().keyspaces().named(name) == null;
    HistoryCatalog histories = isNew ? before.histories() : HistoryCatalog.NONE;
    histories.refuse(name, "Choose another name.");
    if (!histories.isKnown()) { // the new keyspace would hide a history keyspace of its name
      throw new UserMistake(
          ExitCodes.FAILED,
          "can't check that the name is free. " + histories.unavailableMessage(),
          "Nothing was changed. Check the cluster with 'apex status'.");
    }
    Census changed =
        change(
            before,
            new MapChange.CreateKeyspace(settings),
            map -> map.keyspaces().named(name) != null);
    Census census = await(changed, now -> awaited(now).isEmpty(), this::progress, WAIT_SECONDS);
    boolean hasQuorums = census.keyspace(name).partitionsWithoutQuorum() == 0;
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "Keyspace %s %s: %s, R = %d, W = %d%s."
            .formatted(
                name,
                !isNew ? "exists already" : hasQuorums ? "is ready" : "is created",
                KeyspaceState.copies(copies),
                settings.read(),
                settings.write(),
                isSloppy ? ", sloppy" : ""));
    sentences.addAll(new KeyspaceExplanation(census.keyspace(name)).problems());
    sentences.add("With skewed clocks, the first of two successive writes may win.");
    sentences.add("To use it: " + pasted("cli --keyspace " + name));
    say(census.keyspace(name).facts(), sentences);
    if (!hasQuorums) {
      fail();
    }
  }

  /** The servers that answer, but do not serve the keyspace yet. */
  private List<Integer> awaited(Census census) {
    KeyspaceState state = census.keyspace(name);
    return census.voices().stream()
        .map(voice -> voice.description().node())
        .filter(server -> census.map().server(server) != null && !state.isServedBy(server))
        .sorted()
        .toList();
  }

  private String progress(Census census) {
    return "waiting for " + Amounts.numbered("server", awaited(census));
  }
}
