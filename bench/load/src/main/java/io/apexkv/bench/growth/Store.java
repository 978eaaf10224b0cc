package io.apexkv.bench.growth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.bench.BenchRun;
import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.bench.growth.Script.Section;
import io.apexkv.bench.growth.Script.Step;
import io.apexkv.bench.rivals.Programs;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.bench.rivals.SoleMember;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.map.KeyspaceSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * A single server with the small or the large data set. It gives scripts the variables {@code $a},
 * a node's address, {@code $d}, a directory, and {@code $o}, a port that answers nothing.
 */
final class Store implements Closeable {

  static final String HOT = "hot";
  static final String COLD = "cold";
  static final String ETCD = "etcd";
  static final String REDIS = "redis";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** {@link #HOT}, {@link #COLD}, or the name of the peer. */
  final String mode;

  final boolean isLarge;
  final CostMeter meter = new CostMeter(this::pids);

  private final GrowthRun.Sizes sizes;
  private final int keys;
  private final int httpPort = Programs.freePorts(1).getFirst();
  private final ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Map<String, String> variables = new ConcurrentHashMap<>();
  private final Closeable server;
  private final Map<String, Session> sessions = new HashMap<>();

  Store(Script script, String mode, boolean isLarge, GrowthRun.Sizes sizes, Path dir)
      throws IOException {
    this.mode = mode;
    this.isLarge = isLarge;
    this.sizes = sizes;
    Section base = script.sections().getFirst();
    boolean hasPartitions = base.unit().equals("groups");
    keys = sizes.keys(isLarge && !hasPartitions);
    variables.put("o", "" + silent.getLocalPort());
    Map<String, String> options = new HashMap<>();
    options.put("memory", mode.equals(COLD) ? "128m" : (1024 + keys / 1000) + "m");
    if (mode.equals(COLD)) { // a third of the data; it also limits the block cache to 4 MiB
      options.put("spill-at", "" + Math.max(1 << 18, 100L * keys));
    }
    if (script.name().equals(ETCD)) {
      String[] environment = {
        "ETCD_LOG_LEVEL=error",
        "ETCD_QUOTA_BACKEND_BYTES=" + (8L << 30),
        "APEX_NODE_MEMORY=" + options.get("memory"),
        "APEX_NODE_SPILL_AT=" + options.getOrDefault("spill-at", "")
      };
      server =
          mode.equals(ETCD)
              ? SoleMember.ofEtcd(dir, environment)
              : SoleMember.ofApex(dir, environment);
    } else if (mode.equals(REDIS)) {
      server = Rival.redis().start(dir);
    } else {
      options.put("http", "" + httpPort);
      var node = new BenchmarkCluster(dir, 1, hasPartitions ? size(base) : 1, options, _ -> {});
      server = node;
      variables.put("a", node.nodes().addresses().getFirst());
      variables.put("d", URLEncoder.encode(node.directory().toString(), UTF_8));
      if (script.name().equals("quorum")) {
        long grace = KeyspaceSettings.DEFAULT_GRACE_MILLIS;
        var settings = new KeyspaceSettings(LibrarySession.KEYSPACE, 1, 1, 1, false, grace);
        BenchRun.prepareKeyspace(node.nodes().addresses(), settings);
      }
    }
  }

  boolean isPeer() {
    return mode.equals(ETCD) || mode.equals(REDIS);
  }

  int size(Section section) {
    return sizes.of(section, isLarge);
  }

  /** The requests in a step at the usual size, by which the costs of both sizes are divided. */
  int usualCount(Section section, Step step) {
    return new Variables(sizes.of(section, false), keys, variables).count(step.count());
  }

  /** The session of a section's client, which stays open until {@link #disconnect}. */
  Session session(Section section) throws IOException {
    return session(section.client(), section);
  }

  Session bystander(Section section) throws IOException {
    return session("bystander", section);
  }

  private Session session(String name, Section section) throws IOException {
    Session session = sessions.get(name);
    if (session == null) {
      session = connect(section.client());
      sessions.put(name, session);
    }
    return session;
  }

  private Session connect(String client) throws IOException {
    return switch (server) {
      case SoleMember member -> new EtcdSession(member, variables);
      case BenchmarkCluster node ->
          switch (client) {
            case REDIS -> new RedisSession(node.forwarding().address(0));
            case "http" -> new HttpSession(httpPort);
            case "library" -> new LibrarySession(node.connect());
            case "command" -> new CommandSession(node);
            default -> new DriverSession(client, node.nodes().addresses().getFirst());
          };
      default -> new RedisSession(((Rival) server).address(0));
    };
  }

  void run(Section section, String label, Session session) throws IOException {
    Variables known = new Variables(size(section), keys, variables);
    for (Step step : section.steps(label)) {
      for (Deadline end = Deadline.after(Session.TIMEOUT); ; ) {
        try {
          IntStream numbers = IntStream.range(0, known.count(step.count()));
          session.send(
              numbers.mapToObj(i -> known.expand(step.request(), i)).iterator(),
              known.expand(step.answer(), 0));
          break;
        } catch (IOException failed) {
          if (!step.isAwaited() || !end.pause(POLL_INTERVAL)) {
            String where =
                "%.40s on the %s %s store: "
                    .formatted(step.request(), isLarge ? "large" : "small", mode);
            throw new IOException(where + failed.getMessage(), failed);
          }
        }
      }
    }
  }

  private List<Long> pids() {
    return switch (server) {
      case SoleMember member -> List.of(member.pid());
      case BenchmarkCluster node -> node.pids();
      default -> List.of(((Rival) server).servers().getFirst().pid());
    };
  }

  /** Closes the sessions, and with them their watches and waiting calls. */
  void disconnect() throws IOException {
    for (Session session : sessions.values()) {
      session.close();
    }
    sessions.clear();
  }

  @Override
  public void close() throws IOException {
    try (silent;
        server) {
      disconnect();
    }
  }
}
