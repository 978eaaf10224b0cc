package io.apexkv.cli.status;

import io.apexkv.admin.ClusterStatus;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Style;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagePlace;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import io.apexkv.kernel.TableReport;
import io.apexkv.server.disk.FileNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the nodes said a moment ago of damage, repairs, scrubs and peers that lag.
 *
 * @param reports by node; silent nodes and those of an earlier release are missing
 */
public record RepairSurvey(SortedMap<Integer, RepairReport> reports) {

  /** Of nodes that were not asked. */
  public static final RepairSurvey NONE = new RepairSurvey(new TreeMap<>());

  /** The advice if a group has no replica whose snapshot and tables are all intact. */
  public static final String KEEP_FILES =
      "keep all data directories, which still hold the undamaged keys, and restore a backup into a"
          + " new cluster";

  /** More groups than this are counted, not listed. */
  private static final int MOST_GROUPS = 8;

  /** Asks nodes, given by their numbers, at their addresses. */
  public static RepairSurvey take(Map<Integer, String> addresses) {
    return new RepairSurvey(new ClusterStatus(addresses, ClusterView.PATIENCE).repairs());
  }

  /** Whether no node has an open damage, a disk that hangs, or a follower that lags. */
  public boolean isWell() {
    return reports.values().stream()
        .allMatch(
            report -> report.open() == 0 && report.laggingPeers().isEmpty() && !report.diskHangs());
  }

  /** The nodes that have such an open damage. */
  public List<Integer> nodesWith(Predicate<OpenDamage> test) {
    return reports.entrySet().stream()
        .filter(node -> node.getValue().damages().stream().anyMatch(test))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether {@code refound} would drop the whole replica, and not only the end of its log. */
  public static boolean losesReplica(OpenDamage damage) {
    return switch (damage.place().part()) {
      case SNAPSHOT, TABLE, STATE, PARKED -> true;
      case SUPERBLOCK, LOG, LOCAL_GROUP -> false;
    };
  }

  /** The same survey with one node's report alone. */
  public RepairSurvey of(int node) {
    return new RepairSurvey(reports.subMap(node, node + 1));
  }

  /**
   * What is wrong and what to do, without full stops.
   *
   * @param noun what nodes are called: node or server
   */
  public List<String> troubles(String noun) {
    List<String> troubles = new ArrayList<>();
    reports.forEach(
        (node, report) -> {
          String subject = noun + " " + node;
          List<OpenDamage> stuck = report.damages().stream().filter(OpenDamage::isStuck).toList();
          List<OpenDamage> others =
              report.damages().stream().filter(damage -> !damage.isStuck()).toList();
          if (!others.isEmpty()) {
            troubles.add(subject + " is repairing damage in " + places(others));
          }
          if (!stuck.isEmpty()) {
            troubles.add(subject + " can't repair " + places(stuck) + ": " + advice(stuck, noun));
          }
          if (report.diskHangs()) {
            troubles.add(
                "the disk of " + subject + " hangs, so it stores no writes: check the device");
          }
          for (int peer : report.laggingPeers()) {
            troubles.add(
                "%s %d can't keep up, although %s slows writes down for it: check its disk and link"
                    .formatted(noun, peer, subject));
          }
        });
    return troubles;
  }

  /**
   * Names the groups without a leader in which too few voters are free of damage, if there are any.
   *
   * @param toPaste what makes a command mean this cluster
   */
  Optional<String> stoppage(ClusterView view, String toPaste, boolean colour) {
    List<Long> stopped =
        view.health().leaderless().stream().filter(group -> stops(view, group)).toList();
    return stopped.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Style.BAD.paint("damage stops " + named(stopped), colour)
                + ": too few nodes are up and intact; see ./apex explain"
                + toPaste);
  }

  private boolean stops(ClusterView view, long group) {
    List<Integer> damaged = nodesWith(damage -> damage.concerns(group));
    List<Integer> intact =
        view.serving().stream()
            .map(ClusterDescription::node)
            .filter(node -> !damaged.contains(node))
            .toList();
    return !damaged.isEmpty() && !view.quorums().isMajority(group, intact);
  }

