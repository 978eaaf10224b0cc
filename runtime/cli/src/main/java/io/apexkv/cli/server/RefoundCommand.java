package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.PermissionErrors;
import io.apexkv.admin.RangeText;
import io.apexkv.cli.users.UserClient;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.LostMajority;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.GroupReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex refound}: goes on with what the survivors have, when a majority is lost for good. */
@Command(
    name = "refound",
    description = {
      "Disaster recovery: restarts Raft groups that have permanently lost their quorum."
          + " This can lose acknowledged writes.",
      "Without --accept-loss this is a dry run that reports what may be lost. All"
          + " surviving servers must run. After an interruption, repeat the command.",
      "A server with corrupt files first saves a checkpoint of its data directory in"
          + " the subdirectory set-aside."
    },
    exitCodeList = {
      "0:Every group has a leader again, or there is nothing to refound.",
      "1:Recovery timed out, a group is still loading, or a server could not save its checkpoint.",
      MapCommand.NO_ANSWER_TEXT,
      "64:--accept-loss is missing, an option is invalid, or the cluster refuses."
    },
    footer = {"  ./apex refound", "  ./apex refound --lost 2,3 --accept-loss"})
public final class RefoundCommand extends RecoveryCommand {

  private static final int TIMEOUT_SECONDS = 120;
  private static final int MOST_LINES = 8;

  @Option(
      names = "--lost",
      split = ",",
      paramLabel = "ID",
      description = "The permanently lost servers. List all unreachable servers.")
  private List<Integer> named = List.of();

  @Option(
      names = "--accept-loss",
      description =
          "Confirms that acknowledged writes may be lost. Needs --lost if a server is"
              + " unreachable.")
  private boolean acceptsLoss;

  @Option(
      names = "--keep-older-values",
      description =
          "With a corrupt snapshot, keeps SSTable values that may be outdated or deleted."
              + " This is the default.")
  private boolean keepsOlderValues;

  @Option(
      names = "--hide-older-values",
      description =
          "With a corrupt snapshot, deletes SSTable values that may be outdated or deleted. That"
              + " can be all keys in SSTables.")
  private boolean hidesOlderValues;

  private List<Integer> lost = List.of();

  /** The groups that this run has refounded. */
  private final Set<Long> done = new HashSet<>();

  /** By group: the server that salvages its snapshot. */
  private final Map<Long, Integer> salvagers = new TreeMap<>();

  private final SalvageResults salvaged = new SalvageResults(salvagers);
  private String lastRefusal = "";

  @Override
  void checkOptions() {
    if (keepsOlderValues && hidesOlderValues) {
      throw new UserMistake(
          "--keep-older-values and --hide-older-values contradict each other.", "Give only one.");
    }
  }

