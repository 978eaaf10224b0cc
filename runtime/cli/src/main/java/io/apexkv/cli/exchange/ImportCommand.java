package io.apexkv.cli.exchange;

import io.apexkv.cli.command.ApexCommand;
import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.cli.text.Screen;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.sim.cli.shell.FileName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex import}: writes keys from JSON lines or from Redis into a running cluster. */
@Command(
    name = "import",
    description = {
      "Writes keys from JSON lines or from Redis into a running cluster.",
      "A line is like {\"key\":\"a\",\"value\":\"b\"}, or one that 'apex export' wrote. From Redis"
          + " it takes the strings with their expiry.",
      "It overwrites keys that exist, and deletes none. It names all that it leaves out, and goes"
          + " on. If it stops, run it again."
    },
    sortOptions = false,
    exitCodeList = {
      "0:Everything is imported.",
      "1:The import stopped before the end.",
      "2:The import ran to the end, but left out what it has named.",
      "3:No node answers, or Redis does not.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex import keys.jsonl",
      "  ./apex import redis://127.0.0.1:6379/0",
      "  ./apex import redis://reader@10.0.0.9/2 --password-file secret.txt"
    })
public final class ImportCommand extends ApexCommand {

  private static final int SOME_LEFT_OUT = 2;

  @Parameters(
      arity = "0..1",
      paramLabel = "SOURCE",
      description =
          "A file, or redis://[USER:PASSWORD@]HOST[:PORT][/DB]; rediss:// uses TLS. Default: -,"
              + " which is standard input.")
  private @Nullable String from;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = KeyspaceSettings.DEFAULT_NAME,
      description =
          "The keyspace for keys from Redis, and for lines that name none. Default:"
              + " ${DEFAULT-VALUE}.")
  private String keyspace;

  @Option(
      names = "--ignore-fields",
      split = ",",
      paramLabel = "NAME",
      description = "Unknown fields to drop. Default: a line with an unknown field is left out.")
  private List<String> ignored = List.of();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "A file with the password for Redis. Default: the variable REDISCLI_AUTH.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--json",
      description = "Writes a JSON object for each thing that is left out, and one as summary.")
  private boolean json;

  @Mixin private ClusterOptions cluster;

  @Mixin private DirOption dir;

  @Override
  public Integer call() throws IOException {
    long beganNanos = System.nanoTime();
    Screen screen = Screen.of(spec);
    try (ImportSource source = open(screen);
        ClusterAccess access = cluster.connect(dir);
        ProgressLine line = new ProgressLine(screen)) {
      ImportReport report = new ImportReport(screen, line, json);
      ImportRun run =
          new ImportRun(source, access, cluster.timeout(), report, new KeyProgress(line));
      if (!run.has(keyspace)) {
        access.histories().refuse(keyspace, "Keys from a file or from Redis need another kind.");
        throw new UserMistake(
            "there is no keyspace '" + keyspace + "'.", "Make it with 'apex keyspace create'.");
      }
      boolean isFinished = false;
      try {
        run.run();
        isFinished = true;
      } finally {
        report.sumUp(run.imported(), isFinished, System.nanoTime() - beganNanos);
      }
      return report.isClean() ? ExitCodes.OK : SOME_LEFT_OUT;
    }
  }

  private ImportSource open(Screen screen) throws IOException {
    if (from != null && from.contains("://")) {
      RedisUrl url = RedisUrl.parse(from, passwordFile, System.getenv("REDISCLI_AUTH"));
      return RedisSource.open(url, keyspace, cluster.timeout());
    }
    if (from == null && screen.canAsk()) {
      throw new UserMistake(
          "'apex import' needs a source.", "Give a file or a redis:// address, or pipe lines in.");
    }
    SavedText text =
        from == null || from.equals("-")
            ? SavedText.of(System.in, "standard input", 0)
            : SavedText.of(FileName.of(from));
    return new JsonSource(text, keyspace, Set.copyOf(ignored));
  }
}
