package io.apexkv.tools.chaos;

import static io.apexkv.kernel.store.io.Sectors.SECTOR_BYTES;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.server.disk.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Picks a sector to corrupt among the written sectors in a node's files of one kind. Most bytes of
 * a data directory are unwritten or obsolete, so a blind choice would seldom matter.
 *
 * @param all the sectors, ascending by sequence
 */
record WrittenSectors(List<Stamped> all) {

  /** A sector, and the sequence of the batch, snapshot or superblock that it is a part of. */
  record Stamped(FileId file, long offset, long sequence) {}

  static WrittenSectors read(Path directory, FileId.Kind kind) throws IOException {
    return read(directory, file -> file.kind() == kind);
  }

  static WrittenSectors read(Path directory, Predicate<FileId> files) throws IOException {
    List<Stamped> all = new ArrayList<>();
    for (FileId file : FileNames.sizes(directory).keySet()) {
      ByteBuffer bytes = files.test(file) ? bytes(directory, file) : ByteBuffer.allocate(0);
      for (int at = 0; at + SECTOR_BYTES <= bytes.limit(); at += SECTOR_BYTES) {
        if (Sectors.sequence(bytes, at) != 0) {
          all.add(new Stamped(file, at, Sectors.sequence(bytes, at)));
        }
      }
    }
    all.sort(Comparator.comparingLong(Stamped::sequence));
    return new WrittenSectors(all);
  }

  private static ByteBuffer bytes(Path directory, FileId file) throws IOException {
    try {
      return ByteBuffer.wrap(Files.readAllBytes(directory.resolve(FileNames.of(file))));
    } catch (NoSuchFileException deletedMeanwhile) {
      return ByteBuffer.allocate(0);
    }
  }

  /**
   * Chooses among all sectors, among the newer ones, or among those of the last write.
   *
   * @return empty if there is none
   */
  Optional<Stamped> choose(RandomGenerator random) {
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Stamped last = all.getLast();
    int older = (int) all.stream().filter(one -> one.sequence() < last.sequence()).count();
    int end = all.size();
    int begin =
        switch (random.nextInt(4)) {
          case 0 -> 0;
          case 1 -> older;
          default -> end - end / 8 - 1;
        };
    return Optional.of(all.get(random.nextInt(begin, end)));
  }

  /** Another sector of the same file; empty if it has only this one. */
  Optional<Stamped> besides(Stamped sector, RandomGenerator random) {
    List<Stamped> others =
        all.stream()
            .filter(one -> one.file().equals(sector.file()) && !one.equals(sector))
            .toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(others.get(random.nextInt(others.size())));
  }
}
