package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

/**
 * The segments of the log, and which file has each. Segments are numbered from 1 on and never
 * again. Files form a ring: those that the log needs no more are spare, and get the next segments.
 *
 * @param first number of the first segment
 * @param segments how many there are; 0 before the first boot
 * @param files those of the segments, in the log's order, then the spare ones
 */
public record LogFiles(long first, int segments, List<FileId> files) {

  /** Most files: so many that a superblock has room for them beside all groups. */
  public static final int MAX_FILES = 7_000;

  /** A log without segments. */
  public static final LogFiles NONE = new LogFiles(1, 0, List.of());

  public LogFiles {
    files = List.copyOf(files);
  }

  public boolean isEmpty() {
    return segments == 0;
  }

  /** Number of the last segment, {@code first - 1} if there is none. */
  public long last() {
    return first + segments - 1;
  }

  /** The file of a segment that exists. */
  public FileId file(long segment) {
    return files.get((int) (segment - first));
  }

  public boolean hasSpare() {
    return segments < files.size();
  }

  /** The file that the next segment gets: a spare one, or a new one, which is to be created. */
  public FileId next() {
    return hasSpare() ? files.get(segments) : unrecorded();
  }

  /** The next file to create: it has the lowest unused id. */
  public FileId unrecorded() {
    BitSet used = new BitSet();
    files.forEach(file -> used.set(Math.clamp(file.id(), 0, MAX_FILES)));
    return new FileId(FileId.Kind.WAL, used.nextClearBit(1));
  }

  /** The same log with one more spare file, the {@link #unrecorded} one. */
  public LogFiles grown() {
    List<FileId> all = new ArrayList<>(files);
    all.add(unrecorded());
    return new LogFiles(first, segments, all);
  }

  /** The same log with the next segment. */
  public LogFiles extended() {
    return new LogFiles(first, segments + 1, hasSpare() ? files : grown().files);
  }

  /** The same log, whose next segments get the spare files with the lowest numbers. */
  public LogFiles lowestFirst() {
    List<FileId> sorted = new ArrayList<>(files);
    Collections.sort(sorted.subList(segments, sorted.size()));
    return new LogFiles(first, segments, sorted);
  }

  /** The spare file with the highest id; null if there is none. */
  public @Nullable FileId releasable() {
    return hasSpare() ? Collections.max(files.subList(segments, files.size())) : null;
  }

  /** A copy without this spare file. */
  public LogFiles without(FileId spare) {
    List<FileId> fewer = new ArrayList<>(files);
    fewer.remove(spare);
    return new LogFiles(first, segments, fewer);
  }

  /** The same log from this segment on: the files of earlier ones become spare. */
  public LogFiles from(long segment) {
    int gone = (int) (segment - first);
    List<FileId> turned = new ArrayList<>(files);
    Collections.rotate(turned, -gone);
    return new LogFiles(segment, segments - gone, turned);
  }
}