  @Override
  void run(Census census) {
    ClusterMap map = census.map();
    refuseUnknownSurvivors(census);
    lost =
        map.servers().stream().map(ServerRow::id).filter(id -> census.voice(id) == null).toList();
    List<Long> groups = map.assignments().stream().map(Assignment::group).toList();
    List<Testimony> all = Testimony.take(census, groups);
    List<Testimony> stuck = all.stream().filter(said -> isStuck(said, map)).toList();
    if (stuck.isEmpty()) {
      refuseWhileLoading(all);
      UserClient users = new UserClient(census.addresses());
      if (acceptsLoss && users.seesLostTable()) {
        users.replaceLostTable(); // after an interruption
      }
      say(
          facts(stuck, map),
          List.of(
              "No group has lost its majority. For a server that is lost, use 'apex server"
                  + " replace'. For keys without an intact copy, use 'apex salvage'."));
      return;
    }
    refuseLostMap(stuck.getFirst());
    stuck.forEach(said -> said.salvager(map).ifPresent(id -> salvagers.put(said.group(), id)));
    List<String> risks =
        RefoundRisks.of(stuck.getFirst().group() == ClusterMap.GROUP, map.keyspaces().rows(), lost);
    if (!acceptsLoss || !isNamed(map)) {
      List<String> warning = warning(stuck, map);
      warning.addAll(lostRanges(census));
      warning.addAll(risks);
      say(facts(stuck, map), warning);
      String option =
          lost.isEmpty()
              ? ""
              : lost.stream().map(String::valueOf).collect(Collectors.joining(",", " --lost ", ""));
      throw new UserMistake(
          acceptsLoss
              ? "nothing was changed, because --lost must name all servers that do not answer."
              : "nothing was changed.",
          "If you are sure: "
              + pasted(
                  "refound"
                      + option
                      + (keepsOlderValues ? " --keep-older-values" : "")
                      + (hidesOlderValues ? " --hide-older-values" : "")
                      + " --accept-loss"));
    }
    setFilesAside(census, server -> stuck.stream().anyMatch(said -> losesFiles(said, server)));
    census.voices().forEach(voice -> AdminClient.of(voice.address(), ANSWER_TIME).allowRefound());
    Census now =
        await(
            census,
            this::mapGroupLeads,
            any -> "refounding group 0 " + lastRefusal,
            TIMEOUT_SECONDS);
    new UserClient(now.addresses()).replaceLostTable();
    List<Integer> ids = stuck.stream().map(said -> (int) said.group()).toList();
    List<MapChange.Stateless> stateless =
        stuck.stream().flatMap(said -> said.statelessReplicas(map).stream()).toList();
    now =
        change(
            now,
            new MapChange.GiveUp(lost, ids, stateless),
            next -> lost.stream().allMatch(next::isGone));
    await(
        now,
        next -> partitionsLead(next, ids),
        any -> "refounding partitions " + lastRefusal,
        TIMEOUT_SECONDS);
    poll(now, salvaged::refresh, any -> "salvaging keys", Duration.ofSeconds(TIMEOUT_SECONDS));
    List<String> result = new ArrayList<>();
    result.add(
        lost.isEmpty()
                && (!stateless.isEmpty()
                    || !salvagers.isEmpty()
                    || stuck.stream().anyMatch(said -> !said.damaged().isEmpty()))
            ? "Every group has a leader again."
            : "Every group has a leader again. The cluster has fewer copies than before. "
                + howToAddServer());
    result.addAll(salvaged.sentences());
    result.addAll(risks);
    UserTable users = new UserClient(now.addresses()).newest().table();
    result.add(RefoundRisks.remainingUsers(users));
    if (stuck.getLast().group() != ClusterMap.GROUP) {
      result.addAll(tornTransactionWarning(map));
    }
    List<Long> emptied =
        stuck.stream()
            .filter(said -> said.group() != ClusterMap.GROUP && said.bestSurvivor(map).isEmpty())
            .map(Testimony::group)
            .toList();
    if (!emptied.isEmpty()) {
      result.add("Now EMPTY: " + Amounts.numbered("partition", emptied) + ".");
    }
    say(facts(stuck, map).add("users", users.users().stream().map(UserRow::name).toList()), result);
  }

  boolean hasRefounded() {
    return !done.isEmpty();
  }

  /** A salvaged snapshot also replaces the state of an intact replica that lags. */
  private boolean losesFiles(Testimony said, int server) {
    return salvagers.containsKey(said.group())
        ? said.servers(report -> report.replica() != 0).contains(server)
        : said.damaged().contains(server) || said.stateless().contains(server);
  }

  /** A survivor that was down for long has an old map. A later server may have better logs. */
  private static void refuseUnknownSurvivors(Census census) {
    for (Census.Voice voice : census.voices()) {
      for (int server : voice.report().connected()) {
        if (server > census.map().highestServer()) {
          throw new UserMistake(
              "server "
                  + server
                  + " runs, but the map at "
                  + voice.address()
                  + " is too old to have it.",
              "Give the addresses of all running servers with --servers.");
        }
      }
    }
  }

