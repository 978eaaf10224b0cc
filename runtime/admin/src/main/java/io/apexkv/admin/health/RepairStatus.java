package io.apexkv.admin.health;

import io.apexkv.admin.ClusterStatus;
import io.apexkv.admin.RangeText;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Style;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.DamageLocation;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskUsage;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.LsmStats;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.server.disk.FileNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The nodes' latest reports on corruption, repairs, scrubs and lagging peers.
 *
 * @param reports by node id; unreachable nodes are missing
 */
public record RepairStatus(SortedMap<Integer, RepairReport> reports) {

  /** The status without any reports. */
  public static final RepairStatus NONE = new RepairStatus(new TreeMap<>());

  private static final int MAX_RANGE_LINES = 8;

  /** The advice if a partition has no intact snapshot. */
  public static final String SALVAGE_SNAPSHOT =
      "run 'apex refound': its dry run says which data it can salvage, and what would be lost";

  /** The advice for any other lost state, such as the cluster's map. */
  public static final String KEEP_FILES =
      "keep all data directories, which still hold the undamaged keys, and restore a backup into a"
          + " new cluster";

  /** Queries the nodes in a map from node id to address. */
  public static RepairStatus take(Map<Integer, String> addresses) {
    return new RepairStatus(new ClusterStatus(addresses, ClusterView::client).repairs());
  }

  /**
   * Whether no node has unrepaired corruption, a stalled disk, a broken link, or a lagging
   * follower.
   */
  public boolean isHealthy() {
    return reports.values().stream()
        .allMatch(
            report ->
                report.open() == 0
                    && report.ranges().isEmpty()
                    && report.laggingPeers().isEmpty()
                    && report.brokenLinks().isEmpty()
                    && !report.diskHangs());
  }

