package io.apexkv.cli.etcd;

import io.apexkv.admin.WideningCheck;
import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.cli.log.Logs;
import io.apexkv.cli.process.AotCache;
import io.apexkv.cli.process.BackgroundTraining;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.HeapTrimmer;
import io.apexkv.cli.process.LocalTls;
import io.apexkv.cli.status.Reachable;
import io.apexkv.cli.status.ServersOption;
import io.apexkv.cli.tls.EndpointTlsOptions;
import io.apexkv.cli.tls.PlainTextOption;
import io.apexkv.client.core.Address;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ByteSize;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.OutageLogger;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code apex etcd}. Every command loads this class, so it names no class of gRPC. */
@Command(
    name = "etcd",
    description = {
      "Serves etcd's protocol, for Kubernetes, etcdctl and others.",
      "The endpoint is stateless, so you can run several. It waits for the cluster,"
          + " opens its port, and runs until Ctrl-C or SIGTERM. It logs JSON lines to"
          + " standard output."
    },
    exitCodeList = {
      "0:Stopped by a signal.",
      "3:There is no local cluster, and no --servers.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex etcd",
      "  ./apex etcd --servers 10.0.0.1:7001 --cluster-key tls/cluster-key \\",
      "      --bind 10.0.0.1 --tls-cert tls/node.pem --tls-key tls/node-key.pem \\",
      "      --tls-client-ca tls/ca.pem"
    })
public final class EtcdCommand extends ApexCommand {

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
  private static final int MAX_PORT = 65_535;
  private static final int MAX_SECONDS = 86_400;
  private static final long MIN_MEMORY_BYTES = 8 << 20;

  /** In the heap, short keys take several times the bytes that are counted for them. */
  private static final long MAX_MEMORY_BYTES = Runtime.getRuntime().maxMemory() / 8;

