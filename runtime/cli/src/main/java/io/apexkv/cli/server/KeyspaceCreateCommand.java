package io.apexkv.cli.server;

import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.status.KeyspaceState;
import io.apexkv.cli.text.Amounts;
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
      "Creates a quorum keyspace, and waits until all servers that answer serve it.",
      "R + W must be more than N. The settings can't be changed later. To repeat the command with"
          + " the same settings does no harm."
    },
    sortOptions = false,
    exitCodeList = {
      "0:All servers that answer serve the keyspace.",
      MapCommand.NOT_CHANGED_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {
      "  ./apex keyspace create carts --kind quorum --sloppy",
      "  ./apex keyspace create seen --kind quorum --copies 3 --read 3 --write 1"
    })
final class KeyspaceCreateCommand extends MapCommand {

  private static final int WAIT_SECONDS = 30;

  @Parameters(paramLabel = "NAME", description = "1 to 32 ASCII letters, digits, '-' and '_'.")
  private String name = "";

  @Option(
      names = "--kind",
      paramLabel = "quorum",
      required = true,
      description = "Says that you want a keyspace that is not linearizable.")
  private String kind = "";

  @Option(
      names = "--copies",
      paramLabel = "N",
      defaultValue = "3",
      description = "Servers that hold each key. Default: ${DEFAULT-VALUE}.")
  private int copies;

  @Option(
      names = "--read",
      paramLabel = "R",
      description = "Copies that must answer a read. Default: a majority.")
  private @Nullable Integer read;

  @Option(
      names = "--write",
      paramLabel = "W",
      description = "Copies that must store a write. Default: a majority.")
  private @Nullable Integer write;

  @Option(
      names = "--sloppy",
      description =
          "Other servers stand in for copies that are away, so both sides of a cut take writes."
              + " Reads can then miss writes.")
  private boolean isSloppy;

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      converter = Millis.class,
      description = "How long a tombstone stays at least, such as 30s or 2h. Default: 1m.")
  private long graceMillis = KeyspaceSettings.DEFAULT_GRACE_MILLIS;

  @Override
  void checkOptions() {
    if (kind.equals("linearizable")) {
      throw new UserMistake(
          "a cluster has one linearizable keyspace, 'default', and can't have another.",
          "Use prefixes to keep its keys apart, or give --kind quorum.");
    }
    if (!kind.equals("quorum")) {
      throw new UserMistake("there is no kind '" + kind + "'.", "Give --kind quorum.");
    }
    String problem = settings().problem();
    if (!problem.isEmpty()) {
      throw new UserMistake(problem + ".", "Nothing was changed.");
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
    KeyspaceSettings settings = settings();
    boolean isNew = before.map().keyspaces().named(name) == null;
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
    sentences.addAll(new KeyspaceStory(census.keyspace(name)).troubles());
    sentences.add("With skewed clocks, the first of two successive writes may win.");
    sentences.add("To use it: " + pasted("cli --keyspace " + name));
    say(census.keyspace(name).facts(), sentences);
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