  /** The nodes with an unrepaired corruption that matches a predicate. */
  public List<Integer> nodesWith(Predicate<OpenDamage> test) {
    return reports.entrySet().stream()
        .filter(node -> node.getValue().damages().stream().anyMatch(test))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The nodes whose corruption keeps them from leading a group. A corrupt key range does not. */
  public List<Integer> nodesStoppedIn(long group) {
    return reports.entrySet().stream()
        .filter(
            node ->
                node.getValue().damages().stream()
                    .anyMatch(each -> each.concerns(group) && !hasRange(node.getValue(), each)))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether {@code refound} may lose any key of the replica, and not only the end of its log. */
  public static boolean losesReplica(OpenDamage damage) {
    return switch (damage.place().part()) {
      case SNAPSHOT, TABLE, STATE, PARKED -> true;
      case SUPERBLOCK, LOG, LOCAL_GROUP -> false;
    };
  }

  /** This status, restricted to one node. */
  public RepairStatus of(int node) {
    return new RepairStatus(reports.subMap(node, node + 1));
  }

  /**
   * What is wrong and what to do, without full stops.
   *
   * @param noun what nodes are called: node or server
   */
  public List<String> problems(String noun) {
    List<String> problems = new ArrayList<>();
    reports.forEach(
        (node, report) -> {
          String subject = noun + " " + node;
          List<OpenDamage> stuck =
              report.damages().stream()
                  .filter(damage -> damage.isStuck() && !hasRange(report, damage))
                  .toList();
          List<OpenDamage> others =
              report.damages().stream().filter(damage -> !damage.isStuck()).toList();
          if (!others.isEmpty()) {
            problems.add(subject + " is repairing damage in " + places(others));
          }
          if (!stuck.isEmpty()) {
            problems.add(subject + " can't repair " + places(stuck) + ": " + advice(stuck, noun));
          }
          if (report.diskHangs()) {
            problems.add(
                "the disk of " + subject + " hangs, so it stores no writes: check the device");
          }
          for (int peer : report.laggingPeers()) {
            problems.add(
                "%s %d can't keep up, although %s slows writes down for it: check its disk and link"
                    .formatted(noun, peer, subject));
          }
        });
    problems.addAll(linkProblems(noun));
    problems.addAll(rangeProblems(noun));
    return problems;
  }

  /** Both ends report a link, but it is named once. */
  private List<String> linkProblems(String noun) {
    TreeSet<String> lines = new TreeSet<>();
    reports.forEach(
        (node, report) -> {
          for (RepairReport.BrokenLink link : report.brokenLinks()) {
            lines.add(
                "the link between %ss %d and %d is broken, so %s %d relays: check their network and logs"
                    .formatted(
                        noun,
                        Math.min(node, link.peer()),
                        Math.max(node, link.peer()),
                        noun,
                        link.relay()));
          }
        });
    return List.copyOf(lines);
  }

  /** Whether a key range describes this corruption better than its file does. */
  private static boolean hasRange(RepairReport report, OpenDamage damage) {
    return damage.place().part() == DamagedPart.TABLE
        && damage.group() != ClusterMap.GROUP
        && report.ranges().stream().anyMatch(range -> range.group() == damage.group());
  }

  /** The ranges of partitions and quorum copies for which some node finds no intact copy. */
  public List<CorruptRange> lostRanges() {
    return reports.values().stream()
        .flatMap(report -> report.ranges().stream())
        .filter(range -> range.isLost() && range.group() != ClusterMap.GROUP)
        .toList();
  }

  private List<String> rangeProblems(String noun) {
    Map<String, Set<Integer>> nodesByRange = new TreeMap<>(); // the lost ones sort first
    reports.forEach(
        (node, report) -> {
          for (CorruptRange range : report.ranges()) {
            String state =
                range.isLost()
                    ? "no intact copy: "
                    : awaitsPeer(report, range) ? "repair waits for a peer: " : "under repair: ";
            nodesByRange
                .computeIfAbsent(state + RangeText.of(range), _ -> new TreeSet<>())
                .add(node);
          }
        });
    List<String> lines = new ArrayList<>();
    nodesByRange.forEach(
        (range, nodes) -> lines.add(range + ", on " + Amounts.numbered(noun, List.copyOf(nodes))));
    if (lines.size() > MAX_RANGE_LINES) {
      lines.subList(MAX_RANGE_LINES, lines.size()).clear();
      lines.add("and " + (nodesByRange.size() - MAX_RANGE_LINES) + " more: 'apex status --json'");
    }
    lostRanges().stream()
        .filter(CorruptRange::isBlocked)
        .map(range -> "partition " + range.group() + " is blocked: a log entry needs a lost key")
        .distinct()
        .forEach(lines::add);
    if (!lostRanges().isEmpty()) {
      lines.add(
          "'apex salvage' gives up only the keys that no replica can read; see"
              + " docs/guides/repair.md");
    }
    if (reports.values().stream()
        .anyMatch(
            report -> report.ranges().stream().anyMatch(range -> awaitsPeer(report, range)))) {
      lines.add(
          "if "
              + noun
              + "s are down, start them: one intact copy is enough. Replace those that are"
              + " permanently lost; see docs/guides/repair.md");
    }
    return lines;
  }

  private static boolean awaitsPeer(RepairReport report, CorruptRange range) {
    // Quorum copies count as lost even while a peer is down.
    return (!range.isLost() || range.group() == Config.LOCAL_GROUP)
        && report.damages().stream()
            .anyMatch(damage -> damage.isStuck() && damage.group() == range.group());
  }

  /**
   * Names the leaderless groups that lack a quorum of intact voters, if there are any.
   *
   * @param clusterArgs the command-line arguments that select this cluster
   */
  Optional<String> outageMessage(ClusterView view, String clusterArgs, boolean colour) {
    List<Long> stopped =
        view.health().leaderless().stream().filter(group -> stops(view, group)).toList();
    return stopped.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Style.BAD.paint("damage stops " + Amounts.listed("group", stopped), colour)
                + ": too few nodes are up and intact; see "
                + ShellLine.apex()
                + " explain"
                + clusterArgs);
  }

  private boolean stops(ClusterView view, long group) {
    List<Integer> damaged = nodesStoppedIn(group);
    List<Integer> intact =
        view.serving().stream()
            .map(ClusterDescription::node)
            .filter(node -> !damaged.contains(node))
            .toList();
    return !damaged.isEmpty() && !view.quorums().isMajority(group, intact);
  }

  /**
   * Explains why a command timed out: a sentence, and an indented line for each problem that {@code
   * status} reports. Empty if there are none.
   *
   * @param clusterArgs the command-line arguments that select this cluster
   */
  public Optional<String> timeoutDiagnosis(ClusterView view, String clusterArgs) {
    List<String> lines = new ArrayList<>();
    outageMessage(view, clusterArgs, false).ifPresent(lines::add);
    lines.addAll(problems("node"));
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The nodes still run. To look again: ./apex status. They report:\n    "
                + String.join("\n    ", lines));
  }