  /** A replica reports a corrupt snapshot only after it has waited for a peer's copy. */
  static void refuseWhileLoading(List<Testimony> groups) {
    for (Testimony said : groups) {
      if (said.leader().isEmpty()
          && !said.servers(report -> report.has(GroupReport.LOADING)).isEmpty()) {
        throw new UserMistake(
            ExitCodes.FAILED,
            "nothing was changed: group %d has no leader, and is still loading or repairing a snapshot."
                .formatted(said.group()),
            "Repeat the command in a few seconds, or see 'apex status'.");
      }
    }
  }

  /** A partition can begin empty, but the map can't: it says what all servers hold. */
  private static void refuseLostMap(Testimony said) {
    if (said.group() == ClusterMap.GROUP && !said.stateless().isEmpty()) {
      throw new UserMistake(
          "the snapshot of the cluster's map is damaged on "
              + Amounts.numbered("server", said.stateless())
              + ", and no other server can give it back.",
          "If another server runs, stop the damaged ones, and name them in --lost. Else restore a"
              + " backup into a new cluster.");
    }
  }

  /** Whether --lost has the servers that do not answer, and besides them only gone ones. */
  private boolean isNamed(ClusterMap map) {
    return named.stream().filter(id -> !map.isGone(id)).sorted().distinct().toList().equals(lost);
  }

  private boolean isStuck(Testimony said, ClusterMap map) {
    List<Integer> absent =
        said.rows(map).stream()
            .map(Row::server)
            .filter(id -> lost.contains(id) || map.isGone(id))
            .toList();
    return said.leader().isEmpty()
        && (!said.canElectWithout(absent, map)
            || LostMajority.awaitsRefounding(map.assignment(said.group())));
  }

  private List<String> warning(List<Testimony> stuck, ClusterMap map) {
    List<Testimony> partitions = stuck.stream().filter(said -> said.group() != 0).toList();
    List<String> sentences = new ArrayList<>();
    if (!lost.isEmpty()) {
      sentences.add(
          "There is no answer from "
              + Amounts.numbered("server", lost)
              + ". If you can start one of them again, do that instead: it loses nothing.");
    }
    if (partitions.isEmpty()) {
      sentences.add(
          "Only group 0, the cluster's map, has lost its majority. No linearizable key is lost.");
    } else {
      sentences.add(
          "Without a majority: "
              + Amounts.count(partitions.size(), "partition")
              + ". Each continues with the best log of its survivors. Acknowledged writes that no"
              + " survivor has are lost: usually the last ones, or all since a survivor fell"
              + " behind.");
      sentences.add(
          "Locks and leases roll back with these writes, also Redis locks (SET NX PX). A lock"
              + " whose release is lost stays until its TTL ends. A lock whose acquisition is lost"
              + " is free, so stop the holders that use no fencing tokens.");
      sentences.addAll(tornTransactionWarning(map));
    }
    List<Integer> damaged =
        stuck.stream().flatMap(said -> said.damaged().stream()).sorted().distinct().toList();
    if (!damaged.isEmpty()) {
      sentences.add(
          "The log is damaged on "
              + Amounts.numbered("server", damaged)
              + ", and counts only up to the damage. If the files can be read whole again, restart"
              + " with them instead: it loses nothing.");
    }
    List<Integer> stateless =
        stuck.stream().flatMap(said -> said.stateless().stream()).sorted().distinct().toList();
    if (!stateless.isEmpty()) {
      sentences.add(
          "A snapshot or table is damaged on "
              + Amounts.numbered("server", stateless)
              + ". If the files can be read whole again, restart with them instead: it loses"
              + " nothing.");
    }
    sentences.addAll(snapshotWarnings(stuck, map));
    if (!salvagers.isEmpty()) {
      sentences.add(
          hidesOlderValues
              ? "Values in tables are deleted if they may be older than a lost write. If a snapshot"
                  + " has lost more than about 500 keys or a table's record, or is in an older"
                  + " format, that can be ALL keys in its tables. Omit --hide-older-values to"
                  + " keep them."
              : "Readable keys are kept, so older values and deleted keys may return."
                  + " --hide-older-values prevents that, but may delete intact keys."
                  + " A history keyspace that has lost its record returns as salvaged-ID.");
      sentences.add(
          "A salvage removes the locks and leased keys whose end may be unreadable, even if their"
              + " holder still runs: ALL of them if its log is damaged too. A Redis lock is an"
              + " ordinary key, and may return until it expires.");
    }
    if (!damaged.isEmpty() || !stateless.isEmpty()) {
      sentences.add(setAsideNotice());
    }
    if (partitions.stream().anyMatch(said -> !said.damaged().containsAll(said.inDoubt()))) {
      sentences.add(
          "Servers that crashed with unsafe durability do not count toward a majority, because"
              + " they may have lost their last writes.");
    }
    partitions.stream()
        .sorted(Comparator.comparing(said -> said.bestSurvivor(map).isPresent()))
        .limit(MOST_LINES)
        .forEach(
            said ->
                sentences.add(
                    "Partition "
                        + said.group()
                        + said.bestSurvivor(map)
                            .map(
                                best ->
                                    " keeps the log of server "
                                        + best
                                        + ", up to entry "
                                        + said.of(best).lastIndex()
                                        + ".")
                            .orElse(" has no survivor: ALL its keys are lost.")));
    if (partitions.size() > MOST_LINES) {
      sentences.add("And " + (partitions.size() - MOST_LINES) + " more: --json.");
    }
    if (!lost.isEmpty() || (damaged.isEmpty() && stateless.isEmpty())) {
      sentences.add(
          "Never start the lost servers again. The survivors refuse them, but among themselves they"
              + " could serve clients with other data.");
    }
    return sentences;
  }

