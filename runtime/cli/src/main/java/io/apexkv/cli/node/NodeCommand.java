package io.apexkv.cli.node;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.bootstrap.Bootstrap;
import io.apexkv.admin.bootstrap.MemberConfig;
import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.admin.bootstrap.SettingNames;
import io.apexkv.cli.config.DowntimeOption;
import io.apexkv.cli.config.MachineMemory;
import io.apexkv.cli.config.NodeConfig;
import io.apexkv.cli.config.NodeOptions;
import io.apexkv.cli.config.RecordOptions;
import io.apexkv.cli.log.Logs;
import io.apexkv.cli.process.AotCache;
import io.apexkv.cli.process.BackgroundTraining;
import io.apexkv.cli.process.HeapTrimmer;
import io.apexkv.cli.process.LastHalt;
import io.apexkv.cli.process.PidFile;
import io.apexkv.cli.tls.NodeTlsOptions;
import io.apexkv.client.core.Address;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ClusterIdConverter;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.OutputFileCheck;
import io.apexkv.console.command.UserMistake;
import io.apexkv.http.HttpFront;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.loop.Ending;
import io.apexkv.server.net.ClusterKeys;
import io.apexkv.server.node.ExposureCheck;
import io.apexkv.server.node.MutantInFront;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.tls.ServerTls;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code apex node}: runs one server in this process. */
@Command(
    name = "node",
    description = {
      "Runs one server in the foreground. It logs to standard output, one JSON object"
          + " per line.",
      "",
      "A founder needs --id, --port and --peers. A server that joined needs only --data-dir.",
      "",
      "Each option can also be an environment variable, like APEX_NODE_LOG_LEVEL, or a"
          + " line of the --config file, like 'log-level: debug'. Options override variables,"
          + " and variables override the file.",
      "",
      "SIGTERM shuts the node down gracefully: it drains pending requests for at most 5"
          + " s, and exits with 0."
    },
    sortOptions = false,
    exitCodeList = {
      "0:Stopped cleanly.",
      "1:The node did not stop within 10 s of SIGTERM.",
      NodeCommand.WRONG_IDENTITY
          + ":The data directory belongs to another cluster, node or set of servers, or has another"
          + " format.",
      NodeCommand.NOT_FORMATTED
          + ":The superblock is lost. Or Java ran out of heap: then the last output says"
          + " OutOfMemoryError, and you only need to restart the node.",
      NodeCommand.DAMAGE + ":Data on disk is corrupt. The message says where.",
      NodeCommand.DISK_FAILURE + ":The disk failed, or is too small for a new node.",
      NodeCommand.OUT_OF_MEMORY + ":Write-ahead log recovery ran out of memory. Raise --memory.",
      ExitCodes.REMOVED
          + ":The server has left the cluster, or was replaced. Do not start it again.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT,
      NodeCommand.NO_PORT
          + ":A port is in use, or the machine does not have the address. Try again later."
    },
    footerHeading = "%nExample, the first of three:%n",
    footer = {
      "  ./apex format --cluster 5eed --id 1 data1",
      "  ./apex node --id 1 --port 7001 --data-dir data1 \\",
      "      --peers 127.0.0.1:7002:2,127.0.0.1:7003:3",
      "  ./apex node --config apexkv.yaml --id 1 --print-config"
    })
public final class NodeCommand extends ApexCommand {

  private static final Logger LOG = LoggerFactory.getLogger("io.apexkv.cli.NodeCommand");

  static final int WRONG_IDENTITY = 2;
  static final int NOT_FORMATTED = ExitCodes.NOT_FORMATTED;
  static final int DAMAGE = ExitCodes.DAMAGE;
  static final int DISK_FAILURE = 5;
  static final int OUT_OF_MEMORY = ExitCodes.OUT_OF_MEMORY;

