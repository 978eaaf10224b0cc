package io.apexkv.sim.oracle;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The configurations of a group are a safe chain (Raft, section 6). Each replica goes by the newest
 * one in its log. A leader appends one only if the one before and an entry of its own term are
 * committed. Each quorum of a configuration shares a replica with each quorum of the one before.
 */
public final class ConfigurationChain extends Oracle {
  /** A configuration that the leader of a term has appended. */
  private record Appended(long term, Configuration configuration) {}

  private final Configuration founders;

  /** By group, in the order in which they were appended. */
  private final List<List<Appended>> appended = new ArrayList<>();

  /** Each group has its first configuration. */
  public ConfigurationChain(int groups, Configuration founders) {
    super("configurations");
    this.founders = founders;
    for (int group = 0; group <= groups; group++) {
      appended.add(new ArrayList<>());
    }
  }

  /** How many configurations of a group were appended. */
  int count(int group) {
    return appended.get(group).size();
  }

  /** The newest configuration of a log up to an index. */
  Configuration at(int group, LogChain log, long index) {
    List<Appended> all = appended.get(group);
    for (int i = all.size() - 1; i >= 0; i--) {
      Appended each = all.get(i);
      if (each.configuration.index() <= index && log.has(each.configuration.index(), each.term)) {
        return each.configuration;
      }
    }
    return founders;
  }

  /** The newest configuration of a replica that has led a term; true if it has just appended it. */
  boolean learns(int group, LogChain log, long term, Configuration newest) {
    boolean isNews =
        newest.index() > at(group, log, log.last()).index() && log.has(newest.index(), term);
    if (isNews) {
      appended.get(group).add(new Appended(term, newest));
    }
    return isNews;
  }

  /** Judges a configuration that a leader has just appended. */
  void appends(int node, int group, LogChain log, long commit, Configuration next) {
    Configuration previous = at(group, log, next.index() - 1);
    String what = "node " + node + " appends " + words(next) + " to group " + group;
    if (previous.index() > commit) {
      throw violation(what + ", but " + words(previous) + " is not committed");
    }
    if (log.term(commit) < log.term(next.index())) {
      throw violation(what + ", but has committed no entry of its own term");
    }
    if (!intersect(previous, next)) {
      throw violation(what + ", whose quorum can miss a quorum of " + words(previous));
    }
  }

  /** Judges the configuration that a replica goes by. */
  void shows(int node, int group, LogChain log, Configuration shown) {
    Configuration newest = at(group, log, log.last());
    if (!isSame(newest, shown)) {
      throw violation(
          "node "
              + node
              + " goes by "
              + words(shown)
              + " in group "
              + group
              + ", but the newest in its log is "
              + words(newest));
    }
  }

  /** A server that joined does not know the founders' configuration. */
  static boolean isSame(Configuration right, Configuration shown) {
    return right.equals(shown) || (right.index() == 0 && shown.equals(Configuration.FIRST));
  }

  /** Whether some replicas have a majority of each set of voters. */
  public static boolean isQuorum(Configuration configuration, Predicate<Row> counts) {
    int now = 0;
    int before = 0;
    for (Row row : configuration.rows()) {
      int weight = counts.test(row) ? 1 : -1;
      now += row.votes() ? weight : 0;
      before += row.votedBefore() ? weight : 0;
    }
    return now > 0 && (before > 0 || !configuration.isJoint());
  }

  /** Tries every way to divide the replicas in two. */
  private static boolean intersect(Configuration one, Configuration other) {
    List<Long> replicas = one.rows().stream().map(Row::replica).toList();
    for (int subset = 0; subset < 1 << replicas.size(); subset++) {
      int bits = subset;
      Predicate<Row> isIn =
          row ->
              replicas.contains(row.replica())
                  && (bits >> replicas.indexOf(row.replica()) & 1) != 0;
      if (isQuorum(one, isIn) && isQuorum(other, isIn.negate())) {
        return false;
      }
    }
    return true;
  }

  /** A configuration for people: {@code configuration 7 (voters 1,2,3 to 1,2,4)}. */
  static String words(Configuration configuration) {
    return "configuration " + configuration.index() + " (voters " + voters(configuration) + ")";
  }

  /** The servers that vote: {@code 1,2,3}, or {@code 1,2,3 to 1,2,4} if it is joint. */
  public static String voters(Configuration configuration) {
    String now = servers(configuration, Row::votes);
    return configuration.isJoint() ? servers(configuration, Row::votedBefore) + " to " + now : now;
  }

  /** The servers of some rows: {@code 1,2,3}, or {@code none}. */
  public static String servers(Configuration configuration, Predicate<Row> which) {
    List<String> servers =
        configuration.rows().stream()
            .filter(which)
            .map(row -> Integer.toString(row.server()))
            .toList();
    return servers.isEmpty() ? "none" : String.join(",", servers);
  }

  /** These terms of a group may be used again. */
  void forget(int group, List<Long> terms) {
    appended.get(group).removeIf(each -> terms.contains(each.term));
  }
}
