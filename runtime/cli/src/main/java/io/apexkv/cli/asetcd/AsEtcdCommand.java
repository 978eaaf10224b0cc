package io.apexkv.cli.asetcd;

import io.apexkv.cli.node.EndpointLauncher;
import io.apexkv.cli.node.NodeCommand;
import io.apexkv.cli.server.ForcedRefound;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Paragraph;
import io.apexkv.etcd.NodeEndpoint;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Stack;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code apex as-etcd}, which a release also has as {@code bin/etcd}. */
@Command(
    name = "as-etcd",
    versionProvider = EtcdVersion.class,
    preprocessor = AsEtcdCommand.GoFlags.class,
    description = {
      "Runs one server with etcd's flags, in place of etcd.",
      "It also reads ETCD_* variables and --config-file. Tuning flags are ignored with a warning,"
          + " and unsupported security flags are refused; see docs/reference/as-etcd.md. It has the"
          + " exit codes of 'apex node' too."
    },
    exitCodeList = {
      "0:Stopped cleanly.",
      ExitCodes.REMOVED + ":The member was removed.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex as-etcd --data-dir data", "  ./apex as-etcd --config-file etcd.yaml"})
public final class AsEtcdCommand extends ApexCommand {
  /** Leaves etcd's flags to {@link EtcdFlags}. */
  static final class GoFlags implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> arguments, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
      if (arguments.stream().noneMatch(command.optionsMap()::containsKey)) {
        arguments.push(command.parser().endOfOptionsDelimiter());
      }
      return false;
    }
  }

  @Parameters(
      paramLabel = "FLAG",
      description = "etcd's flags, such as --name and --initial-cluster.")
  private List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeCommand.shortenDnsCache();
    EtcdConfig config = new EtcdConfig(new EtcdFlags(arguments, System.getenv()));
    NodeCommand.requireValidOptions(config.nodeArguments());
    NodeEndpoint.Settings endpoint = config.endpoint();
    ServerTls peerTls = config.peerTls();
    if (!config.flags().ignored().isEmpty()) {
      Paragraph.warn(
          spec.commandLine().getErr(),
          "ApexKV ignores " + String.join(", ", config.flags().ignored()) + ".");
    }
    List<String> node = new ArrayList<>(config.nodeArguments());
    MemberDataDirectory directory = new MemberDataDirectory(config);
    node.addAll(directory.prepare());

    boolean isFirstStart = node.contains("--bootstrap=true");
    boolean isForced = config.flags().isSet("force-new-cluster") && !isFirstStart;
    boolean mayLackUsers = isForced && !peerTls.authenticatesPeers();
    AtomicReference<Runnable> endRestore = new AtomicReference<>(() -> {});
    NodeEndpoint.Recovery recovery =
        (address, keyspace) -> {
          if (isForced) {
            ForcedRefound.run(address);
          }
          if (mayLackUsers) {
            new LostAuthRecovery(new LocalNode(address), keyspace).run();
          }
          if (directory.isRestoring()) {
            SnapshotRestore restore = new SnapshotRestore(config.directory(), address, keyspace);
            endRestore.set(restore::finish);
            restore.run();
          }
          new RootReset(config.directory(), new LocalNode(address), keyspace).run();
        };
    return NodeCommand.runAsEtcd(
        node,
        new NodeCommand.EtcdMember(
            peerTls,
            new EndpointLauncher(endpoint)
                .beforeConnecting(recovery)
                .refuseAnonymous(directory.isRestoringAuth())
                .trustMembers(mayLackUsers)
                .beforeServing(
                    () -> {
                      directory.finishStart();
                      Objects.requireNonNull(endRestore.get()).run();
                    }),
            config.givenAddress(),
            config.seeds(),
            config.otherPeerListeners(),
            directory.admission(),
            directory.snapshot()));
  }
}
