package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClusterLevel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What Redis clients ask about a server when they connect. To them each node is a single Redis that
 * takes writes, because each node serves every key.
 */
final class ServerFacts {

  /** The version of Redis whose replies and errors a node has. */
  private static final String VERSION = "7.0.0";

  /** These commands do work for each argument, and the event loop waits for it. */
  private static final int MOST_WORDS = 64;

  /** A longer pattern is taken to match no setting. */
  private static final int MOST_PATTERN_BYTES = 32;

  private static final int MOST_PATTERNS = 6;

  private record Fact(String name, String text) {}

  private record Section(String name, List<Fact> facts) {}

  private ServerFacts() {}

  private static Fact fact(String name, Object value) {
    return new Fact(name, value.toString());
  }

  /** It leaves out what a node can't tell at once, such as the number of keys. */
  private static List<Section> sections(RedisPort port, @Nullable UserTable users) {
    RedisNodeInfo node = port.facts();
    return List.of(
        new Section(
            "Server",
            List.of(
                fact("redis_version", VERSION),
                fact("server_name", "apexkv"),
                fact("redis_mode", "standalone"),
                fact("process_id", ProcessHandle.current().pid()),
                fact("tcp_port", node.port()),
                fact("uptime_in_seconds", node.upSeconds()),
                fact("uptime_in_days", Duration.ofSeconds(node.upSeconds()).toDays()),
                fact("apexkv_node", node.node()),
                // The level of the Redis commands, which scripts may wait for.
                fact("apexkv_level", ClusterLevel.TWO),
                fact("apexkv_cluster_level", node.level()),
                fact("apexkv_oldest_level", ClusterLevel.OLDEST),
                fact("apexkv_cluster_key", node.hasClusterKey() ? "yes" : "no"),
                fact("apexkv_exposed", node.isExposed() ? "yes" : "no"),
                fact("apexkv_peer_tls", node.requiresPeerTls() ? "required" : "no"),
                fact(
                    "apexkv_client_certificates",
                    node.requiresClientCertificates() ? "required" : "no"),
                fact("apexkv_peer_port_risk", node.peerPortRisk().word()),
                fact("apexkv_bootstrap_peers", String.join(",", node.bootstrapPeers())),
                fact("apexkv_etcd_keyspace", node.etcdKeyspace()),
                fact("apexkv_etcd_auth_keyspaces", users == null ? "" : etcdAuthKeyspaces(users)),
                fact("apexkv_partitions", port.placement.partitions()),
                fact("apexkv_leader_balancing", node.balancesLeaders() ? "yes" : "no"),
                fact(
                    "apexkv_cross_partition_transactions",
                    node.crossPartitionTransactions() ? "yes" : "no"),
                fact("apexkv_redis_atomic", port.atomicity.name().toLowerCase(Locale.ROOT)))),
        new Section(
            "Clients",
            List.of(
                fact("connected_clients", node.clients()), fact("maxclients", node.maxClients()))),
        new Section(
            "Memory",
            List.of(
                fact("used_memory", node.usedMemoryBytes()),
                fact("maxmemory", node.memoryBytes()),
                fact("maxmemory_policy", "noeviction"))),
        new Section(
            "Persistence",
            List.of(fact("loading", node.isLoading() ? 1 : 0), fact("aof_enabled", 1))),
        new Section("Replication", List.of(fact("role", "master"))),
        new Section("Cluster", List.of(fact("cluster_enabled", 0))));
  }