  private String advice(List<OpenDamage> stuck, String noun) {
    if (stuck.stream().anyMatch(damage -> damage.place().part() == DamagedPart.SUPERBLOCK)) {
      return "its disk is full. Free bytes or inodes outside the data directory";
    }
    boolean onlyCopies = stuck.stream().allMatch(damage -> damage.group() == Config.LOCAL_GROUP);
    String lastResort;
    if (onlyCopies) {
      lastResort =
          "free disk space if it has logged a failed CHECKPOINT, or stop it, keep"
              + " its data directory, and run 'apex server replace', which may lose writes";
    } else if (nodesWith(RepairStatus::losesReplica).isEmpty()) {
      lastResort =
          "'apex refound' restores service, and may lose writes"
              + " (but if the node has logged a failed CHECKPOINT, only free disk space)";
    } else if (!nodesWith(
                damage ->
                    damage.place().part() == DamagedPart.SNAPSHOT
                        && Config.isPartition(damage.group()))
            .isEmpty()
        && nodesWith(damage -> losesReplica(damage) && damage.group() == ClusterMap.GROUP)
            .isEmpty()) {
      lastResort = SALVAGE_SNAPSHOT;
    } else {
      lastResort = KEEP_FILES;
    }
    return "too few others have intact data. If "
        + noun
        + "s are down, start them. Otherwise "
        + lastResort
        + "; see docs/guides/repair.md";
  }

  /** For example {@code its log (wal-0000000000000002) and its snapshot of groups 1 and 2}. */
  private static String places(List<OpenDamage> damages) {
    Map<DamagedPart, List<OpenDamage>> byPart =
        damages.stream()
            .collect(
                Collectors.groupingBy(
                    damage -> damage.place().part(), TreeMap::new, Collectors.toList()));
    return byPart.values().stream().map(RepairStatus::place).collect(Collectors.joining(" and "))
        + ", found "
        + ago(damages.getFirst().ageMillis());
  }

  private static String place(List<OpenDamage> ofOnePart) {
    DamageLocation first = ofOnePart.getFirst().place();
    List<Long> groups =
        ofOnePart.stream()
            .filter(damage -> damage.place().isOfGroup(damage.group()))
            .map(OpenDamage::group)
            .distinct()
            .sorted()
            .toList();
    FileId file = first.file();
    return "its "
        + first.part().label()
        + (groups.isEmpty() ? "" : " of " + Amounts.listed("group", groups))
        + (file == null || ofOnePart.size() > 1 ? "" : " (" + FileNames.of(file) + ")");
  }

  /** Summarizes the nodes' disks, SSTables, repairs and scrubs; without full stops. */
  public List<String> history(String noun) {
    List<String> lines = new ArrayList<>();
    fullest()
        .ifPresent(least -> lines.addAll(diskSpace(noun + " " + least.getKey(), least.getValue())));
    reports.forEach(
        (node, report) -> {
          if (report.tables().tables() > 0) {
            lines.add(noun + " " + node + " has " + inTables(report.tables()));
          }
          if (report.tables().overflowBytes() > 0) {
            lines.add(
                "%s %d holds %s beyond its memory; if that grows, raise its --memory"
                    .formatted(noun, node, Amounts.bytes(report.tables().overflowBytes())));
          }
          if (report.repaired() > 0) {
            lines.add(
                "%s %d has repaired %s since its start; if that continues, check its disk"
                    .formatted(noun, node, Amounts.count(report.repaired(), "damage")));
          }
        });
    if (reports.values().stream().anyMatch(report -> hasScrub(report.scrubs()))) {
      Map<String, List<Integer>> byScrub = new LinkedHashMap<>();
      reports.forEach(
          (node, report) ->
              byScrub.computeIfAbsent(scrub(report.scrubs()), _ -> new ArrayList<>()).add(node));
      lines.add(
          byScrub.entrySet().stream()
              .map(each -> each.getKey() + " on " + Amounts.numbered(noun, each.getValue()))
              .collect(Collectors.joining("; ", "last scrub: ", "")));
    }
    return lines;
  }

  /** Whether {@link #history} has the usage of the fullest disk. Older releases report none. */
  public boolean showsDiskUsage() {
    return fullest().filter(node -> node.getValue().disk().isKnown()).isPresent();
  }

