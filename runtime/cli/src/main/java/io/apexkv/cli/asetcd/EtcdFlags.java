package io.apexkv.cli.asetcd;

import io.apexkv.console.command.UserMistake;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * etcd's flags, from the command line and {@code ETCD_*} variables, or from its configuration file.
 * Each flag is supported, ignored with a warning, or refused.
 */
final class EtcdFlags {
  private static final String SEE = "See docs/reference/as-etcd.md.";

  private static final Set<String> SUPPORTED =
      words(
          """
          name data-dir config-file listen-client-urls listen-client-http-urls advertise-client-urls
          listen-metrics-urls listen-peer-urls initial-advertise-peer-urls initial-cluster
          initial-cluster-state cert-file key-file trusted-ca-file client-cert-auth peer-cert-file
          peer-key-file peer-trusted-ca-file peer-client-cert-auth election-timeout log-level
          auto-compaction-mode auto-compaction-retention watch-progress-notify-interval max-txn-ops
          peer-skip-client-san-verification
          """);

  /** Ignoring these weakens no protection. */
  private static final Set<String> IGNORED =
      words(
          """
          initial-cluster-token wal-dir snapshot-count snapshot-catchup-entries heartbeat-interval
          max-snapshots max-wals quota-backend-bytes backend-bbolt-freelist-type cors metrics
          backend-batch-interval backend-batch-limit max-request-bytes max-learners
          max-concurrent-streams grpc-keepalive-min-time grpc-keepalive-interval feature-gates
          grpc-keepalive-timeout raft-read-timeout raft-write-timeout v2-deprecation logger
          log-outputs log-output log-format log-package-levels log-rotation-config-json
          warning-unary-request-duration warning-apply-duration corrupt-check-time
          compact-hash-check-time compaction-batch-limit compaction-sleep-interval
          bootstrap-defrag-threshold-megabytes downgrade-check-time self-signed-cert-validity
          discovery-fallback proxy-failure-wait proxy-refresh-interval proxy-dial-timeout
          proxy-write-timeout proxy-read-timeout distributed-tracing-address
          distributed-tracing-service-name distributed-tracing-instance-id
          distributed-tracing-sampling-rate
          """);

  /** The boolean flags. Those that no other list has are ignored. */
  private static final Set<String> SWITCHES =
      words(
          """
          client-cert-auth peer-client-cert-auth auto-tls peer-auto-tls force-new-cluster
          enable-grpc-gateway initial-election-tick-advance memory-mlock socket-reuse-port
          socket-reuse-address strict-reconfig-check pre-vote enable-pprof enable-v2 debug
          enable-log-rotation enable-distributed-tracing peer-skip-client-san-verification
          unsafe-no-fsync initial-corrupt-check compact-hash-check-enabled enable-lease-checkpoint
          enable-lease-checkpoint-persist txn-mode-write-with-shared-buffer
          """);

  /** Refused, unless the value is empty or stands behind the name. */
  private static final Set<String> REFUSED =
      words(
          """
          auto-tls=false peer-auto-tls=false client-cert-file= client-key-file= client-crl-file=
          client-cert-allowed-hostname= peer-client-cert-file= peer-client-key-file= peer-crl-file=
          peer-cert-allowed-cn= peer-cert-allowed-hostname= ca-file= peer-ca-file= cipher-suites=
          tls-min-version=TLS1.2 tls-max-version=TLS1.3 host-whitelist=* auth-token=simple
          auth-token-ttl= bcrypt-cost= enable-grpc-gateway=true force-new-cluster=false proxy=off
          discovery= discovery-srv= discovery-srv-name= discovery-proxy= discovery-token=
          discovery-endpoints=
          """);

  private final Map<String, String> values = new TreeMap<>();
  private final Set<String> ignored = new TreeSet<>();

  /** As in etcd, a configuration file replaces all flags and variables. */
  EtcdFlags(List<String> arguments, Map<String, String> environment) {
    environment.forEach(this::addVariable);
    addArguments(arguments.iterator());
    String file = get("config-file", "");
    if (!file.isEmpty()) {
      values.clear();
      ignored.clear();
      EtcdConfigFile.read(Path.of(file))
          .forEach((name, value) -> values.put(canonical(name), value));
    }
    values.values().removeIf(String::isEmpty);
    values.replaceAll((name, value) -> SWITCHES.contains(name) ? parseBoolean(name, value) : value);
    values.forEach(this::check);
  }

  String get(String name, String otherwise) {
    return values.getOrDefault(name, otherwise);
  }

  /** Whether a flag has a value, or a switch is on. */
  boolean isSet(String name) {
    return !get(name, "false").equals("false");
  }

  /** The flags and variables that have no effect. */
  Set<String> ignored() {
    return ignored;
  }

  /**
   * Scripts and Kubernetes set unrelated variables with this prefix, so unknown names are no error.
   */
  private void addVariable(String variable, String value) {
    if (variable.startsWith("ETCD_")) {
      String name =
          canonical(
              variable.substring("ETCD_".length()).toLowerCase(Locale.ROOT).replace('_', '-'));
      if (isKnown(name)) {
        values.put(name, value);
      } else {
        ignored.add(variable);
      }
    }
  }

  /** Go's syntax: one or two dashes, and a switch takes a value only after '='. */
  private void addArguments(Iterator<String> arguments) {
    while (arguments.hasNext()) {
      String argument = arguments.next();
      String[] parts = argument.split("=", 2);
      String name = canonical(parts[0].replaceFirst("^--?", ""));
      if (!argument.startsWith("-") || !isKnown(name)) {
        throw unknown(parts[0]);
      }
      if (parts.length == 2 || SWITCHES.contains(name)) {
        values.put(name, parts.length == 2 ? parts[1] : "true");
      } else if (arguments.hasNext()) {
        values.put(name, arguments.next());
      } else {
        throw new UserMistake(argument + " has no value.", "Give one, or leave the flag out.");
      }
    }
  }

  private void check(String name, String value) {
    if (!isKnown(name)) {
      throw unknown(name);
    }
    if (isRefused(name) && !REFUSED.contains(name + "=" + value)) {
      throw new UserMistake(
          "--" + name + " is '" + value + "', which ApexKV does not support.",
          (name.equals("force-new-cluster")
                  ? "After a loss of quorum, start without it, and run 'apex refound'. "
                  : "Leave it out if you can do without it. ")
              + SEE);
    }
    if (!SUPPORTED.contains(name) && !isRefused(name)) {
      ignored.add("--" + name);
    }
  }

  private static String parseBoolean(String name, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> "true";
      case "0", "f", "false" -> "false";
      default -> throw new UserMistake("--" + name + " is '" + value + "'.", "Give true or false.");
    };
  }

  private static UserMistake unknown(String name) {
    return new UserMistake("'" + name + "' is not a known flag of etcd.", SEE);
  }

  private static String canonical(String name) {
    return name.replaceFirst("^experimental-", "");
  }

  private static boolean isKnown(String name) {
    return SUPPORTED.contains(name)
        || IGNORED.contains(name)
        || SWITCHES.contains(name)
        || isRefused(name);
  }

  private static boolean isRefused(String name) {
    return REFUSED.stream().anyMatch(each -> each.startsWith(name + "="));
  }

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }
}
