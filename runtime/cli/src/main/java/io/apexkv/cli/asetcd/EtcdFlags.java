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
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * etcd's flags, from the command line and {@code ETCD_*} variables, or from its configuration file.
 * Each flag is supported, ignored with a warning, or refused.
 */
final class EtcdFlags {
  private static final String SEE = "See docs/reference/as-etcd.md.";

  private static final Set<String> SUPPORTED =
      words(
          """
          auth-token auth-token-ttl bcrypt-cost
          name data-dir config-file listen-client-urls listen-client-http-urls advertise-client-urls
          listen-metrics-urls listen-peer-urls initial-advertise-peer-urls initial-cluster
          initial-cluster-state cert-file key-file trusted-ca-file client-cert-auth peer-cert-file
          peer-key-file peer-trusted-ca-file peer-client-cert-auth election-timeout log-level
          auto-compaction-mode auto-compaction-retention watch-progress-notify-interval max-txn-ops
          cipher-suites tls-min-version tls-max-version client-crl-file peer-crl-file auto-tls
          client-cert-allowed-cn client-cert-allowed-hostname peer-cert-allowed-cn peer-auto-tls
          peer-cert-allowed-hostname peer-client-cert-file peer-client-key-file host-whitelist cors
          self-signed-cert-validity enable-grpc-gateway max-concurrent-streams max-request-bytes
          peer-skip-client-san-verification force-new-cluster
          """);

  /** Ignoring these weakens no protection. */
  private static final Set<String> IGNORED =
      words(
          """
          initial-cluster-token wal-dir snapshot-count snapshot-catchup-entries heartbeat-interval
          max-snapshots max-wals quota-backend-bytes backend-bbolt-freelist-type metrics
          backend-batch-interval backend-batch-limit max-learners
          grpc-keepalive-min-time grpc-keepalive-interval feature-gates
          grpc-keepalive-timeout raft-read-timeout raft-write-timeout v2-deprecation logger
          log-outputs log-output log-format log-package-levels log-rotation-config-json
          warning-unary-request-duration warning-apply-duration corrupt-check-time
          compact-hash-check-time compaction-batch-limit compaction-sleep-interval
          bootstrap-defrag-threshold-megabytes downgrade-check-time
          discovery-fallback proxy-failure-wait proxy-refresh-interval proxy-dial-timeout
          proxy-write-timeout proxy-read-timeout distributed-tracing-address
          distributed-tracing-service-name distributed-tracing-instance-id
          distributed-tracing-sampling-rate client-cert-file client-key-file enable-v2v3
          wait-cluster-ready-timeout snapshot-catch-up-entries discovery-dial-timeout
          discovery-request-timeout discovery-keepalive-time discovery-keepalive-timeout
          discovery-cert discovery-key discovery-cacert discovery-user discovery-password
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
          stop-grpc-service-on-defrag set-member-localaddr next-cluster-version-compatible
          discovery-insecure-transport discovery-insecure-skip-tls-verify
          """);

  /** Refused, unless the value is empty or stands behind the name. */
  private static final Set<String> REFUSED =
      words(
          """
          ca-file= peer-ca-file= proxy=off
          discovery= discovery-srv= discovery-srv-name= discovery-proxy= discovery-token=
          discovery-endpoints=
          """);

  private static final Pattern SECURITY_WORDS =
      Pattern.compile("tls|cert|key|ca-?file|crl|auth|allow|cipher|secur|whitelist|bcrypt|cors");

  private final Map<String, String> values = new TreeMap<>();
  private final Set<String> ignored = new TreeSet<>();
  private final boolean isFromFile;

  /** As in etcd, a configuration file replaces all flags and variables. */
  EtcdFlags(List<String> arguments, Map<String, String> environment) {
    environment.forEach(this::addVariable);
    addArguments(arguments.iterator());
    String file = get("config-file", "");
    isFromFile = !file.isEmpty();
    if (isFromFile) {
      values.clear();
      ignored.clear();
      EtcdConfigFile.read(Path.of(file))
          .forEach((name, value) -> values.put(canonical(name), value));
    }
    values.values().removeIf(String::isEmpty);
    values.replaceAll((name, value) -> SWITCHES.contains(name) ? parseBoolean(name, value) : value);
    for (String prefix : List.of("", "peer-")) { // older unit files have both names
      if (isSet(prefix + "trusted-ca-file")) {
        ignore(prefix + "ca-file", "--" + prefix + "trusted-ca-file replaces it");
        values.remove(prefix + "ca-file");
      }
    }
    values.forEach(this::check);
  }

  String get(String name, String otherwise) {
    return values.getOrDefault(name, otherwise);
  }

  /** Whether a flag has a value, or a switch is on. */
  boolean isSet(String name) {
    return !get(name, "false").equals("false");
  }

  /** The items of a list with commas. */
  List<String> list(String name, String otherwise) {
    return Stream.of(get(name, otherwise).split(",", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  int number(String name, int otherwise) {
    String text = get(name, Integer.toString(otherwise));
    if (!text.matches("[1-9]\\d{0,17}")) {
      throw new UserMistake(
          "--" + name + " is '" + text + "', expected a positive number.",
          "The default is " + otherwise + ".");
    }
    return (int) Math.min(Long.parseLong(text), Integer.MAX_VALUE);
  }

  /** Like {@link #number}, but 0 means the default. */
  int limit(String name, int otherwise) {
    return get(name, "0").equals("0") ? otherwise : number(name, otherwise);
  }

  boolean isFromFile() {
    return isFromFile;
  }

  /** Notes that a supported flag has no effect, if it is set. */
  void ignore(String name, String reason) {
    if (isSet(name)) {
      ignored.add("--" + name + " (" + reason + ")");
    }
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
    // etcd ignores unknown keys of its file. A misspelt security setting must not pass.
    if (!isKnown(name) && SECURITY_WORDS.matcher(name).find()) {
      throw unknown(name);
    }
    if (isRefused(name) && !REFUSED.contains(name + "=" + value)) {
      throw new UserMistake(
          "--" + name + " is '" + value + "', which ApexKV does not support.",
          "Leave it out if you can do without it. " + SEE);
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
