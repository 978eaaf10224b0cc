package io.apexkv.cli.process;

import io.apexkv.cli.config.NodeOptions;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.TextInput;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.server.disk.FileWrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * The settings of a local cluster. {@code up} writes them, and the other commands read them.
 *
 * @param id the cluster's id as its data directories have it
 * @param ports the founders' ports, of node 1 first
 * @param groups Raft groups
 * @param nodeOptions options of the nodes ({@link NodeOptions}) that {@code up} was given; the
 *     others have their defaults
 * @param joined the ports of the nodes that were added, by their ids
 * @param out nodes that have left or are lost; not saved here, but in their directories
 */
public record LocalCluster(
    String id,
    PortList ports,
    int groups,
    Map<String, String> nodeOptions,
    Map<Integer, Integer> joined,
    Set<Integer> out) {

  public static final String HOST = "127.0.0.1";

  private static final int MOST_CHARS = 1 << 20;
  private static final String PORT_OF = "port-of-node-";
  private static final String HEADER = "# Made by './apex up'; read by every command.";

  public LocalCluster {
    nodeOptions = Collections.unmodifiableMap(new TreeMap<>(nodeOptions));
    joined = Collections.unmodifiableMap(new TreeMap<>(joined));
    out = Set.copyOf(out);
  }

  /** A new cluster. */
  LocalCluster(String id, PortList ports, int groups, Map<String, String> nodeOptions) {
    this(id, ports, groups, nodeOptions, Map.of(), Set.of());
  }

  /** How many nodes it has. */
  public int nodes() {
    return ids().size();
  }

  /** The ids of its nodes, ascending. There are gaps where nodes have left. */
  public List<Integer> ids() {
    List<Integer> ids = new ArrayList<>();
    for (int node = 1; node <= ports.ports().size(); node++) {
      ids.add(node);
    }
    ids.addAll(joined.keySet());
    ids.removeAll(out);
    return ids;
  }

  /** Whether its nodes require TLS and certificates. */
  public boolean isSecure() {
    return Boolean.parseBoolean(nodeOptions.get("secure"));
  }

  /** Whether nodes have come or gone. Then the cluster's map has their addresses. */
  boolean hasChanged() {
    return !joined.isEmpty() || !out.isEmpty();
  }

  public int port(int node) {
    Integer port = joined.get(node);
    return port != null ? port : ports.ports().get(node - 1);
  }

  public String address(int node) {
    return HOST + ":" + port(node);
  }

  /** Addresses of all nodes, in the order of their ids. */
  public List<String> addresses() {
    return ids().stream().map(this::address).toList();
  }

  /** All nodes with their addresses. */
  List<Member> members() {
    return ids().stream().map(node -> new Member(node, address(node))).toList();
  }

  /**
   * The founders, also those that have left, as the node's option has it: {@code host:port:id,...}.
   */
  String peers() {
    List<String> peers = new ArrayList<>();
    for (int node = 1; node <= ports.ports().size(); node++) {
      peers.add(address(node) + ":" + node);
    }
    return String.join(",", peers);
  }

  LocalCluster withPorts(PortList others) {
    return new LocalCluster(id, others, groups, nodeOptions, joined, out);
  }

  /** The same with a node that has joined. */
  public LocalCluster with(int node, int port) {
    Map<Integer, Integer> more = new TreeMap<>(joined);
    more.put(node, port);
    return new LocalCluster(id, ports, groups, nodeOptions, more, out);
  }

  /** The same with only some of its nodes. */
  public LocalCluster retain(IntPredicate stays) {
    Set<Integer> more = new TreeSet<>(out);
    ids().stream().filter(node -> !stays.test(node)).forEach(more::add);
    return new LocalCluster(id, ports, groups, nodeOptions, joined, more);
  }

  /** The same with options of the nodes, which come before those that it had. */
  public LocalCluster withNodeOptions(Map<String, String> given) {
    Map<String, String> all = new TreeMap<>(nodeOptions);
    all.putAll(given);
    return new LocalCluster(id, ports, groups, all, joined, out);
  }

  /** The same with TLS and certificates. */
  public LocalCluster secured() {
    return withNodeOptions(Map.of("secure", "true"));
  }

  /** The level that its nodes offer when this program starts them. */
  public int offeredLevel() {
    String held = nodeOptions.getOrDefault("hold-level", "");
    return held.matches("[0-9]{1,9}")
        ? Math.min(Integer.parseInt(held), Compatibility.PROGRAM_LEVEL)
        : Compatibility.PROGRAM_LEVEL;
  }

  /** Returns a copy with a supported hold, if an earlier version saved a lower one. */
  public LocalCluster withSupportedHold() {
    return offeredLevel() < ClusterLevel.OLDEST
        ? withNodeOptions(Map.of("hold-level", Integer.toString(ClusterLevel.OLDEST)))
        : this;
  }

  /**
   * Reads the cluster of a directory.
   *
   * @throws UserMistake if there is none, or the file is not one of ours
   */
  public static LocalCluster read(ClusterFiles files) throws IOException {
    if (!files.hasCluster()) {
      throw new UserMistake(
          "there is no local cluster in " + ClusterFiles.shown(files.root()) + ".",
          "To make and start one: ./apex up");
    }
    if (!isOurs(files.cluster())) {
      throw new UserMistake(
          "'" + ClusterFiles.shown(files.cluster()) + "' was not written by 'up'.",
          "Give --dir a new directory, or the directory of a local cluster.");
    }
    Map<String, String> settings = new TreeMap<>();
    for (String line : TextInput.read(files.cluster(), MOST_CHARS).lines().toList()) {
      int equals = line.indexOf('=');
      if (equals > 0 && !line.startsWith("#")) {
        settings.put(line.substring(0, equals).strip(), line.substring(equals + 1).strip());
      }
    }
    settings.keySet().removeAll(Set.of("partitions", "old-clients")); // earlier versions saved them
    try {
      Map<Integer, Integer> joined = new TreeMap<>();
      for (String name : List.copyOf(settings.keySet())) {
        if (name.startsWith(PORT_OF)) {
          joined.put(
              Integer.parseInt(name.substring(PORT_OF.length())),
              Integer.parseInt(take(settings, name)));
        }
      }
      return new LocalCluster(
              take(settings, "cluster"),
              PortList.parse(take(settings, "ports")),
              Integer.parseInt(take(settings, "groups")),
              settings,
              joined,
              Set.of())
          .retain(node -> !files.isOut(node));
    } catch (IllegalArgumentException notOurs) {
      throw new UserMistake(
          ClusterFiles.shown(files.cluster()) + " is damaged (" + notOurs.getMessage() + ").",
          "Correct or restore the file. It holds only settings; the nodes' data is not affected.");
    }
  }

  /**
   * Whether {@code up} wrote a file of this name, and not somebody who keeps other things there.
   */
  static boolean isOurs(Path file) throws IOException {
    try {
      return TextInput.read(file, MOST_CHARS).lines().limit(1).anyMatch(HEADER::equals);
    } catch (TextInput.NotText other) {
      return false;
    }
  }

  private static String take(Map<String, String> settings, String name) {
    String value = settings.remove(name);
    if (value == null) {
      throw new IllegalArgumentException("it has no line '" + name + "=...'");
    }
    return value;
  }

  /** Writes it down, at once or not at all. */
  public void write(ClusterFiles files) throws IOException {
    Map<String, String> settings = new TreeMap<>(nodeOptions);
    settings.put("cluster", id);
    settings.put("ports", ports.toString());
    settings.put("groups", Integer.toString(groups));
    joined.forEach((node, port) -> settings.put(PORT_OF + node, port.toString()));
    String text =
        settings.entrySet().stream()
            .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
            .collect(Collectors.joining("", HEADER + "\n", ""));
    Path fresh = files.root().resolve("cluster.new");
    try {
      Files.deleteIfExists(fresh);
      Files.writeString(fresh, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    } catch (IOException full) {
      Files.deleteIfExists(fresh);
      throw full;
    }
    Files.move(
        fresh,
        files.cluster(),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    FileWrites.syncDirectory(files.root());
  }
}
