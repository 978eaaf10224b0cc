package io.apexkv.kernel.state;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;

/** Scratch space for evaluating transactions. It takes much heap, so a node's groups share it. */
public final class TransactionWorkspace {

  final Placement placement;
  public final TxnPrefetcher prefetcher;

  /** For the items that the current long transaction reads ahead. */
  final MultiGet.Pool readAhead;

  /** For all short transactions. */
  final Draft draft = new Draft(new Clauses().allowLinks());

  /** The results of the last transaction of any group. They are sent before the next is applied. */
  ByteBuffer results = ByteBuffer.allocate(0);

  /** Long transactions run one at a time: the current one, and whether another waits. */
  @Nullable LongTransaction holder;

  boolean isWanted;

  /** Set when any group gets one of its {@link TxnRecords}, so that an idle node scans none. */
  public boolean mayHaveTxnRecords;

  /** Set when any group gets a proxy lease, so that a node without any polls none. */
  public boolean mayHaveProxies;

  public TransactionWorkspace(Placement placement, Knobs knobs) {
    prefetcher = new TxnPrefetcher(placement, knobs);
    this.placement = placement;
    readAhead = new MultiGet.Pool(knobs, Knob.PINNED_BYTES);
  }
}
