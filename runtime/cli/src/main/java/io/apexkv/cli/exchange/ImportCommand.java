package io.apexkv.cli.exchange;

import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.tls.PlainTextOption;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.PathConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.etcd.copy.EtcdAddress;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex import}: writes keys from JSON lines, Redis or etcd into a running cluster. */
@Command(
    name = "import",
    description = {
      "Writes keys from JSON lines, Redis or etcd into a running cluster.",
      "A line is like {\"key\":\"a\",\"value\":\"b\"}, or one that 'apex export' wrote. From Redis"
          + " it takes the strings with their expiry.",
      "It overwrites existing keys, and deletes none. It reports skipped records, and"
          + " continues. After an interruption, run it again.",
      "From etcd, or a file of 'etcdctl snapshot save', it copies one revision into a new history"
          + " keyspace, atomically, with etcd's users. Keys keep their revisions and leases."
    },
    sortOptions = false,
    exitCodeList = {
      "0:Everything is imported.",
      "1:The import stopped before the end.",
      "2:The import finished, but skipped the reported data.",
      "3:The cluster, Redis or etcd is unreachable.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex import keys.jsonl",
      "  ./apex import redis://127.0.0.1:6379/0",
      "  ./apex import rediss://reader@10.0.0.9/2 --password-file secret.txt",
      "  ./apex import etcd://127.0.0.1:2379 --keyspace etcd"
    })
public final class ImportCommand extends ApexCommand {

  private static final int SOME_SKIPPED = 2;

  @Parameters(
      arity = "0..1",
      paramLabel = "SOURCE",
      description =
          "A file, redis://[USER:PASSWORD@]HOST[:PORT][/DB], or etcd://HOST[:PORT]. rediss://,"
              + " etcds:// and the options --etcd-... use TLS. Default: -, which is standard"
              + " input.")
  private @Nullable String from;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = KeyspaceSettings.DEFAULT_NAME,
      description =
          "The keyspace for keys from Redis or etcd, and for lines that name none. Default:"
              + " ${DEFAULT-VALUE}; from etcd: etcd.")
  private String keyspace;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "The file's format: apexkv (text), etcd (etcdctl get -w json) or consul (consul kv"
              + " export). Default: auto, which decodes a whole response of etcd, and stops at"
              + " other encoded dumps.")
  private ImportFormat format = ImportFormat.AUTO;

  @Option(
      names = "--ignore-fields",
      split = ",",
      paramLabel = "NAME",
      description = "Unknown fields to drop. Default: a line with an unknown field is skipped.")
  private List<String> ignored = List.of();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "A file with the password for Redis. Default: the variable REDISCLI_AUTH.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--allow-stale",
      description = "Reads a Redis replica even if it is cut off from its master.")
  private boolean allowsStale;

  @Option(
      names = "--allow-missing-users",
      description = "Exits with 0 even if etcd's users or passwords can't be copied.")
  private boolean allowsMissingUsers;

  @Option(
      names = "--json",
      description = "Writes a JSON object for each skipped record, and a summary object.")
  private boolean json;

  @Mixin private RedisTlsOptions redisTls;
  @Mixin private EtcdSourceOptions etcd;

  @Mixin private ClusterOptions cluster;

  @Mixin private DirOption dir;

  @Override
  public Integer call() throws IOException {
    if (from != null && from.contains("://") && format != ImportFormat.AUTO) {
      throw new UserMistake("--format is only for a file.", "Leave it out.");
    }
    redisTls.validate(from);
    if (from != null && EtcdSourceOptions.isEtcd(from)) {
      EtcdAddress address = etcd.address(from, cluster.timeout());
      return copyEtcd((to, progress) -> EtcdCopier.load(address, to, progress));
    }
    if (etcd.areGiven()) {
      throw new UserMistake(
          "the options --etcd-... are for an import from etcd.",
          "Give a source like etcd://127.0.0.1:2379.");
    }
    if (from != null && !from.contains("://") && !from.equals("-")) {
      Path file = PathConverter.of(from);
      if (EtcdCopier.isSnapshot(file)) {
        return copyEtcd((to, progress) -> EtcdCopier.loadSnapshot(file, to, progress));
      }
    }
    long beganNanos = System.nanoTime();
    Screen screen = Screen.of(spec);
    try (ImportSource source = open(screen);
        ClusterConnection access = cluster.connect(dir);
        ProgressLine line = new ProgressLine(screen)) {
      ImportReport report = new ImportReport(screen, line, json);
      Importer run = new Importer(source, access, cluster.timeout(), report, new KeyProgress(line));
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
        report.summarize(run.imported(), isFinished, System.nanoTime() - beganNanos);
      }
      return report.isClean() ? ExitCodes.OK : SOME_SKIPPED;
    }
  }

  private int copyEtcd(EtcdCopyRunner.Loader source) throws IOException {
    if (passwordFile != null || !ignored.isEmpty()) {
      throw new UserMistake(
          "--password-file and --ignore-fields are not for etcd.",
          "Leave them out. To log in, give --etcd-cert and --etcd-key.");
    }
    boolean isNamed = spec.commandLine().getParseResult().hasMatchedOption("--keyspace");
    try (ClusterConnection access = cluster.connect(dir)) {
      return new EtcdCopyRunner(
              Screen.of(spec),
              json,
              isNamed ? keyspace : EtcdCopyRunner.DEFAULT_KEYSPACE,
              allowsMissingUsers)
          .load(source, access);
    }
  }

  private ImportSource open(Screen screen) throws IOException {
    if (from != null && from.contains("://")) {
      RedisUrl url = RedisUrl.parse(from, passwordFile, System.getenv("REDISCLI_AUTH"));
      boolean allowsPlainText = PlainTextOption.isSet(spec, System.getenv());
      return RedisSource.open(
          url, redisTls, allowsPlainText, keyspace, cluster.timeout(), allowsStale);
    }
    if (from == null && screen.canAsk()) {
      throw new UserMistake(
          "'apex import' needs a source.", "Give a file or a redis:// address, or pipe lines in.");
    }
    JsonInput text =
        from == null || from.equals("-")
            ? JsonInput.of(System.in, "standard input", 0)
            : JsonInput.of(PathConverter.of(from));
    return new JsonSource(text, keyspace, Set.copyOf(ignored), format);
  }
}
