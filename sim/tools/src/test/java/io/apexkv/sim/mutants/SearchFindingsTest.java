package io.apexkv.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plans in which a campaign found a bug; each file says which. A plan must pass, and must still
 * reach the state in which the bug's fix matters. A probe, compiled into the fixed code, reports
 * that state.
 */
class SearchFindingsTest {
  /**
   * A saved plan and its probe.
   *
   * @param statement the start of the statement that the probe precedes
   * @param condition a Java expression without side effects
   */
  record Finding(String name, String className, String statement, String condition) {
    Edit probe() {
      String report = ProbedRun.class.getName() + ".reach(\"" + name + "\");";
      return new Edit(
          "io.apexkv." + className, statement, "if (" + condition + ") " + report + statement);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Finding> quick() {
    return Stream.of(
        new Finding(
            "accusers-come-one-after-another",
            "kernel.cluster.PeerRejectionHandler",
            "if (accusers > 1 &&",
            "accusers < 2 && guard.peers().stream().filter(one -> one.lastAccusation > 0).count() >"
                + " 1"),
        new Finding(
            "read-sees-a-later-transaction",
            "kernel.route.ForwardLine",
            "lost.addFirst(last);",
            "last.read && !last.answered && !written.containsKey(place) &&"
                + " multiKeyWriters.containsKey(last.request.origin)"),
        new Finding(
            "busy-loop-with-confirmed-reads",
            "kernel.raft.Group",
            "if (readIndex.hasFates() &&",
            "readIndex.hasFates() && view.isLoading()"),
        new Finding(
            "no-space-to-fetch-a-group",
            "kernel.node.DiskSpaceManager",
            "return Math.min(plannedBytes,",
            "isFetching.test(group) && payloadBytes < replaceableBytes && payloadBytes >"
                + " snapshots.replaceableBytes(group, spaceBytes - workBytes)"),
        new Finding(
            "tombstones-outgrow-the-snapshot",
            "kernel.store.lsm.version.TransferRetention",
            "return holds.removeIf(",
            "holds.stream().map(hold -> hold.runs).anyMatch(condition)"),
        new Finding(
            "runs-pile-up-inside-an-entry",
            "kernel.store.lsm.CompactionScheduler",
            "long spareBytes = chosen.",
            "context.files().space().isLow() && !stallsFlush(best) &&"
                + " snapshots.isChanging(best.versions.group())"),
        new Finding(
            "snapshot-retry-after-compaction",
            "kernel.store.snapshot.Snapshots",
            "// A snapshot that releases tables",
            "retryAtNanos != TimerQueue.NONE"),
        new Finding(
            "snapshot-of-a-lost-server",
            "sim.oracle.SnapshotImage",
            "if (known != StateDigests.UNKNOWN",
            "known != digests.known(group, index) && !digests.isSame(node, group, state,"
                + " digests.known(group, index))"),
        new Finding(
            "last-resort-snapshot-without-tables",
            "sim.oracle.SnapshotImage",
            "exemptions.accept(Exemption.MISSING_TABLE);",
            "true"),
        new Finding(
            "compact-revision-fills-small-disk",
            "sim.feature.revisions.SpaceReclamationCheck",
            "context.world().mark(Exemption.SECOND_COMPACTION);",
            "context.isSomeDiskFull() && kept.size() > 100"),
        new Finding(
            "flush-starves-compactions",
            "kernel.store.lsm.FlushScheduler",
            "next = each;",
            "next != null && next != each"),
        new Finding(
            "tombstones-before-a-missed-value",
            "kernel.quorum.Forgetting",
            "return mayForget",
            "mayForget && caughtUp < now.closed()"),
        new Finding(
            "parked-file-vanishes-unnoticed",
            "sim.oracle.ParkedFileImage",
            "if (parked != null && parked.life == life",
            "parked != null && parked.has(index, term) && !image.files().contains(file)"),
        new Finding(
            "tombstones-of-absent-keys", "kernel.quorum.Pull", "oldestOmitted = time <=", "true"),
        new Finding(
            "half-created-log-file",
            "kernel.store.wal.Segments",
            "disk.delete(files.unrecorded(), cleared);",
            "files.from(begin).hasSpare()"),
        new Finding(
            "log-file-before-a-burst",
            "kernel.node.DiskSpaceManager",
            "LogLimit limit = wal.limit();",
            "!isReplaying && maxFiles < maxFiles(0) && wal.isFull()"),
        new Finding(
            "compaction-during-a-fetch",
            "kernel.store.lsm.CompactionScheduler",
            "if (target.versions.isSaved(run))",
            "snapshots.isFetching(id) && target.versions.isSaved(run)"),
        new Finding(
            "ballast-in-a-loop",
            "kernel.node.DiskSpaceManager",
            "return freeBytes() < (spareBytes < segmentBytes",
            "spareBytes >= segmentBytes && freeBytes() >= wantedBytes && freeBytes() <"
                + " Math.max(segmentBytes, spareBytes / 2)"),
        new Finding(
            "ballast-for-a-table-too-large",
            "kernel.node.DiskSpaceManager",
            "return !space.isKnown() || freeBytes() + ballast.bytes()",
            "ballast.bytes() > 0 && freeBytes() + ballast.bytes() + snapshots.idleBytes() < bytes"),
        new Finding(
            "scrub-restarted-forever",
            "kernel.store.scrub.Scrubber",
            "isDemanded = !isQueued;",
            "isQueued"),
        new Finding(
            "scrubs-keep-some-group-busy",
            "sim.feature.raft.RaftFeature",
            "converged.set(group,",
            "found == null && divergenceOf(group, false) != null"),
        new Finding(
            "spare-log-file-on-a-full-disk",
            "kernel.store.wal.Segments",
            "releasing = spare;",
            "spare.id() != files.files().size()"),
        new Finding(
            "ballast-for-a-range-deletion",
            "kernel.node.DiskSpaceManager",
            "if (heldBytes() < neededBytes &&",
            "heldBytes() < neededBytes && heldBytes() >= needs.minBytes() + workBytes"),
        new Finding(
            "lost-keyspace-after-a-restart",
            "sim.feature.healing.DiskCorruptionFeature",
            "scrubs.ended(node.id());",
            "!isRepairing(node) && isReplaying(node)"));
  }

  static Stream<Finding> slow() {
    return Stream.of(
        new Finding(
            "backup-outlasts-the-model",
            "sim.feature.revisions.MvccRestoreCheck",
            "context.await(",
            "context.isBackupRunning()"),
        new Finding(
            "hot-key-client-on-a-slow-link",
            "sim.feature.crosspartition.HotKeys",
            "if (!context.world().exempts(Exemption.DELAYED",
            "!isStarved"),
        new Finding(
            "compaction-begins-with-garbage",
            "kernel.store.lsm.TableWriteJob",
            "hasMore = next == TableSource.Next.SKIPPED",
            "next == TableSource.Next.SKIPPED"),
        new Finding(
            "lease-keys-of-a-later-revision",
            "kernel.mvcc.MvccReader",
            "if (!hasBegun || isOutdated())",
            "hasBegun && clause.kind() == RevisionClause.LEASE && metadata.admit(request) =="
                + " RevisionAnswer.OK && (mayMeetPartialEntry() || metadata.revision >"
                + " answer().getLong(RevisionAnswer.REVISION_AT))"),
        new Finding(
            "purge-with-a-small-window",
            "kernel.quorum.Cleaner",
            "if (lastIndex <= log.appliedIndex()) { // else",
            "lastIndex > log.appliedIndex()"),
        new Finding(
            "sparse-tails-take-the-working-space",
            "kernel.store.lsm.LsmStore",
            "return Math.max(0, bytes - TableSizes.minTableBytes(",
            "files.space().isLow() && bytes > 2 * TableSizes.minTableBytes(config.limits())"),
        new Finding(
            "deletion-backlog-on-a-full-disk",
            "kernel.store.lsm.LsmStore",
            "return flushes.memoryBytes() +",
            "slabs.acceptedBytes() > workBytes() / 16"),
        new Finding(
            "fetched-garbage-fills-the-disk",
            "kernel.store.lsm.CompactionScheduler",
            "bytes = bytes * 3 / 4",
            "space.canSpare(bytes * 3 / 4 + spareBytes)"),
        new Finding(
            "compactions-after-the-last-write",
            "sim.feature.tables.TableLeakCheck",
            "if (event == Trace.SNAPSHOT_FETCHED)",
            "event == Trace.MERGED && !unusedOf(node.id()).isEmpty()"));
  }

  private static List<Edit> probes() {
    return Stream.concat(quick(), slow()).map(Finding::probe).toList();
  }

  /** One simulator has all probes. It is compiled on first use. */
  static final class Probed {
    @SuppressWarnings("unchecked") // the loader has its own ProbedRun class
    static final BiPredicate<String, String> RUN =
        (BiPredicate<String, String>)
            new MutantCompiler(name -> Optional.of(source(name)))
                .loader(probes(), false)
                .newInstance(ProbedRun.class.getName());
  }

  private static String source(String className) {
    String module = className.startsWith("io.apexkv.sim.") ? "../world" : "../../kernel";
    return read(module + "/src/main/java/" + className.replace('.', '/') + ".java");
  }

  private static String read(String file) {
    try {
      return Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  @Tag("check")
  void eachProbeFitsItsSource() {
    for (Edit probe : probes()) {
      String source = source(probe.className());
      assertNotEquals(source, probe.in(source));
    }
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("quick")
  void passesAndReachesItsPath(Finding finding) {
    String file = "src/test/resources/findings/" + finding + ".scenario";
    assertTrue(
        Probed.RUN.test(finding.name, read(file)),
        file
            + " no longer reaches its probe in "
            + finding.className
            + ". Change the plan until it does.");
  }

  @Tag("full")
  @Tag("long")
  @ParameterizedTest
  @MethodSource("slow")
  void aSlowPlanPassesAndReachesItsPath(Finding finding) {
    passesAndReachesItsPath(finding);
  }
}
