package io.apexkv.cli.server;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.RangeText;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex salvage}: gives up the keys of which no replica has an intact copy. */
@Command(
    name = "salvage",
    description = {
      "Gives up corrupt keys that have no intact copy, and keeps all other keys.",
      "Without --accept-loss this is a dry run that lists the key ranges. Run 'apex scrub --wait'"
          + " first, so that all corruption is known. The servers first save a checkpoint of their"
          + " data directories in the subdirectory set-aside.",
      "An affected partition pauses while its leader reads all its keys, and its other replicas"
          + " fetch a snapshot. An affected history keyspace is compacted."
    },
    exitCodeList = {
      "0:No key range lacks an intact copy now.",
      "1:It timed out, more ranges are lost, or a server could not save its checkpoint.",
      MapCommand.NO_ANSWER_TEXT,
      "64:--accept-loss is missing, a replica is unreachable, or the cluster refuses."
    },
    footer = {"  ./apex salvage", "  ./apex salvage --accept-loss"})
public final class SalvageCommand extends RecoveryCommand {

  /** The lost ranges of one partition, as its leader reports them. */
  private record Loss(Testimony said, Census.Voice leader, List<CorruptRange> ranges) {}

  @Option(names = "--accept-loss", description = "Confirms that the unreadable keys are deleted.")
  private boolean acceptsLoss;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "600",
      description = "How long to wait for the replicas. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds;

  @Override
  void checkOptions() {
    checkTimeout(timeoutSeconds);
  }

  @Override
  void run(Census census) {
    RepairStatus repairs = census.repairs();
    List<Long> groups =
        repairs.lostRanges().stream()
            .map(CorruptRange::group)
            .filter(Config::isPartition)
            .distinct()
            .sorted()
            .toList();
    List<Loss> losses =
        Testimony.take(census, groups).stream().map(said -> loss(census, repairs, said)).toList();
    LostCopies copies = LostCopies.of(census, repairs);
    List<CorruptRange> ranges = new ArrayList<>(copies.ranges());
    losses.forEach(loss -> ranges.addAll(loss.ranges));
    if (ranges.isEmpty()) {
      requireAllReports(census.map(), repairs);
      List<String> sentences = new ArrayList<>(Outlook.asSentences(repairs.problems("server")));
      sentences.addFirst("No key range is known to lack an intact copy.");
      say(facts(ranges, false), sentences);
      return;
    }
    if (!acceptsLoss) {
      say(facts(ranges, false), warning(ranges, census.map()));
      throw new UserMistake(
          "nothing was changed.", "If you are sure: " + pasted("salvage --accept-loss"));
    }
    setFilesAside(
        census,
        server ->
            copies.areOn(server)
                || losses.stream().anyMatch(loss -> replicas(loss.said).contains(server)));
    Map<Long, Long> entries = new TreeMap<>();
    losses.forEach(loss -> entries.put(loss.said.group(), propose(loss)));
    copies
        .byServer()
        .forEach((server, lost) -> send(Objects.requireNonNull(census.voice(server)), 0, lost));
    Census now =
        poll(
            census,
            next -> isDone(next, entries, copies) || hasNewLoss(next, losses, copies),
            _ -> "waiting for the replicas",
            Duration.ofSeconds(timeoutSeconds));
    if (!isDone(now, entries, copies)) {
      throw new UserMistake(
          ExitCodes.FAILED,
          hasNewLoss(now, losses, copies)
              ? "more key ranges have no intact copy."
              : "not done after " + timeoutSeconds + " s; the cluster continues by itself.",
          "To see what is left: " + pasted("salvage"));
    }
    List<String> result = list("Given up: ", ranges);
    result.add("The lost keys are absent, and can be written. The remaining keys are unchanged.");
    if (!losses.isEmpty()) {
      result.addAll(tornTransactionWarning(census.map()));
    }
    say(facts(ranges, true), result);
  }

  /** A silent server may be the only one to know of a loss. */
  private static void requireAllReports(ClusterMap map, RepairStatus repairs) {
    for (ServerRow server : map.servers()) {
      if (server.isMember()
          && server.state() != ServerRow.State.LOST
          && !repairs.reports().containsKey(server.id())) {
        throw new UserMistake(
            "no lost key range is known, but server " + server.id() + " does not answer.",
            "Start it. If it is permanently lost, run 'apex server replace' first.");
      }
    }
  }

  private static Loss loss(Census census, RepairStatus repairs, Testimony said) {
    int leader = said.leader().orElse(0);
    Census.Voice voice = census.voice(leader);
    if (voice == null) {
      throw new UserMistake(
          "partition " + said.group() + " has corrupt keys, but no leader.",
          "Start the servers that are down, or see 'apex explain'.");
    }
    for (Row replica : said.rows(census.map())) {
      ServerRow server = census.map().server(replica.server());
      boolean isReachable =
          said.reports().containsKey(replica.server())
              && (replica.server() == leader
                  || voice.report().connected().contains(replica.server()));
      if (!isReachable && server != null && server.state() != ServerRow.State.LOST) {
        throw new UserMistake(
            "server %d is unreachable, and may have an intact copy of partition %d."
                .formatted(server.id(), said.group()),
            "Start it. If it is permanently lost, run 'apex server replace' first.");
      }
    }
    List<CorruptRange> ranges = lostRanges(repairs, voice, said.group());
    if (ranges.isEmpty()) {
      throw new UserMistake(
          "the leader of partition " + said.group() + " may still have an intact copy.",
          "Run 'apex scrub --wait', then repeat the command.");
    }
    return new Loss(said, voice, ranges);
  }