  private static String etcdAuthKeyspaces(UserTable users) {
    return users.roles().stream()
        .mapToInt(role -> EtcdNames.markedKeyspace(role.name(), EtcdNames.AUTH_ENABLED))
        .filter(keyspace -> keyspace != 0)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(","));
  }

  private static List<Fact> settings(RedisNodeInfo node) {
    int databases = 1; // SELECT works for each number below it
    while (node.keyspaces().contains(Integer.toString(databases))) {
      databases++;
    }
    return List.of(
        fact("appendfsync", node.syncs() ? "always" : "no"),
        fact("appendonly", "yes"),
        fact("databases", databases),
        fact("maxclients", node.maxClients()),
        fact("maxmemory", node.memoryBytes()),
        fact("maxmemory-policy", "noeviction"),
        fact("notify-keyspace-events", ""),
        fact("port", node.port()),
        fact("proto-max-bulk-len", ClausePlan.MOST_VALUE_BYTES),
        fact("save", ""));
  }

  static void hello(int protocol, long connection, RespWriter out) {
    out.map(7);
    pair("server", "apexkv", out);
    pair("version", VERSION, out);
    out.bulk("proto");
    out.integer(protocol);
    out.bulk("id");
    out.integer(connection);
    pair("mode", "standalone", out);
    pair("role", "master", out);
    out.bulk("modules");
    out.array(0);
  }

  private static void pair(String name, String text, RespWriter out) {
    out.bulk(name);
    out.bulk(text);
  }

  /** {@code INFO [section ...]}. */
  static void info(RedisWords words, RedisPort port, @Nullable UserTable users) {
    requireFewWords(words);
    boolean all =
        words.count() == 1
            || has(words, "ALL")
            || has(words, "DEFAULT")
            || has(words, "EVERYTHING");
    List<String> texts = new ArrayList<>();
    for (Section section : sections(port, users)) {
      if (all || has(words, section.name().toUpperCase(Locale.ROOT))) {
        StringBuilder text = new StringBuilder("# " + section.name() + "\r\n");
        section.facts().forEach(fact -> text.append(fact.name() + ":" + fact.text() + "\r\n"));
        texts.add(text.toString());
      }
    }
    port.out.verbatim(String.join("\r\n", texts));
  }

  private static boolean has(RedisWords words, String capitals) {
    return IntStream.range(1, words.count()).anyMatch(word -> words.is(word, capitals));
  }

  /** {@code CONFIG GET pattern ...}. */
  static void config(RedisWords words, RedisPort port) {
    RespWriter out = port.out;
    requireFewWords(words);
    if (!LocalCommands.isSubcommand(words, "GET", -3)) {
      LocalCommands.help(words, out, "GET <pattern> [<pattern> ...]");
      return;
    }
    if (words.count() - 2 > MOST_PATTERNS) {
      throw RedisError.failed("CONFIG GET takes at most " + MOST_PATTERNS + " patterns");
    }
    List<KeyPattern> patterns =
        IntStream.range(2, words.count())
            .filter(word -> words.length(word) <= MOST_PATTERN_BYTES)
            .mapToObj(word -> words.text(word, MOST_PATTERN_BYTES).toLowerCase(Locale.ROOT))
            .map(
                text -> KeyPattern.of(RedisWords.of(text.getBytes(StandardCharsets.ISO_8859_1)), 0))
            .toList();
    List<Fact> found =
        settings(port.facts()).stream().filter(fact -> matches(patterns, fact.name())).toList();
    out.map(found.size());
    found.forEach(fact -> pair(fact.name(), fact.text(), out));
  }

  private static boolean matches(List<KeyPattern> patterns, String name) {
    ByteBuffer bytes = ByteBuffer.wrap(name.getBytes(StandardCharsets.US_ASCII));
    return patterns.stream().anyMatch(pattern -> pattern.matches(bytes, 0, name.length()));
  }

  /**
   * {@code COMMAND [COUNT | LIST | INFO [name ...]]}. After an error for DOCS, redis-cli uses its
   * own.
   */
  static void command(RedisWords words, RespWriter out) {
    requireFewWords(words);
    if (words.count() == 1 || (words.count() == 2 && words.is(1, "INFO"))) {
      out.array(RedisCommand.ALL.size());
      RedisCommand.ALL.forEach(command -> describe(command, out));
    } else if (LocalCommands.isSubcommand(words, "COUNT", 2)) {
      out.integer(RedisCommand.ALL.size());
    } else if (LocalCommands.isSubcommand(words, "LIST", 2)) {
      out.array(RedisCommand.ALL.size());
      RedisCommand.ALL.forEach(command -> out.bulk(command.word()));
    } else if (words.is(1, "INFO")) {
      out.array(words.count() - 2);
      for (int word = 2; word < words.count(); word++) {
        RedisCommand command = RedisCommand.named(words, word);
        if (command == null) {
          out.nil();
        } else {
          describe(command, out);
        }
      }
    } else {
      LocalCommands.help(words, out, "COUNT", "INFO [<command-name> ...]", "LIST");
    }
  }

  private static void describe(RedisCommand command, RespWriter out) {
    boolean hasKeys = command.lastKey() != 0;
    out.array(10);
    out.bulk(command.word());
    out.integer(command.arity);
    out.set(1);
    out.status(flag(command));
    out.integer(hasKeys ? 1 : 0); // the first key, the last one, and the step between keys
    out.integer(command.lastKey());
    out.integer(hasKeys ? Math.max(1, command.keyStep) : 0);
    for (int i = 0; i < 4; i++) {
      out.set(0); // ACL categories, tips, key specifications and subcommands
    }
  }

  private static String flag(RedisCommand command) {
    boolean flushes = command == RedisCommand.FLUSHALL || command == RedisCommand.FLUSHDB;
    return switch (command.family) {
      case READ -> "readonly";
      case WRITE -> command.isScript() ? "movablekeys" : "write";
      case WALK -> flushes ? "write" : "readonly";
      case CONTROL, LOCAL -> "noscript";
    };
  }

  static void requireFewWords(RedisWords words) {
    if (words.count() > MOST_WORDS) {
      throw RedisError.failed("this command has at most " + MOST_WORDS + " words");
    }
  }
}
