package io.apexkv.cli.backup;

import io.apexkv.admin.health.KeyspaceState;
import io.apexkv.cli.server.Millis;
import io.apexkv.console.command.PathOrDashConverter;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.replica.RestoredPolicy;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.SavedKeyspace;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What {@code backup}, {@code restore} and {@code inspect} say about a backup. */
public final class BackupFacts {

  private BackupFacts() {}

  /** Opens the backup that an argument names; {@code -} is standard input. */
  public static BackupFile open(Path file) throws IOException, StartRefused {
    return file.equals(PathOrDashConverter.DASH)
        ? BackupFile.open("standard input", System.in)
        : BackupFile.open(file);
  }

  /** What the file has. */
  public static Facts of(BackupFile backup) throws IOException {
    List<Facts> groups = new ArrayList<>();
    for (SnapshotHeader snapshot : backup.snapshots()) {
      groups.add(group(snapshot, backup.keys(snapshot)));
    }
    return new Facts()
        .add("kind", "backup")
        .add("formatVersion", backup.header().version())
        .add("cluster", backup.header().cluster())
        .add("began", backup.header().began())
        .add("keys", keys(backup))
        .add("bytes", backup.bytes())
        .add("checksum", backup.checksum())
        .add("groups", groups)
        .add("keyspaces", keyspaces(backup.keyspaces()))
        .add("users", users(backup))
        .add("historyRecords", backup.historyItems())
        .add("policy", policy(backup.header().policy()));
  }

  /** Without {@code copies} if the new cluster's default applies. */
  static Facts policy(@Nullable Policy policy) {
    Facts facts = new Facts().add("known", policy != null);
    if (policy == null) {
      return facts;
    }
    if (policy.copies() != RestoredPolicy.DEFAULT_COPIES) {
      facts.add("copies", policy.copies());
    }
    return facts
        .add("deadAfterMillis", policy.deadAfterMillis())
        .add("crossPartitionTransactions", policy.crossPartitionTransactions());
  }

  /** For a cluster with so many groups. Empty if the policy is unknown. */
  static Optional<String> policyLine(BackupFile backup, int groups) {
    return Optional.ofNullable(backup.header().policyFor(groups))
        .map(
            policy ->
                "with the policy: copies %s, dead after %s, cross-partition transactions %s"
                    .formatted(
                        policy.copies() == RestoredPolicy.DEFAULT_COPIES
                            ? "as by default"
                            : String.valueOf(policy.copies()),
                        Millis.text(policy.deadAfterMillis()),
                        policy.crossPartitionTransactions() ? "on" : "off"));
  }

  /** Without the default user. */
  private static int users(BackupFile backup) {
    return backup.users().map(table -> table.users().size() - 1).orElse(0);
  }

  /** Such as {@code with 2 users}. */
  static Optional<String> userLine(BackupFile backup) {
    return backup.users().map(_ -> "with " + Amounts.count(users(backup), "user"));
  }

  /** Each version of a key takes several records, so they are not counted as keys. */
  static Optional<String> historyLine(BackupFile backup) throws IOException {
    long records = backup.historyItems();
    return records == 0 || keys(backup) == 0
        ? Optional.empty()
        : Optional.of(
            "and all keyspaces with history, in " + Amounts.count(records, "more record"));
  }

  static List<Facts> keyspaces(List<SavedKeyspace> keyspaces) {
    return keyspaces.stream().map(BackupFacts::keyspace).toList();
  }

  private static Facts keyspace(SavedKeyspace saved) {
    return KeyspaceState.addSettings(new Facts(), saved.settings())
        .add("keys", saved.keys())
        .add("mayLack", lack(saved));
  }

  /** Such as {@code with keyspace carts: 3 keys, N = 3, R = 2, W = 2}. */
  static List<String> keyspaceLines(List<SavedKeyspace> keyspaces) {
    return keyspaces.stream().map(BackupFacts::keyspaceLine).toList();
  }

  private static String keyspaceLine(SavedKeyspace saved) {
    KeyspaceSettings settings = saved.settings();
    return "with keyspace %s: %s, %s%s"
        .formatted(
            settings.name(),
            Amounts.count(saved.keys(), "key"),
            KeyspaceState.describe(settings),
            saved.missing() == SavedKeyspace.MissingWrites.NOTHING
                ? ""
                : "; MAY LACK " + lack(saved));
  }

  private static String lack(SavedKeyspace saved) {
    return saved.missing().name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Such as {@code 3 keys in 1 group (240 B, checksum 1c291ca3)}. */
  static String summary(BackupFile backup) throws IOException {
    return summary(backup, backup.header().groups());
  }

  /** The summary with the groups of a restored cluster. */
  static String summary(BackupFile backup, int groups) throws IOException {
    long keys = keys(backup);
    return "%s in %s (%s, checksum %s)"
        .formatted(
            keys == 0 && backup.historyItems() > 0
                ? "all keyspaces with history"
                : Amounts.count(keys, "key"),
            Amounts.count(groups, "group"),
            Amounts.bytes(backup.bytes()),
            backup.checksum());
  }

  static long keys(BackupFile backup) throws IOException {
    long keys = 0;
    for (SnapshotHeader snapshot : backup.snapshots()) {
      keys += backup.keys(snapshot);
    }
    return keys;
  }

  private static Facts group(SnapshotHeader snapshot, long keys) {
    return new Facts()
        .add("group", snapshot.group())
        .add("index", snapshot.index())
        .add("term", snapshot.term())
        .add("keys", keys)
        .add("sessions", snapshot.sessions())
        .add("bytes", snapshot.payloadBytes());
  }
}
