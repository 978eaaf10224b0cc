package io.apexkv.sim.world;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.sim.disk.SectorRange;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.PlannedDamage;
import java.nio.ByteBuffer;

/**
 * Sees what happens in a world as it happens. It may look at everything. Only the observer of a
 * feature may act, and only as a client would.
 */
public interface WorldObserver {

  /** A process came to life; its kernel has seen nothing yet. */
  default void booted(SimNode node) {}

  /** A batch has ended: the kernel of this node, and no other, may have changed. */
  default void flushed(SimNode node) {}

  /**
   * A flush had no input, no effect and no budgeted work, yet the kernel wants the next one at
   * once.
   *
   * @param emptyFlushes the number of such flushes since the kernel last let its host sleep
   */
  default void spins(SimNode node, int emptyFlushes) {}

  /** A kernel sends whole frames to a peer. */
  default void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {}

  /** A node sent a gossip datagram. */
  default void sentDatagram(SimNode node, int peer, ByteBuffer payload, int offset, int length) {}

  /** A node gives a whole answer to a client's connection. */
  default void replied(SimNode node, ByteBuffer frame, int offset) {}

  /** A node gives the first answer to a request. Both buffers hold one frame, and may be kept. */
  default void answered(SimNode node, ByteBuffer request, ByteBuffer answer) {}

  /** A kernel reports something. */
  default void traced(SimNode node, Trace event, long group, long first, long second) {}

  /** A durable write has completed on a node's disk. */
  default void becameDurable(SimNode node, FileId file, long offset, int length) {}

  /** A file was synced: anything in it may have become durable. */
  default void synced(SimNode node, FileId file) {}

  /** A kernel found its disk damaged, as it was, and stops for good. */
  default void halted(SimNode node, String message) {}

  /** A process is about to die; its kernel and what is under way to its disk can still be seen. */
  default void dying(SimNode node, Subject subject, boolean losesPower) {}

  /** A process died; its disk is what the crash has left. */
  default void died(SimNode node) {}

  /** Damage has hit a spot of a node's disk. */
  default void damaged(SimNode node, PlannedDamage damage, SectorRange spot) {}

  /** A fault begins; {@code nodes} are those that it strikes, a bit each (bit 0 is node 1). */
  default void struck(Fault fault, int nodes) {}

  /** The same for a fault that strikes when the clients are done, and so can meet no work. */
  default void struckLate(Fault fault, int nodes) {}
}