  /** EX_TEMPFAIL of sysexits.h: a supervisor should start the node again. */
  static final int NO_PORT = 75;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "A YAML file with options for all nodes. Below 'nodes' it may have an entry for each id.")
  @SuppressWarnings("UnusedVariable") // NodeConfig reads it, since it may be a variable too
  private @Nullable Path configFile;

  @Option(
      names = "--print-config",
      description = "Prints each option's value and source, and exits.")
  private boolean printConfig;

  @Option(
      names = "--id",
      paramLabel = "N",
      description = "This node's id. Default: the id assigned when it joined.")
  private int node;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Port to listen on, for clients and other servers. Default: the port that the"
              + " node joined with.")
  private int port;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "HOST:PORT:ID",
      converter = MemberConverter.class,
      description =
          "The other initial members (founders), separated by commas. Keep the same ids,"
              + " even after some have left. List this node too to set its advertised address."
              + " For a server that joined: new addresses of itself and of older servers.")
  private List<Member> peers = new ArrayList<>();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "This node's data directory, created by 'apex format' or by --bootstrap.")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      converter = ClusterIdConverter.class,
      description =
          "Start only if the data directory belongs to this cluster. Then --bootstrap formats"
              + " nothing.")
  private @Nullable ClusterId cluster;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      defaultValue = "127.0.0.1",
      description =
          "Address to listen on. Beyond loopback, it needs TLS or --allow-plain-text. Default:"
              + " 127.0.0.1, or the host of the address it joined with.")
  private String bind;

  @Option(
      names = "--log-file",
      paramLabel = "FILE",
      description = "Logs to this file instead of standard output. See --log-file-size.")
  private @Nullable Path logFile;

  @Option(
      names = "--pid-file",
      paramLabel = "FILE",
      description = "Writes the process id and start time to this file.")
  private @Nullable Path pidFile;

  @Mixin private BootstrapOptions bootstrap;
  @Mixin private InitialUsersOption initialUsers;
  @Mixin private ClusterMapOptions mapOptions;
  @Mixin private ClusterKeyOption key;
  @Mixin private NodeTlsOptions tlsOptions;
  @Mixin private NodeOptions options;
  @Mixin private DowntimeOption skipDowntime;
  @Mixin private RecordOptions recording;
  @Mixin private AuditOption audit;
  @Mixin private NodeEtcdOptions etcd;

  /**
   * What {@code as-etcd} sets in place of options.
   *
   * @param address the advertised peer address; empty if none was given
   * @param seeds the addresses of the initial cluster
   * @param otherListeners the peer sockets besides --bind and --port
   * @param admission null unless an empty directory must join
   * @param snapshot see {@link NodeLauncher.FirstStart}
   */
  public record EtcdMember(
      ServerTls peerTls,
      EndpointLauncher endpoint,
      String address,
      List<String> seeds,
      List<InetSocketAddress> otherListeners,
      NodeLauncher.@Nullable Admission admission,
      String snapshot) {}

  private static final SettingNames ETCD_NAMES =
      new SettingNames(
          Map.of(
              "--port",
              "--listen-peer-urls",
              "--bind",
              "--listen-peer-urls",
              "--peers",
              "--initial-cluster",
              "--groups",
              "APEX_NODE_GROUPS",
              "--memory",
              "APEX_NODE_MEMORY"));

  private @Nullable EtcdMember asEtcd;

  /** Refuses invalid options of a node, also in variables. It writes nothing. */
  public static void requireValidOptions(List<String> arguments) {
    NodeCommand command = new NodeCommand();
    CommandLine line = new CommandLine(command);
    line.setErr(new PrintWriter(Writer.nullWriter())); // the start itself warns
    line.parseArgs(arguments.toArray(String[]::new));
    NodeConfig config = NodeConfig.complete(line, System.getenv());
    try {
      command.options.requireValid();
    } catch (UserMistake mistake) {
      throw config.withSources(mistake);
    }
  }

  /** Runs a node with these arguments, as a member of a cluster that etcd's flags describe. */
  public static int runAsEtcd(List<String> arguments, EtcdMember member)
      throws IOException, InterruptedException {
    NodeCommand command = new NodeCommand();
    command.asEtcd = member;
    new CommandLine(command).parseArgs(arguments.toArray(String[]::new));
    return command.call();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeConfig config = NodeConfig.complete(spec.commandLine(), System.getenv());
    try {
      mapOptions.requireValid();
      etcd.requireValid();
      return printConfig ? print(config) : run(config);
    } catch (StartRefused refused) {
      int code = refused.isTemporary() ? NO_PORT : ExitCodes.WRONG_USE;
      throw config.withSources(
          new UserMistake(code, inOwnSettings(refused.problem()), inOwnSettings(refused.remedy())));
    } catch (UserMistake mistake) {
      throw config.withSources(mistake);
    }
  }

  private String inOwnSettings(String message) {
    return asEtcd == null ? message : withEtcdAdvice(ETCD_NAMES.rewrite(message));
  }

  /** Replaces the advice for a lost data directory, up to the end of its sentence. */
  static String withEtcdAdvice(String message) {
    return message.replaceAll(
        "run 'apex server replace[^']*'[^.]*",
        "stop this member, run 'etcdctl member remove' and 'etcdctl member add', and start it"
            + " with an empty directory and --initial-cluster-state existing");
  }

  private int print(NodeConfig config) {
    options.requireValid();
    config.table().forEach(spec.commandLine().getOut()::println);
    MachineMemory.detect()
        .warning(options.memoryBytes())
        .ifPresent(warning -> spec.commandLine().getErr().println("warning: " + warning));
    return ExitCodes.OK;
  }

  private int run(NodeConfig config) throws StartRefused, IOException, InterruptedException {
    shortenDnsCache();
    ClusterKeys keys = key.keys();
    ServerTls ofOptions = tlsOptions.open(keys);
    if (asEtcd != null && ofOptions.isOn()) {
      throw new UserMistake(
          "as-etcd takes neither --tls-cert nor --peer-tls.",
          "Use etcd's flags, such as --peer-cert-file.");
    }
    ServerTls tls = options.requireMet(asEtcd == null ? ofOptions : asEtcd.peerTls);
    initialUsers.requireValid(tls);
    NodeDialer dialer = NodeDialer.of(tls);
    NodeConnector.configure(_ -> dialer);
    Translation entry = new Translation(config, keys, tls);
    NodeLauncher.Admission admission = asEtcd == null ? null : asEtcd.admission;
    boolean isFirstStart =
        bootstrap.isOn()
            && (cluster == null || admission != null)
            && Bootstrap.isNeeded(directory());
    if (isFirstStart) {
      String snapshot = asEtcd == null ? "" : asEtcd.snapshot;
      var first =
          new NodeLauncher.FirstStart(
              bootstrap.groups(), mapOptions.zone(), false, admission, snapshot);
      NodeSettings founder = entry.settings(node, founders(config));
      startLogs();
      if (asEtcd != null) {
        asEtcd.endpoint.listen();
      }
      try (Closeable _ = new HttpStart(options.http(), founder).openForBootstrap()) {
        NodeLauncher.bootstrap(
            entry, first, reason -> Bootstrap.logWait(node, inOwnSettings(reason)));
      }
    }
    NodeLauncher launcher = NodeLauncher.prepare(directory(), entry);
    NodeSettings settings = audit.applyTo(launcher.settings(), options.logFileBytes());

    HttpStart http = new HttpStart(options.http(), settings);
    boolean awaitsUsers = initialUsers.prepare(directory());
    writePid();
    Optional<MutantInFront> mutant = MutantInFront.find();
    Optional<EndpointLauncher> endpoint =
        Optional.ofNullable(asEtcd == null ? etcd.launcher(settings, tlsOptions) : asEtcd.endpoint);
    int endpointFiles = endpoint.isEmpty() ? 0 : Math.clamp(Node.mostFiles() / 4, 0, 65_536);
    Node running = Node.open(settings, http.files() + endpointFiles);
    startLogs();
    MDC.put("node", Integer.toString(settings.node())); // also in the lines before the node runs
    warnOfClassesInFront(mutant);
    tlsOptions.watch(ofOptions);
    MachineMemory.detect().warning(settings.memoryBytes()).ifPresent(LOG::warn);
    if (skipDowntime.isOn()) {
      running.skipDowntime();
      LOG.warn(
          "--skip-downtime: keys keep the time to live that they had when the cluster stopped");
    }
    NodeDialer pinned = dialer.through(launcher.routes(running));
    NodeConnector.configure(_ -> pinned);
    Optional<HttpFront> front = http.open(running, launcher.routes(running));
    endpoint.ifPresent(each -> each.start(launcher, running, etcd.keyspace()));
    Shutdown shutdown =
        Shutdown.install(
            () -> {
              endpoint.ifPresent(EndpointLauncher::stop);
              running.stop();
            },
            settings.drainMillis());
    // Else the first collection copies all that the start has made, and stops heartbeats for long.
    System.gc();
    HeapTrimmer.start();

    BackgroundTraining.startIfNeeded(AotCache.ofThisNode(), settings.memoryBytes(), directory());
    mapOptions.applyInBackground(settings);
    if (awaitsUsers) {
      initialUsers.applyInBackground(settings);
    }
    SystemdNotifier.notifyWhenReady(
        settings, () -> endpoint.map(EndpointLauncher::isServing).orElse(true));
    Ending ending = launcher.run(running);
    endpoint.ifPresent(EndpointLauncher::stop);
    front.ifPresent(HttpFront::close);
    audit.close();
    UserMistake failure = endpoint.flatMap(EndpointLauncher::failure).orElse(null);
    if (failure != null && ending instanceof Ending.Stopped) {
      shutdown.ended(failure.exitCode());
      throw failure;
    }
    int code = exitCode(ending);
    explain(ending, code);
    shutdown.ended(code);
    return code;
  }

  /** Java would remember a name for 30 s. A container that restarts has a new address at once. */
  public static void shortenDnsCache() {
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
  }

  private void writePid() {
    if (pidFile == null) {
      return;
    }
    try {
      new PidFile(pidFile).writeThisProcess();
    } catch (IOException refused) {
      throw OutputFileCheck.unwritable("--pid-file", pidFile, refused);
    }
  }

  private void startLogs() {
    try {
      Logs.start(options.logLevel(), logFile, options.logFileBytes());
    } catch (IOException refused) {
      throw OutputFileCheck.unwritable("--log-file", logFile, refused);
    }
  }

  /** Warns that this node does not run ApexKV's own classes alone. */
  private static void warnOfClassesInFront(Optional<MutantInFront> mutant) {
    String places = System.getProperty(MutantInFront.CLASSES_FIRST, "");
    if (!places.isEmpty()) {
      LOG.warn("other classes come before ApexKV's own: {}", places);
    }
    mutant.ifPresent(planted -> LOG.warn("this node has a deliberate bug: {}", planted.title()));
  }

  private void explain(Ending ending, int code) {
    String why =
        switch (ending) {
          case Ending.Stopped stopped -> "";
          case Ending.Halted halted ->
              asEtcd == null ? halted.message() : withEtcdAdvice(halted.message());
          case Ending.Broken broken ->
              "a bug in ApexKV; the log has the stack trace: " + broken.cause();
        };
    if (!why.isEmpty()) {
      spec.commandLine().getErr().println(LastHalt.line(node, code, why));
    }
  }

  static int exitCode(Ending ending) {
    return switch (ending) {
      case Ending.Stopped stopped -> ExitCodes.OK;
      case Ending.Broken broken -> ExitCodes.BUG;
      case Ending.Halted halted -> exitCode(halted.reason());
    };
  }

  private static int exitCode(HaltReason reason) {
    return switch (reason) {
      case WRONG_IDENTITY -> WRONG_IDENTITY;
      case NOT_FORMATTED -> NOT_FORMATTED;
      case DAMAGE -> DAMAGE;
      case DISK_FAILURE -> DISK_FAILURE;
      case OUT_OF_MEMORY -> OUT_OF_MEMORY;
      case REMOVED -> ExitCodes.REMOVED;
    };
  }

  /** Translates the options for the launcher. */
  private final class Translation implements NodeLauncher.EntryPoint {
    private final NodeConfig config;
    private final ClusterKeys keys;
    private final ServerTls tls;

    /** Computed before a joined directory changes the id. */
    private final List<String> bootstrapPeers;

    Translation(NodeConfig config, ClusterKeys keys, ServerTls tls) {
      this.config = config;
      this.keys = keys;
      this.tls = tls;
      bootstrapPeers = bootstrapPeers(config);
    }

    @Override
    public MemberConfig members(@Nullable Member joined) {
      MemberConfig members =
          joined == null ? MemberConfig.ofIds(node, founders(config)) : adopt(joined, config);
      return asEtcd == null ? members : members.withAddresses(asEtcd.address, asEtcd.seeds);
    }

    @Override
    public NodeSettings settings(int id, List<Member> members) throws StartRefused {
      if (port < 1 || port > 65_535) {
        throw new UserMistake("--port is " + port + ", expected 1 to 65535.", "Choose a free one.");
      }
      NodeSettings settings =
          NodeSettings.of(id, bind, port, members, directory())
              .withCluster(cluster)
              .withBootstrapPeers(bootstrapPeers)
              .withTls(tls)
              .withPlainText(tlsOptions.allowsPlainText())
              .withOtherListeners(asEtcd == null ? List.of() : asEtcd.otherListeners);
      if (asEtcd == null) { // etcd's flags have asked for the peer URL
        ExposureCheck.requireConsent(
            settings,
            "Give --cluster-key, --tls-cert, --tls-key and --tls-client-ca, and no --client-tls"
                + " prefer. Or accept the risk with --allow-plain-text; the variable"
                + " APEX_ALLOW_PLAIN_TEXT=true does the same, and survives a rollback.");
      }
      return mapOptions.applyTo(recording.applyTo(options.applyTo(settings.withKeys(keys))));
    }
  }

  /** See {@link NodeSettings#bootstrapPeers}. In as-etcd, etcd's flags decide on a founding. */
  private List<String> bootstrapPeers(NodeConfig config) {
    Map<Integer, String> listed = new TreeMap<>(Map.of(node, bind + ":" + port));
    peers.forEach(peer -> listed.put(peer.node(), peer.address()));
    boolean mayFound =
        bootstrap.isOn()
            && cluster == null
            && asEtcd == null
            && config.has("--id")
            && config.has("--port")
            && (node == 1 || listed.size() > 1);
    return mayFound ? List.copyOf(listed.values()) : List.of();
  }

  private Path directory() {
    if (dataDirectory == null) {
      throw new UserMistake(
          "Missing required option: a node needs --data-dir.",
          "Give the directory that 'apex format' made.");
    }
    return dataDirectory;
  }

  /** Takes from the join what the user did not give. */
  private MemberConfig adopt(Member self, NodeConfig config) {
    if (asEtcd != null && bootstrap.isOn()) {
      // This start has joined. Positions in --initial-cluster are not the ids of a running cluster.
      node = self.node();
      return MemberConfig.ofIds(node, List.of());
    }
    Address address = Address.parse(self.address());
    if (config.has("--id") && isRenumbered(self, config)) {
      return renumber(self, config);
    }
    node = config.has("--id") ? node : self.node();
    port = config.has("--port") ? port : address.port();
    bind = config.has("--bind") ? bind : address.host();
    return MemberConfig.ofIds(node, peers);
  }

  /**
   * Whether --bootstrap has joined, and the cluster chose another id than --id. If --peers has the
   * chosen id too, --id may name another server.
   */
  private boolean isRenumbered(Member joined, NodeConfig config) {
    return bootstrap.isOn()
        && node != joined.node()
        && (peers.stream().noneMatch(peer -> peer.node() == joined.node())
            || founders(config).contains(new Member(node, joined.address())));
  }

  /** --id only selects this node's address. Peers may be renumbered too, so they are also seeds. */
  private MemberConfig renumber(Member joined, NodeConfig config) {
    Map<Integer, String> listed = new TreeMap<>();
    founders(config).forEach(member -> listed.put(member.node(), member.address()));
    listed.putIfAbsent(joined.node(), listed.remove(node));
    List<Member> others = peers.stream().filter(peer -> peer.node() != node).toList();
    node = joined.node();
    String address = Objects.requireNonNull(listed.get(node));
    bind = config.has("--bind") ? bind : Address.parse(address).host();
    return new MemberConfig(
        node, others, MemberConfig.Source.OPTIONS, address, List.copyOf(listed.values()));
  }

  /** All founders, this one included, ascending by id. */
  private List<Member> founders(NodeConfig config) {
    if (!config.has("--id") || !config.has("--port")) {
      throw new UserMistake(
          "'"
              + dataDirectory
              + "' was not made by 'apex format --join', so --id and --port are required.",
          "Give both, and the other founders with --peers.");
    }
    OptionRange.require("--id", node, 1, OptionRange.MAX_NODE);
    List<Member> members = new ArrayList<>(peers);
    if (peers.stream().noneMatch(member -> member.node() == node)) {
      members.add(new Member(node, ownHost() + ":" + port));
    }
    members.sort(Comparator.comparingInt(Member::node));
    for (int i = 1; i < members.size(); i++) {
      if (members.get(i - 1).node() == members.get(i).node()) {
        throw new UserMistake(
            "--peers has id "
                + members.get(i).node()
                + " twice: "
                + members.get(i - 1)
                + " and "
                + members.get(i)
                + ".",
            "Give each server its own id.");
      }
    }
    return members;
  }

  /** The host of a founder that --peers does not list. */
  private String ownHost() {
    if (!bind.equals("0.0.0.0") && !bind.equals("::")) {
      return bind.contains(":") ? "[" + bind + "]" : bind;
    }
    if (bootstrap.isOn() && peers.isEmpty()) {
      return "localhost"; // alone in a container: clients stay with the address that they used
    }
    throw new UserMistake(
        "--bind is " + bind + ", which other machines can't connect to.",
        "List this node in --peers too, with an address that clients can reach.");
  }
}
