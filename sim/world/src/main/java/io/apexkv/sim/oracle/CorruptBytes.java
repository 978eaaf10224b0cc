package io.apexkv.sim.oracle;

import io.apexkv.sim.world.SimNode;
import java.util.Objects;

/** Fails as soon as a kernel accepts a sector that its disk returned corrupted. */
public final class CorruptBytes extends Oracle {

  public static final String NAME = "corrupt-bytes";

  CorruptBytes() {
    super(NAME);
  }

  /** Observes a process that has just started. */
  void watch(SimNode node) {
    Objects.requireNonNull(node.subject())
        .onSectorsAccepted(
            (file, fileOffset, buffer, offset, length) -> {
              long corruptAt =
                  node.disk().corruptReads().find(file, fileOffset, buffer, offset, length);
              if (corruptAt >= 0) {
                throw violation(
                    "node "
                        + node.id()
                        + " accepted the corrupt sector at offset "
                        + corruptAt
                        + " of "
                        + file);
              }
            });
  }
}
