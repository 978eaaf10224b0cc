package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Readers that use a disk sector although its checksum is wrong. */
final class ChecksumMutants {

  static final List<Mutant> ALL =
      List.of(
          unverified(
              310,
              "table-checksum-ignored",
              "A table read accepts a sector with a wrong checksum.",
              new Edit(
                  "io.apexkv.kernel.store.lsm.BlockReader",
                  "!= Sectors.Kind.VALID",
                  "== Sectors.Kind.ZERO")),
          unverified(
              311,
              "log-checksum-ignored",
              "Only the first sector of a log batch has its checksum verified.",
              new Edit(
                  "io.apexkv.kernel.store.wal.BatchReader",
                  "offset + at) == Sectors.Kind.VALID",
                  "offset + at) != Sectors.Kind.ZERO")));

  private ChecksumMutants() {}

  private static Mutant unverified(int number, String name, String bug, Edit edit) {
    return new Mutant(
        number,
        name,
        bug,
        "Every sector is verified before its payload is used (disk-format.md).",
        List.of(edit),
        Set.of(FaultFamily.DAMAGE),
        Checker.CORRUPT_BYTES);
  }
}
