package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;

/** Where the groups of a node draft their transactions. Drafts take much heap, so they share it. */
public final class Drafts {

  final Placement placement;

  /** For all short transactions. */
  final Draft draft = new Draft();

  /** Of the last transaction of any group. Its answer is sent before another one is applied. */
  ByteBuffer results = ByteBuffer.allocate(0);

  /** Long ones take turns: the one that has its draft, and whether another waits. */
  @Nullable LongTransaction holder;

  boolean isWanted;

  public Drafts(Placement placement) {
    this.placement = placement;
  }
}