  /** What corrupt snapshots cost. No affected partition is left out, however many there are. */
  static List<String> snapshotWarnings(List<Testimony> stuck, ClusterMap map) {
    List<String> sentences = new ArrayList<>();
    partitions(stuck, said -> said.salvager(map).isPresent())
        .ifPresent(
            names ->
                sentences.add(
                    "A salvage of "
                        + names
                        + " keeps the readable keys of one snapshot and its tables, and replays the"
                        + " log. Keys in corrupt blocks are lost, and replayed writes may get other"
                        + " results. If such a block has the record of a history keyspace or"
                        + " lease, all its keys are affected. If it has sessions, any write after"
                        + " the snapshot may be lost. If it has the release of a lock, the next"
                        + " holder's guarded writes are lost, although the log has them. If the"
                        + " snapshot is outdated or lacks a table, replayed comparisons may fail,"
                        + " and all locks and leased keys are removed."));
    partitions(stuck, said -> isIncomplete(said, map))
        .ifPresent(
            names ->
                sentences.add(
                    "MANY keys of "
                        + names
                        + " may be affected: the snapshot is truncated, outdated, or in a format"
                        + " that is unreadable after a corrupt block. An outdated snapshot rolls"
                        + " keys back to OLDER values."));
    partitions(stuck, said -> !said.statelessReplicas(map).isEmpty())
        .ifPresent(
            names ->
                sentences.add(
                    "A damaged replica of "
                        + names
                        + " is dropped with ALL its keys, which the survivor may lack. Only one"
                        + " replica is salvaged, and that needs an intact snapshot header"
                        + " and a restart after the damage was found. If a header is intact, 'apex"
                        + " export --data-dir' extracts keys from the checkpoint."));
    return sentences;
  }

  private static Optional<String> partitions(List<Testimony> stuck, Predicate<Testimony> test) {
    List<Long> groups = stuck.stream().filter(test).map(Testimony::group).toList();
    return groups.isEmpty() ? Optional.empty() : Optional.of(Amounts.numbered("partition", groups));
  }

  private static boolean isIncomplete(Testimony said, ClusterMap map) {
    return said.salvager(map).filter(id -> said.of(id).has(GroupReport.INCOMPLETE)).isPresent();
  }