  /**
   * What {@code status} says of the troubles, for a command that has waited in vain: a sentence
   * with an indented line for each. Empty if there are none.
   *
   * @param toPaste what makes a command mean this cluster
   */
  public Optional<String> hindrance(ClusterView view, String toPaste) {
    List<String> lines = new ArrayList<>();
    stoppage(view, toPaste, false).ifPresent(lines::add);
    lines.addAll(troubles("node"));
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The nodes still run. To look again: ./apex status"
                + toPaste
                + ". They report:\n    "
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
          "stop it, keep its data directory, and run 'apex server replace', which may lose writes";
    } else if (nodesWith(RepairSurvey::losesReplica).isEmpty()) {
      lastResort = "'apex refound' goes on, and may lose writes";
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
    return byPart.values().stream().map(RepairSurvey::place).collect(Collectors.joining(" and "))
        + ", found "
        + ago(damages.getFirst().ageMillis());
  }

  private static String place(List<OpenDamage> ofOnePart) {
    DamagePlace first = ofOnePart.getFirst().place();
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
        + (groups.isEmpty() ? "" : " of " + named(groups))
        + (file == null || ofOnePart.size() > 1 ? "" : " (" + FileNames.of(file) + ")");
  }

  private static String named(List<Long> groups) {
    return groups.size() > MOST_GROUPS
        ? Amounts.count(groups.size(), "group")
        : Amounts.numbered("group", groups);
  }

  /** What the nodes have in tables, have repaired, and have scrubbed; without full stops. */
  public List<String> history(String noun) {
    List<String> lines = new ArrayList<>();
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
                "%s %d has repaired %s since its start; if that goes on, replace its disk"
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

  private static String inTables(TableReport tables) {
    return "%s in %s, up to %s, and a cache of %s"
        .formatted(
            Amounts.bytes(tables.bytes()),
            Amounts.count(tables.tables(), "table"),
            Amounts.count(tables.mostRuns(), "run"),
            Amounts.bytes(tables.cacheBytes()));
  }

  private static boolean hasScrub(Scrubs scrubs) {
    return scrubs.isUnderWay() || scrubs.ageMillis() != Scrubs.NEVER;
  }

  private static String scrub(Scrubs scrubs) {
    String last = scrubs.ageMillis() == Scrubs.NEVER ? "none yet" : ago(scrubs.ageMillis());
    int percent = Amounts.percent(scrubs.readBytes(), scrubs.totalBytes());
    return scrubs.isUnderWay() ? last + " (the next is at " + percent + "%)" : last;
  }

  private static String ago(long millis) {
    return Amounts.span(Duration.ofMillis(millis)) + " ago";
  }

  /** Adds a node's report for programs, if it gave one. */
  public Facts addTo(Facts facts, int node) {
    RepairReport report = reports.get(node);
    if (report == null) {
      return facts;
    }
    Scrubs scrubs = report.scrubs();
    facts
        .add("tables", report.tables().tables())
        .add("tableBytes", report.tables().bytes())
        .add("tableRuns", report.tables().mostRuns())
        .add("spilledBytes", report.tables().spilledBytes())
        .add("mergedBytes", report.tables().mergedBytes())
        .add("cacheBytes", report.tables().cacheBytes())
        .add("overflowBytes", report.tables().overflowBytes())
        .add("damagesFound", report.found())
        .add("damagesRepaired", report.repaired())
        .add("damages", report.damages().stream().map(RepairSurvey::facts).toList())
        .add("laggingPeers", report.laggingPeers())
        .add("diskHangs", report.diskHangs())
        .add("scrubs", scrubs.ended())
        .add("scrubbing", scrubs.isUnderWay())
        .add("scrubReadBytes", scrubs.readBytes())
        .add("scrubTotalBytes", scrubs.totalBytes());
    return scrubs.ageMillis() == Scrubs.NEVER
        ? facts
        : facts.add("scrubAgeMillis", scrubs.ageMillis());
  }

  private static Facts facts(OpenDamage damage) {
    DamagePlace place = damage.place();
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
