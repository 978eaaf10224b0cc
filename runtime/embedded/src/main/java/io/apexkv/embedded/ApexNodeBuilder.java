package io.apexkv.embedded;

import io.apexkv.admin.tls.NodeFiles;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.core.Address;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** The settings of an {@link ApexNode}. Invalid values throw {@link IllegalArgumentException}. */
public final class ApexNodeBuilder {
  final Path directory;
  @Nullable String address;
  @Nullable String bind;
  List<String> members = List.of();
  @Nullable Path clusterKey;
  @Nullable NodeFiles certificates;
  boolean allowsPlainText;
  long memoryBytes = 128L << 20;
  @Nullable Duration electionTimeout;
  Duration startTimeout = Duration.ofMinutes(2);
  Compatibility compatibility = Compatibility.DEFAULT;
  int partitions = 1;
  @Nullable Boolean crossPartitionTransactions;
  Consumer<ApexClientBuilder> clientSettings = _ -> {};

  ApexNodeBuilder(Path directory) {
    this.directory = Objects.requireNonNull(directory);
  }

  /**
   * The "host:port" at which peers and clients reach this node. It must be one of the {@link
   * #members}. Default: a free loopback port.
   */
  public ApexNodeBuilder address(String hostAndPort) {
    address = checked(hostAndPort);
    return this;
  }

  /**
   * The members, "host:port,host:port", including this node's {@link #address}. All instances need
   * the same order. Append addresses to grow the cluster. A shorter list removes no member; see
   * {@link ApexNode#leave}. Default: this node alone.
   */
  public ApexNodeBuilder members(String addresses) {
    List<String> parsed =
        Arrays.stream(addresses.split(",", -1)).map(ApexNodeBuilder::checked).toList();
    if (Set.copyOf(parsed).size() < parsed.size()) {
      throw new IllegalArgumentException("members has an address twice: " + addresses);
    }
    members = parsed;
    return this;
  }

  /** The interface to listen on, such as "0.0.0.0". Default: the host of the {@link #address}. */
  public ApexNodeBuilder bind(String host) {
    bind = Objects.requireNonNull(host);
    return this;
  }

  /**
   * Requires mutual TLS, and admits only peers and clients that hold the cluster key. Default:
   * plaintext without authentication, and only on loopback.
   *
   * @param clusterKeyFile the secret that all members share, from {@code openssl rand -hex 32}
   */
  public ApexNodeBuilder tls(Path clusterKeyFile) {
    clusterKey = Objects.requireNonNull(clusterKeyFile);
    certificates = null;
    return this;
  }

  /**
   * Like {@link #tls(Path)}, but also admits clients whose certificate is signed by {@code
   * clientCa}. The three PEM files are reloaded when they change.
   */
  public ApexNodeBuilder tls(Path clusterKeyFile, Path certificate, Path key, Path clientCa) {
    clusterKey = Objects.requireNonNull(clusterKeyFile);
    certificates =
        new NodeFiles(
            Objects.requireNonNull(certificate),
            Objects.requireNonNull(key),
            Objects.requireNonNull(clientCa));
    return this;
  }

  /**
   * Lets a node without {@link #tls(Path)} listen beyond loopback. Whoever reaches its port can
   * then read and write all keys.
   */
  public ApexNodeBuilder allowPlainText() {
    allowsPlainText = true;
    return this;
  }

  /** The off-heap memory budget, allocated on demand. More data goes to disk. Default: 128 MiB. */
  public ApexNodeBuilder memoryBytes(long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException("memoryBytes must be positive, but is " + bytes);
    }
    memoryBytes = bytes;
    return this;
  }

  /**
   * Raft's election timeout. Keep it above the application's GC pauses. Default: 1 s, or 150 ms
   * without {@link #members}: a single node has no rival, and waits this long at its start.
   */
  public ApexNodeBuilder electionTimeout(Duration timeout) {
    electionTimeout = checked("electionTimeout", timeout);
    return this;
  }

  /**
   * How long {@link #start} waits for the other members, a leader, or progress of its catch-up.
   * Default: 2 minutes.
   */
  public ApexNodeBuilder startTimeout(Duration timeout) {
    startTimeout = checked("startTimeout", timeout);
    return this;
  }

  /**
   * Caps the cluster's feature level, so that an upgrade can be rolled back. Default: no cap.
   *
   * @throws IllegalArgumentException if the level is below 4
   */
  public ApexNodeBuilder holdLevel(int level) {
    compatibility = new Compatibility(level);
    return this;
  }

  /**
   * The number of partitions of a new cluster, 1 to 1,024. All members need the same number. An
   * existing cluster keeps its partitions. Default: 1.
   */
  public ApexNodeBuilder partitions(int count) {
    if (count < 1 || count > Config.MAX_GROUPS) {
      throw new IllegalArgumentException(
          "partitions must be 1 to " + Config.MAX_GROUPS + ", but is " + count);
    }
    partitions = count;
    return this;
  }

  /** Allows cross-partition transactions; short for {@code crossPartitionTransactions(true)}. */
  public ApexNodeBuilder crossPartitionTransactions() {
    return crossPartitionTransactions(true);
  }

  /**
   * Whether transactions may write to several {@link #partitions}. False applies only to a new
   * cluster, and all members need it. True also applies to an existing cluster, permanently, and
   * {@link #start} waits for it. Default: true for a new cluster.
   */
  public ApexNodeBuilder crossPartitionTransactions(boolean areAllowed) {
    crossPartitionTransactions = areAllowed;
    return this;
  }

  /** Customizes {@link ApexNode#client}, for example its login. Its timeout defaults to 10 s. */
  public ApexNodeBuilder client(Consumer<ApexClientBuilder> customizer) {
    clientSettings = Objects.requireNonNull(customizer);
    return this;
  }

  /**
   * Starts the node, and returns when it is {@linkplain ApexNode#notReadyReason ready}. The first
   * start of a cluster needs all members, and later starts need a majority.
   *
   * @throws ApexNodeException if the node can't start, the timeout passes, or the thread is
   *     interrupted. Nothing is left running.
   */
  public ApexNode start() {
    if (address == null && (!members.isEmpty() || bind != null)) {
      throw new IllegalArgumentException("members and bind also need this node's address");
    }
    if (address != null && members.isEmpty()) { // or each instance would hold every lock
      throw new IllegalArgumentException(
          "an address also needs the members. For a single node, list only its address.");
    }
    if (!members.isEmpty() && !members.contains(address)) {
      throw new IllegalArgumentException(
          "the address " + address + " must be one of the members " + members);
    }
    requireSlf4j2();
    try {
      return new NodeStartup(this).start();
    } catch (LinkageError conflict) {
      throw new ApexNodeException(
          "can't start, because a library is missing or has another version: " + conflict,
          conflict);
    }
  }

  private static void requireSlf4j2() {
    try {
      Class.forName("org.slf4j.spi.LoggingEventAware");
    } catch (ClassNotFoundException missing) {
      throw new ApexNodeException(
          "an embedded node needs SLF4J 2.0 or later, but the application has an older version or"
              + " none. Upgrade org.slf4j:slf4j-api and its logging provider.",
          missing);
    }
  }

  private static String checked(String hostAndPort) {
    String problem = Address.problem(hostAndPort.strip());
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    return hostAndPort.strip();
  }

  private static Duration checked(String setting, Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(setting + " must be 1 ms to a day, but is " + timeout);
    }
    return timeout;
  }
}
