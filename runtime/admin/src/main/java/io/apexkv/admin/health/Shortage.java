package io.apexkv.admin.health;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** What is full, so that the leader of a group refuses writes. */
public enum Shortage {
  /** The log of the leader has reached its budget. Writes go on only while a snapshot does. */
  LOG,
  /** The disk of the leader is full, or no majority has room. */
  DISK,
  /** The leader found no memory for a value. */
  MEMORY;

  /** {@code disk}. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** What clients of the groups notice. */
  String effect() {
    return switch (this) {
      case LOG -> "serving reads, and few writes or none";
      case DISK -> "serving reads only";
      case MEMORY -> "refusing new values";
    };
  }

  /**
   * Why a group refuses writes; null if nothing says that it does.
   *
   * @param leader of the group
   * @param serving what those that serve said
   */
  static @Nullable Shortage of(
      long group, ClusterDescription leader, Quorums quorums, List<ClusterDescription> serving) {
    if (leader.logBytes() >= leader.logBudgetBytes()) {
      return LOG;
    }
    boolean anyFull = serving.stream().anyMatch(Shortage::isDiskFull);
    boolean mostHaveRoom = quorums.isMajority(group, nodes(serving, one -> !isDiskFull(one)));
    if (isDiskFull(leader) || (anyFull && !mostHaveRoom)) {
      return DISK;
    }
    return Health.statusOf(group, leader).refusing() ? MEMORY : null;
  }

  private static List<Integer> nodes(
      List<ClusterDescription> serving, Predicate<ClusterDescription> test) {
    return serving.stream().filter(test).map(ClusterDescription::node).toList();
  }

  /** Whether a node can add nothing to its log because its disk is full. */
  public static boolean isDiskFull(ClusterDescription one) {
    return ErrorCause.DISK_FULL.matches(one.diskMode());
  }

  /** How a node writes, also if its disk is full. */
  public static String diskMode(ClusterDescription one) {
    return ErrorCause.DISK_FULL.detail(one.diskMode());
  }
}
