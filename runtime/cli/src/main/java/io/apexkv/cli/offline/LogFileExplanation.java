package io.apexkv.cli.offline;

import io.apexkv.console.text.Facts;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.wal.LogFileScan;
import io.apexkv.kernel.store.wal.LogVisitor;
import io.apexkv.server.offline.StoppedFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reads a file of the log, and tells what is in it. */
final class LogFileExplanation implements LogVisitor {

  /** The entries of a group that a file has, truncated ones included. */
  private static final class Run {
    long firstIndex = Long.MAX_VALUE;
    long lastIndex;
    long entries;
    long bytes;
  }

  private final LogFileScan scan;
  private final Superblock superblock;
  private final Consumer<Facts> rows;
  private final Map<Long, Run> groups = new TreeMap<>();
  private List<Facts> records = new ArrayList<>();
  private String firstBatch = "none";
  private String lastBatch = "none";
  private long batches;
  private long batchBytes;
  private long damagedBytes;

  private LogFileExplanation(LogFileScan scan, Superblock superblock, Consumer<Facts> rows) {
    this.superblock = superblock;
    this.scan = scan;
    this.rows = rows;
  }

  /**
   * Explains a file.
   *
   * @param rows gets each batch of the segment that the file has
   */
  static FileExplanation of(
      StoppedFiles files, Superblock newest, FileId file, Consumer<Facts> rows) {
    LogFiles log = newest.log();
    int place = log.files().indexOf(file);
    boolean isUsed = place >= 0 && place < log.segments();
    LogFileScan scan = new LogFileScan(newest.cluster(), newest.node(), files, file);
    LogFileExplanation found = new LogFileExplanation(scan, newest, rows);
    found.read(log.first() + place);
    Facts facts = new Facts().add("kind", "log file").add("state", isUsed ? "used" : "spare");
    if (isUsed) {
      facts.add("segment", log.first() + place);
    }
    found.describe(facts);
    return new FileExplanation(found.damagedBytes == 0, facts);
  }

  /** Batches of other segments are from before the file was used again. */
  private void read(long segment) {
    while (scan.next()) {
      if (scan.isDamaged(superblock)) {
        damagedBytes += scan.bytes();
      } else if (scan.kind() == LogFileScan.Kind.BATCH && scan.segment() == segment) {
        batch();
      }
    }
  }

  private void batch() {
    firstBatch = batches == 0 ? scan.batch() : firstBatch;
    lastBatch = scan.batch();
    batches++;
    batchBytes += scan.bytes();
    records = new ArrayList<>();
    scan.visit(this);
    rows.accept(
        new Facts()
            .add("batch", scan.batch())
            .add("offset", scan.offset())
            .add("bytes", scan.bytes())
            .add("records", records));
  }

  private void describe(Facts facts) {
    List<Facts> runs = new ArrayList<>();
    groups.forEach(
        (group, run) ->
            runs.add(
                new Facts()
                    .add("group", group)
                    .add("firstIndex", run.firstIndex)
                    .add("lastIndex", run.lastIndex)
                    .add("entries", run.entries)
                    .add("entryBytes", run.bytes)));
    facts
        .add("batches", batches)
        .add("firstBatch", firstBatch)
        .add("lastBatch", lastBatch)
        .add("batchBytes", batchBytes)
        .add("damagedBytes", damagedBytes)
        .add("groups", runs);
  }

  @Override
  public void entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    Run run = groups.computeIfAbsent(group, one -> new Run());
    run.firstIndex = Math.min(run.firstIndex, firstIndex);
    run.lastIndex = firstIndex + count - 1;
    run.entries += count;
    run.bytes += length;
    record(group).add("firstIndex", firstIndex).add("lastIndex", run.lastIndex);
  }

  @Override
  public void hardState(long group, long term, long votedFor) {
    record(group).add("term", term).add("votedFor", votedFor);
  }

  @Override
  public void life(long group, long life) {
    if (life != Life.FIRST) {
      record(group).add("replica", replica(life));
    }
  }

  /** Which replica a server has in a life, for a person. */
  static String replica(long life) {
    if (life == Life.FIRST) {
      return "as formatted";
    }
    long replica = Life.replica(life, 0);
    return replica == 0 ? "dropped" : Long.toString(replica);
  }

  @Override
  public void head(long group, long lastIndex, long lastTerm) {
    record(group).add("headIndex", lastIndex).add("headTerm", lastTerm);
  }

  @Override
  public void truncate(long group, long fromIndex, long termBefore) {
    record(group).add("truncatedFrom", fromIndex);
  }

  @Override
  public void start(long group, long firstIndex, long termBefore) {
    record(group).add("startsAt", firstIndex);
  }

  private Facts record(long group) {
    Facts facts = new Facts().add("group", group);
    records.add(facts);
    return facts;
  }
}