  private static List<CorruptRange> lostRanges(
      RepairStatus repairs, Census.Voice server, long group) {
    return repairs.of(server.description().node()).lostRanges().stream()
        .filter(range -> range.group() == group)
        .toList();
  }

  private static List<Integer> replicas(Testimony said) {
    return said.servers(report -> report.replica() != 0);
  }

  private List<String> warning(List<CorruptRange> ranges, ClusterMap map) {
    List<String> sentences = list("No intact copy: ", ranges);
    sentences.add(
        "The keys of these ranges that no replica can read will be deleted, also their older"
            + " values. Keys outside the ranges stay. Watches on these partitions end, and an"
            + " affected history keyspace is compacted.");
    if (ranges.stream().anyMatch(range -> range.group() == Config.LOCAL_GROUP)) {
      sentences.add(
          "If a quorum keyspace has lost a whole table or its key index, the lost keys are unknown."
              + " Every key of these hash slots whose value may be outdated is then deleted.");
    }
    if (ranges.stream().anyMatch(range -> Config.isPartition(range.group()))) {
      sentences.add(
          "INTACT keys of these ranges are deleted too, if they are in older tables and no peer can"
              + " supply them: about 1 % of them, or ALL if the whole table or its Bloom filter is"
              + " lost. Their values may be outdated. 'apex export --data-dir' extracts plain keys"
              + " from the checkpoint.");
      sentences.addAll(tornTransactionWarning(map));
    }
    sentences.add(setAsideNotice());
    return sentences;
  }

  private static List<String> list(String label, List<CorruptRange> ranges) {
    return new ArrayList<>(
        ranges.stream().map(range -> label + RangeText.of(range) + ".").toList());
  }

  /** Returns the index of the entry. */
  private long propose(Loss loss) {
    long replica = loss.said.of(loss.leader.description().node()).replica();
    return send(loss.leader, replica, loss.ranges);
  }

  private long send(Census.Voice server, long replica, List<CorruptRange> ranges) {
    List<KeySpan> spans =
        ranges.stream().map(range -> new KeySpan(range.from(), range.to(), false)).toList();
    ByteBuffer salvage = new Salvage(replica, spans).encode();
    ByteBuffer payload = ByteBuffer.allocate(Long.BYTES + salvage.remaining());
    payload.putLong(ranges.getFirst().group()).put(salvage).flip();
    String remedy = "To see what is left: " + pasted("salvage");
    try (NodeConnection node = AdminClient.of(server.address(), ANSWER_TIME).connect()) {
      NodeConnection.AnswerFrame answer = node.ask(ClientCommand.SALVAGE, payload);
      if (answer.code() != ClientAnswer.INDEX) {
        throw new UserMistake(
            "the cluster refuses: " + ErrorWord.sentence(answer.message()) + ".", remedy);
      }
      return answer.payload().getLong(0);
    } catch (IOException failed) {
      throw new UserMistake(
          ExitCodes.FAILED, "the server did not answer: " + failed.getMessage() + ".", remedy);
    }
  }

  /** Whether all replicas are past the entries, which are given by group, and are intact. */
  private static boolean isDone(Census census, Map<Long, Long> entries, LostCopies copies) {
    RepairStatus repairs = census.repairs();
    for (Testimony said : Testimony.take(census, List.copyOf(entries.keySet()))) {
      long index = entries.getOrDefault(said.group(), 0L);
      boolean isApplied =
          census.voices().stream()
              .filter(voice -> replicas(said).contains(voice.description().node()))
              .flatMap(voice -> voice.description().groups().stream())
              .allMatch(group -> group.group() != said.group() || group.applied() >= index);
      boolean isIntact = repairs.nodesWith(damage -> damage.concerns(said.group())).isEmpty();
      if (said.leader().isEmpty() || !isApplied || !isIntact) {
        return false;
      }
    }
    return copies.areGivenUp(repairs);
  }

  /** The leader's scan may find further corruption. A range shrinks only at its start. */
  private static boolean hasNewLoss(Census census, List<Loss> losses, LostCopies copies) {
    RepairStatus repairs = census.repairs();
    for (Loss loss : losses) {
      for (CorruptRange range : lostRanges(repairs, loss.leader, loss.said.group())) {
        if (loss.ranges.stream().noneMatch(known -> known.to().equals(range.to()))) {
          return true;
        }
      }
    }
    return copies.hasNewLoss(repairs);
  }

  private Facts facts(List<CorruptRange> ranges, boolean isDone) {
    return new Facts()
        .add("salvaged", isDone)
        .add("ranges", ranges.stream().map(RangeText::facts).toList())
        .add("setAside", setAsideFacts());
  }
}
