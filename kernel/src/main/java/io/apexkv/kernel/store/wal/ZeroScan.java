package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Sectors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the zeros that an earlier release has left in the files of an undamaged log. No block with
 * a sector of zeros is part of a batch there, so {@linkplain Sectors#blanks blanks} may replace it.
 * One read may be wrong, so two must agree.
 */
final class ZeroScan {

  private final LogWindow window;
  private final ArrayDeque<FileId> files;
  private final Consumer<List<DamagedRange>> ended;
  private final List<DamagedRange> blocks = new ArrayList<>();

  ZeroScan(LogWindow window, List<FileId> files, Consumer<List<DamagedRange>> ended) {
    this.window = window;
    this.files = new ArrayDeque<>(files);
    this.ended = ended;
  }

  void begin() {
    if (files.isEmpty()) {
      ended.accept(blocks);
    } else {
      window.read(files.remove(), 0, this::look);
    }
  }

  private void look() {
    BitSet first = zeros();
    if (first.isEmpty()) {
      resume();
    } else {
      window.read(window.file(), window.offset(), () -> lookAgain(first));
    }
  }

  private void lookAgain(BitSet first) {
    first.and(zeros());
    for (int sector = first.nextSetBit(0); sector >= 0; sector = first.nextSetBit(sector + 1)) {
      long offset = window.offset() + (long) sector * Sectors.SECTOR_BYTES;
      DamagedRange.addBlock(blocks, window.file(), offset);
    }
    resume();
  }

  /** By sector of the window. */
  private BitSet zeros() {
    BitSet zeros = new BitSet();
    for (int at = 0; at < window.bytes(); at += Sectors.SECTOR_BYTES) {
      zeros.set(at / Sectors.SECTOR_BYTES, Sectors.isZero(window.buffer(), at));
    }
    return zeros;
  }

  private void resume() {
    int next = window.offset() + window.bytes();
    if (next < window.segmentBytes()) {
      window.read(window.file(), next, this::look);
    } else {
      begin();
    }
  }
}