  @Mixin private ServersOption servers;
  @Mixin private DirOption dir;
  @Mixin private EndpointTlsOptions tlsOptions;
  @Mixin private AutoCompactionOptions compaction = new AutoCompactionOptions();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = "etcd",
      description =
          "The history keyspace. It is created if it is missing at the start. Default:"
              + " ${DEFAULT-VALUE}.")
  private String keyspace;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      defaultValue = "127.0.0.1",
      description = "The address to listen on. Default: ${DEFAULT-VALUE}.")
  private String bind;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "2379",
      description =
          "The port for gRPC, JSON, probes and metrics; 0 takes a free one. Default:"
              + " ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--allow-plain-text",
      description =
          "Allows plain text and anonymous clients beyond loopback, and a login to the nodes"
              + " without TLS. Default: APEX_ALLOW_PLAIN_TEXT.")
  @SuppressWarnings("UnusedVariable") // PlainTextOption reads it, since it may be a variable too
  private boolean hasPlainTextOption;

  @Option(
      names = "--advertise",
      split = ",",
      paramLabel = "URL",
      description =
          "The client URLs of all endpoints, for MemberList. Default: the endpoints discover"
              + " each other.")
  private List<String> advertised = List.of();

  @Option(
      names = "--gateway-port",
      paramLabel = "PORT",
      description = "A second port for etcd's JSON, which --port serves too. Default: none.")
  private @Nullable Integer gatewayPort;

  @Option(
      names = "--gateway-advertise",
      split = ",",
      paramLabel = "URL",
      description = "Like --advertise, for clients of --gateway-port.")
  private List<String> advertisedGateways = List.of();

  @Option(
      names = "--progress-interval",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "5",
      description =
          "Interval of progress notifications for idle watches that request them. Default:"
              + " ${DEFAULT-VALUE}.")
  private int progressSeconds;

  @Option(
      names = "--call-memory",
      paramLabel = "SIZE",
      converter = ByteSize.class,
      description =
          "Memory limit for in-flight requests and responses. Default: an eighth of Java's heap.")
  private long memoryBytes = MAX_MEMORY_BYTES;

  @Option(
      names = "--stale-reads",
      description =
          "Serves serializable reads from a replica while there is no leader, with the last known"
              + " permissions.")
  private boolean allowsStaleReads;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Logs.start("info");
    try {
      EtcdEndpoint.Settings settings = settings();

      try (GracefulShutdown stop = new GracefulShutdown();
          ClusterLink link = awaitCluster();
          EtcdEndpoint endpoint = open(link, settings)) {
        LoggerFactory.getLogger("io.apexkv.etcd.EtcdCommand")
            .info(
                "serves the keyspace '{}' at {}",
                keyspace,
                endpoint.url() + endpoint.gatewayUrl().map(", and as JSON at "::concat).orElse(""));
        HeapTrimmer.start();
        BackgroundTraining.startIfNeeded(AotCache.ETCD, Runtime.getRuntime().maxMemory(), null);
        stop.await();
      }
      return ExitCodes.OK;
    } finally {
      Logs.end();
    }
  }

  private EtcdEndpoint open(ClusterLink link, EtcdEndpoint.Settings settings)
      throws InterruptedException {
    WideningCheck.ofEndpoint(link.leaderStatus().users(), link.keyspace());
    if (!PlainTextOption.isSet(spec, System.getenv())) {
      CertificateAgreement.require(link, settings.tls());
    }
    return new EtcdEndpoint(link, settings);
  }

  /** Waits until the cluster that the options name serves the keyspace. */
  private ClusterLink awaitCluster() throws IOException, InterruptedException {
    boolean isLocal = servers.given().isEmpty();
    OutageLogger troubles = new OutageLogger();
    while (true) {
      try {
        List<String> answering = servers.reach(dir).addresses();
        if (isLocal) {
          LocalTls.dialAsMember(answering.getFirst());
        }
        return ClusterLink.await(isLocal ? answering : servers.given(), keyspace);
      } catch (UserMistake mistake) {
        if (mistake.exitCode() != Reachable.CANNOT_CONNECT
            || (isLocal && !dir.files().hasCluster())) {
          throw mistake;
        }
        troubles.note(mistake.paragraph());
        Thread.sleep(RETRY_INTERVAL);
      }
    }
  }

  EtcdEndpoint.Settings settings() {
    OptionRange.require("--port", port, 0, MAX_PORT);
    OptionRange.require("--progress-interval", progressSeconds, 1, MAX_SECONDS);
    if (!keyspace.matches("[\\w-]{1,32}")) {
      throw new UserMistake(
          "--keyspace is '" + keyspace + "', expected 1 to 32 letters, digits, '-' and '_'.",
          "Choose another name.");
    }
    requireUrls("--advertise", advertised);
    boolean allowsPlainText = PlainTextOption.isSet(spec, System.getenv());
    EndpointTls tls = tlsOptions.open(allowsPlainText);
    if (memoryBytes < MIN_MEMORY_BYTES || memoryBytes > MAX_MEMORY_BYTES) {
      throw new UserMistake(
          "--call-memory is "
              + memoryBytes
              + " bytes, expected 8m to "
              + (MAX_MEMORY_BYTES >> 20)
              + "m.",
          "For more, give Java 8 times as much heap, for example APEX_JAVA_OPTS=-Xmx8g.");
    }
    return new EtcdEndpoint.Settings(
        address(tls != null || allowsPlainText),
        tls,
        new EtcdServices.Settings(
            advertised,
            Duration.ofSeconds(progressSeconds),
            memoryBytes,
            compaction.flags().retention(),
            allowsStaleReads,
            EtcdServices.DEFAULT_MAX_TXN_OPS,
            AuthSettings.STRICT),
        gateway());
  }

  private EtcdEndpoint.@Nullable GatewayPort gateway() {
    if (gatewayPort == null) {
      if (!advertisedGateways.isEmpty()) {
        throw new UserMistake("--gateway-advertise needs a gateway.", "Give --gateway-port too.");
      }
      return null;
    }
    OptionRange.require("--gateway-port", gatewayPort, 0, MAX_PORT);
    requireUrls("--gateway-advertise", advertisedGateways);
    return new EtcdEndpoint.GatewayPort(
        new InetSocketAddress(bind, gatewayPort), advertisedGateways);
  }

  private static void requireUrls(String option, List<String> urls) {
    for (String url : urls) {
      if (!url.matches("https?://[^/]+") || Address.problem(url.split("//")[1]) != null) {
        throw new UserMistake(
            option + " has '" + url + "', expected a URL with a port.",
            "Write it like https://10.0.0.1:2379.");
      }
    }
  }

  private InetSocketAddress address(boolean mayLeaveLoopback) {
    InetSocketAddress address = new InetSocketAddress(bind, port);
    if (address.isUnresolved()) {
      throw new UserMistake(
          "--bind is '" + bind + "', which is no known host.", "Give an address of this machine.");
    }
    if (!mayLeaveLoopback && !address.getAddress().isLoopbackAddress()) {
      throw new UserMistake(
          "--bind is '" + bind + "', so other machines could use the keys without TLS.",
          "Give --tls-cert, --tls-key and --tls-client-ca, or else --allow-plain-text.");
    }
    return address;
  }
}
