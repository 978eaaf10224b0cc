package io.apexkv.admin;

import io.apexkv.client.core.Address;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ToldIdentity;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends administrative requests to a cluster: to one node until that fails, and then to the next.
 * An address may lead to another cluster by now, so every node's identity is checked against the
 * first node's. Only {@link #callAt} is thread-safe.
 */
public final class ClusterClient implements AutoCloseable {

  public static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  /** A node answers within this time, or never. */
  public static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  private final Function<String, NodeDialer> dialers;
  private final List<String> seeds;
  private final Duration timeout;

  /** Compares the cluster's identity with a node's; null to compare their lineages. */
  private final @Nullable BiPredicate<ToldIdentity, ToldIdentity> accepts;

  private List<String> addresses;
  private int turn;
  private String address;
  private @Nullable NodeConnection connection;
  private volatile @Nullable ClusterAffiliation cluster;

  /**
   * @param seeds nodes of one cluster, at least 1
   */
  public ClusterClient(
      List<String> seeds,
      Duration timeout,
      @Nullable BiPredicate<ToldIdentity, ToldIdentity> accepts) {
    this(NodeConnector::dialer, seeds, timeout, accepts);
  }

  ClusterClient(
      Function<String, NodeDialer> dialers,
      List<String> seeds,
      Duration timeout,
      @Nullable BiPredicate<ToldIdentity, ToldIdentity> accepts) {
    this.dialers = dialers;
    this.seeds = seeds.stream().distinct().toList();
    this.timeout = timeout;
    this.accepts = accepts;
    addresses = this.seeds;
    address = seeds.getFirst();
  }

  /** A client that rejects the cluster once it has been restored or refounded. */
  public static ClusterClient ofIncarnation(List<String> seeds) {
    return new ClusterClient(seeds, RESPONSE_TIMEOUT, ToldIdentity::admits);
  }

  /** A client that stays with the cluster when it is refounded. */
  public static ClusterClient ofLineage(List<String> seeds) {
    return new ClusterClient(seeds, RESPONSE_TIMEOUT, null);
  }

  /** The seeds, followed by the members from {@link #useMembers}. */
  public List<String> addresses() {
    return addresses;
  }

  /** The current node. */
  public String address() {
    return address;
  }

  /** Also fails over to these members from now on. */
  public void useMembers(ClusterDescription description) {
    if (description.members().size() == 1) {
      // The only node's advertised address may lead to the original of a copy.
      addresses = Stream.concat(seeds.stream(), Stream.of(address)).distinct().toList();
      return;
    }
    Stream<String> members =
        description.members().stream()
            .map(ClusterDescription.Member::address)
            .filter(member -> Address.problem(member) == null);
    addresses = Stream.concat(seeds.stream(), members).distinct().toList();
  }

  /** The connection to the current node. */
  public NodeConnection connection() throws IOException {
    if (connection == null) {
      describe();
    }
    return Objects.requireNonNull(connection);
  }

  /** Fetches the current node's description, and checks its identity again. */
  public ClusterDescription describe() throws IOException {
    if (connection == null) {
      connection = dialers.apply(address).connection(address, timeout);
    }
    try {
      return verify(address, connection);
    } catch (IOException failed) {
      close();
      throw failed;
    }
  }

  /** Sends a request to a given node, on a new connection. */
  public <T> T callAt(String target, Duration limit, AdminClient.Request<T> request)
      throws IOException {
    try (NodeConnection node = dialers.apply(target).connection(target, limit)) {
      verify(target, node);
      return request.send(node);
    }
  }

  /** Opens another connection to a given node. The caller closes it. */
  public NodeConnection connect(String target) throws IOException {
    NodeConnection node = dialers.apply(target).connection(target, timeout);
    try {
      verify(target, node);
      return node;
    } catch (IOException failed) {
      node.close();
      throw failed;
    }
  }

  private ClusterDescription verify(String target, NodeConnection node) throws IOException {
    ClusterDescription description = node.describe();
    ClusterAffiliation other =
        accepts == null
            ? ClusterAffiliation.of(target, description, node.map().map())
            : ClusterAffiliation.of(target, description);
    ClusterAffiliation own = Objects.requireNonNullElse(cluster, other);
    if (accepts == null ? own.differsFrom(other) : !accepts.test(own.identity, other.identity)) {
      throw new IOException("a node of another cluster answers there");
    }
    boolean isNewer =
        !own.isSure() || other.identity.incarnation() != 0 || own.identity.excludes(other.identity);
    cluster = isNewer ? other : own;
    return description;
  }

  /** Makes a node the current one, such as a leader that another node has named. */
  public void switchTo(String next) {
    close();
    address = next;
  }

  /** Switches to the next node in turn, and returns the address of the node that has failed. */
  public String failOver() {
    String failed = address;
    turn = (turn + 1) % addresses.size();
    switchTo(addresses.get(turn));
    return failed;
  }

  /**
   * Starts the timeout of an operation. The caller passes the reason of each failed attempt to the
   * result, which fails over and pauses. It throws a {@link UserMistake} if permission was denied,
   * or if the timeout has passed and every node has failed.
   *
   * @param problem the start of that error's message; each node's reason follows
   */
  public Consumer<@Nullable String> retries(Duration limit, String problem, String remedy) {
    Deadline deadline = Deadline.after(limit);
    Map<String, String> failures = new TreeMap<>();
    return reason -> {
      PermissionErrors.throwIfDenied(reason);
      String failed = failOver();
      failures.put(failed, " " + failed + ": " + reason + ".");
      if (deadline.hasPassed() && failures.keySet().containsAll(addresses)) {
        throw new UserMistake(
            ExitCodes.FAILED, problem + String.join("", failures.values()), remedy);
      }
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
    };
  }

  /** Disconnects. A later request connects again. */
  @Override
  public void close() {
    try (NodeConnection _ = connection) {
      connection = null;
    } catch (IOException broken) {
      // The connection is discarded anyway.
    }
  }
}
