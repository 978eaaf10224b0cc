package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockStore;
import java.util.List;

/**
 * Truncates a write-ahead log that has a {@link LogLoss} after its last intact batch. Each step is
 * crash-safe:
 *
 * <pre>
 * step     what it writes                               what a boot after it finds
 * -------  -------------------------------------------  --------------------------------------
 * WAITS    nothing, until somebody can refill the log   the same loss, or the whole log
 * NOTES    the superblock: in doubt from damage, and    a log that ends before its durable
 *          a durable sequence above all old batches     batch, so it cuts again
 * WIPES    blanks over damaged blocks; lost files anew  the same
 * REJOINS  a batch. All that was cut is older than it   an intact log, and the doubt
 * </pre>
 */
final class LogTruncation {

  private enum Step {
    WAITS,
    NOTES,
    WIPES,
    REJOINS
  }

  private final LogEnd end;
  private final SuperblockStore superblocks;
  private final LogWipe wipe;
  private final Runnable wiped;

  private Step step = Step.WAITS;
  private long notedVersion;

  /** {@code wiped} runs when the log may write its next batch. */
  LogTruncation(LogEnd end, SuperblockStore superblocks, LogWipe wipe, Runnable wiped) {
    this.end = end;
    this.superblocks = superblocks;
    this.wipe = wipe;
    this.wiped = wiped;
  }

  /**
   * What a boot that has found a loss writes. It keeps all that a later boot needs to read the
   * whole log, if the bytes come back.
   *
   * @param last the last intact batch
   */
  static Superblock held(Superblock booted, BatchRef last, int segmentBytes) {
    long writtenBytes = last.sequence == 0 ? 0 : (last.segment - 1) * segmentBytes + last.end();
    // Peers may have heard any position up to the end of the last segment.
    long skippedBlocks = (booted.log().last() * segmentBytes - writtenBytes) / Sectors.BLOCK_BYTES;
    // A sector that could not be read may be zero next time, and the loss must still be known.
    long durableSequence = Math.max(booted.durableSequence(), last.sequence + 1);
    return booted
        .withDurableSequence(durableSequence)
        .with(booted.logNotes().skipping(skippedBlocks))
        .with(booted.descent().withCommittedVersions(List.of()));
  }

  LogLoss loss() {
    return Known.value(end.loss(), "a cut has a reason");
  }

  boolean waits() {
    return step == Step.WAITS;
  }

  boolean takesBatch() {
    return step == Step.REJOINS;
  }

  /**
   * Begins.
   *
   * @param mapCommitIndex up to which the rest of the log of group 0 is known to be committed
   */
  void begin(long mapCommitIndex) {
    Check.that(step == Step.WAITS, "a log is cut once in a boot");
    step = Step.NOTES;
    Superblock current = superblocks.current();
    current = current.with(current.endedDoubts().withoutDamage());
    superblocks.logDurable(BatchRef.firstOf(current.bootCounter()) - 1);
    notedVersion =
        superblocks.write(current.with(Superblock.DAMAGED).withMapCommitIndex(mapCommitIndex));
  }

  void superblockDurable() {
    if (step == Step.NOTES && superblocks.durableVersion() >= notedVersion) {
      step = Step.WIPES;
      wipe.begin(end.lostFiles(), end.blocks(), this::rejoin);
    }
  }

  private void rejoin() {
    step = Step.REJOINS;
    wiped.run();
  }
}