  private static List<String> lostRanges(Census census) {
    return census.repairs().reports().values().stream()
        .flatMap(report -> report.ranges().stream())
        .map(RangeText::of)
        .distinct()
        .limit(MOST_LINES)
        .map(
            keys ->
                "Corrupt, and lost unless a survivor has a copy: " + keys + ". See 'apex salvage'.")
        .toList();
  }

  private Facts facts(List<Testimony> stuck, ClusterMap map) {
    return new Facts()
        .add("lost", lost)
        .add("refounded", !done.isEmpty())
        .add("setAside", setAsideFacts())
        .add("renamedKeyspaces", salvaged.renamedKeyspaces())
        .add(
            "groups",
            stuck.stream().map(said -> salvaged.addTo(facts(said, map), said.group())).toList());
  }

  private static Facts facts(Testimony said, ClusterMap map) {
    Optional<Integer> best = said.bestSurvivor(map);
    return new Facts()
        .add("group", said.group())
        .add("survivor", best.orElse(0))
        .add("salvagesSnapshot", said.salvager(map).isPresent())
        .add("incompleteSnapshot", isIncomplete(said, map))
        .add("droppedReplicas", said.statelessReplicas(map).size())
        .add("lastIndex", best.map(server -> said.of(server).lastIndex()).orElse(0L));
  }

  private boolean mapGroupLeads(Census census) {
    Testimony said = Testimony.take(census, ClusterMap.GROUP);
    List<Integer> absent = Stream.concat(lost.stream(), said.damaged().stream()).toList();
    if (LostMajority.survives(said.rows(census.map()), absent)) {
      return true;
    }
    // Group 0 may not have had its first election.
    refound(
        census,
        said,
        said.mostUpToDate(any -> true).orElse(census.voices().getFirst().description().node()));
    return false;
  }

  private boolean partitionsLead(Census census, List<Integer> stuck) {
    ClusterMap map = census.map();
    List<Long> waiting =
        map.partitions().stream()
            .filter(LostMajority::awaitsRefounding)
            .map(Assignment::group)
            .toList();
    for (Testimony said : Testimony.take(census, waiting)) {
      // Without the word of each survivor, the best log might be missed.
      if (said.leader().isEmpty() && said.reports().size() == map.servers().size()) {
        said.bestInMap(map).ifPresent(best -> refound(census, said, best));
      }
    }
    return waiting.isEmpty()
        && Testimony.take(census, stuck.stream().map(Long::valueOf).toList()).stream()
            .allMatch(said -> said.leader().isPresent());
  }

  private void refound(Census census, Testimony said, int server) {
    Census.Voice voice = census.voice(server);
    boolean hasAll =
        census.map().servers().stream()
            .allMatch(row -> lost.contains(row.id()) || census.voice(row.id()) != null);
    if (voice == null || !hasAll || done.contains(said.group())) {
      return;
    }
    long salvageMode =
        GroupReport.SALVAGE_SNAPSHOT | (hidesOlderValues ? 0 : GroupReport.KEEP_OLDER_VALUES);
    long[] fields =
        LongStream.concat(
                salvagers.getOrDefault(said.group(), 0) == server
                    ? LongStream.of(said.group(), said.highestTerm() + 1, salvageMode)
                    : LongStream.of(said.group(), said.highestTerm() + 1),
                LongStream.concat(
                    lost.stream().mapToLong(id -> id),
                    said.damaged().stream().mapToLong(id -> id | GroupReport.DAMAGED_SERVER)))
            .toArray();
    try (NodeConnection node = AdminClient.of(voice.address(), ANSWER_TIME).connect()) {
      NodeConnection.AnswerFrame answer = node.ask(ClientCommand.REFOUND, fields);
      if (answer.code() == ClientAnswer.OK) {
        done.add(said.group());
      }
      lastRefusal = answer.code() == ClientAnswer.OK ? "" : answer.message();
      PermissionErrors.throwIfDenied(lastRefusal);
    } catch (IOException failed) {
      lastRefusal = String.valueOf(failed.getMessage());
    }
  }
}