  private Optional<Map.Entry<Integer, RepairReport>> fullest() {
    return reports.entrySet().stream()
        .filter(node -> node.getValue().tables().writableBytes() != LsmStats.UNKNOWN)
        .min(Comparator.comparingLong(node -> node.getValue().tables().writableBytes()));
  }

  private static List<String> diskSpace(String node, RepairReport report) {
    String left =
        "disk space left for writes: %s on %s"
            .formatted(Amounts.bytes(report.tables().writableBytes()), node);
    DiskUsage disk = report.disk();
    String parts =
        "its disk has live data %s, garbage %s, log %s, snapshots %s, reserve %s"
            .formatted(
                Amounts.bytes(disk.liveBytes()),
                Amounts.bytes(disk.garbageBytes()),
                Amounts.bytes(disk.logBytes()),
                Amounts.bytes(disk.snapshotBytes()),
                Amounts.bytes(disk.reserveBytes()));
    return disk.isKnown() ? List.of(left, parts) : List.of(left);
  }

  private static String inTables(LsmStats tables) {
    return "%s in %s, up to %s, and a cache of %s"
        .formatted(
            Amounts.bytes(tables.bytes()),
            Amounts.count(tables.tables(), "table"),
            Amounts.count(tables.maxRuns(), "run"),
            Amounts.bytes(tables.cacheBytes()));
  }

  private static boolean hasScrub(Scrubs scrubs) {
    return scrubs.isRunning() || scrubs.ageMillis() != Scrubs.NEVER;
  }

  private static String scrub(Scrubs scrubs) {
    String last = scrubs.ageMillis() == Scrubs.NEVER ? "none yet" : ago(scrubs.ageMillis());
    int percent = Amounts.percent(scrubs.readBytes(), scrubs.totalBytes());
    return scrubs.isRunning() ? last + " (the next is at " + percent + "%)" : last;
  }

  private static String ago(long millis) {
    return Amounts.span(Duration.ofMillis(millis)) + " ago";
  }

  /** A node's report as a JSON object. */
  public String json(int node) {
    return addTo(new Facts(), node).json();
  }

  /** Adds a node's report, if any, to the JSON output. */
  public Facts addTo(Facts facts, int node) {
    RepairReport report = reports.get(node);
    if (report == null) {
      return facts;
    }
    Scrubs scrubs = report.scrubs();
    facts
        .add("tables", report.tables().tables())
        .add("tableBytes", report.tables().bytes())
        .add("tableRuns", report.tables().maxRuns())
        .add("spilledBytes", report.tables().flushedBytes())
        .add("mergedBytes", report.tables().compactedBytes())
        .add("cacheBytes", report.tables().cacheBytes())
        .add("overflowBytes", report.tables().overflowBytes())
        .add("writableBytes", report.tables().writableBytes())
        .add("damagesFound", report.found())
        .add("damagesRepaired", report.repaired())
        .add("damages", report.damages().stream().map(RepairStatus::facts).toList())
        .add("damagedRanges", report.ranges().stream().map(RangeText::facts).toList())
        .add("laggingPeers", report.laggingPeers())
        .add(
            "brokenLinks",
            report.brokenLinks().stream()
                .map(link -> new Facts().add("peer", link.peer()).add("relay", link.relay()))
                .toList())
        .add("diskHangs", report.diskHangs())
        .add("scrubs", scrubs.ended())
        .add("scrubbing", scrubs.isRunning())
        .add("scrubReadBytes", scrubs.readBytes())
        .add("scrubTotalBytes", scrubs.totalBytes());
    report.disk().forEachPart(facts.object("diskUsageBytes")::add);
    return scrubs.ageMillis() == Scrubs.NEVER
        ? facts
        : facts.add("scrubAgeMillis", scrubs.ageMillis());
  }

  private static Facts facts(OpenDamage damage) {
    DamageLocation place = damage.place();
    Facts facts =
        new Facts().add("part", place.part().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    if (place.isOfGroup(damage.group())) {
      facts.add("group", damage.group());
    }
    FileId file = place.file();
    if (file != null) {
      facts.add("file", FileNames.of(file)).add("offset", damage.offset());
    }
    return facts.add("ageMillis", damage.ageMillis()).add("stuck", damage.isStuck());
  }
}
