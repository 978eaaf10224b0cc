package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Samples a run's peer frames and gossip, and delivers mutated copies with valid checksums. */
final class PeerFuzzer implements WorldObserver {
  private static final int DATAGRAM = -1;
  private static final int MAX_SAMPLE_BYTES = 8 << 10;
  private static final int MUTATIONS = 100;

  /** Above all real log positions. Otherwise an old frame would look like a disk rollback. */
  private static final long LOG_POSITION = 1L << 40;

  private record Message(int kind, SimNode sender, int receiver, byte[] bytes) {}

  private final Prng prng;
  private final Reservoir<Message> messages;
  private final Crc crc = new Crc();

  PeerFuzzer(Prng prng) {
    this.prng = prng;
    messages = new Reservoir<>(prng);
  }

  @Override
  public void sent(SimNode node, int peer, ByteBuffer frames, int offset, int length) {
    for (int at = offset; at < offset + length; ) {
      int bytes = PeerFrame.lengthOf(frames, at, offset + length - at);
      sample(PeerFrame.kind(frames, at), node, peer, frames.slice(at, bytes));
      at += bytes;
    }
  }

  @Override
  public void sentDatagram(SimNode node, int peer, ByteBuffer payload, int offset, int length) {
    sample(DATAGRAM, node, peer, payload.slice(offset, length));
  }

  private void sample(int kind, SimNode sender, int receiver, ByteBuffer bytes) {
    if (bytes.limit() <= MAX_SAMPLE_BYTES) {
      messages.offer(
          kind * Integer.SIZE + Integer.numberOfLeadingZeros(bytes.limit()),
          () -> new Message(kind, sender, receiver, Probe.remaining(bytes)));
    }
  }

  /** The node must not be flushed afterwards. */
  void fuzz(SimNode node, List<SimNode> senders) {
    // Replication frames come last, because they are likely to halt the node.
    List<Message> samples =
        messages.samples().stream()
            .sorted(
                Comparator.comparing(
                    each -> each.kind >= PeerFrame.APPEND && each.kind <= PeerFrame.HEARTBEAT))
            .filter(each -> each.receiver == node.id() && senders.contains(each.sender))
            .toList();
    try {
      for (Message sample : samples) {
        for (int i = 0; i < MUTATIONS; i++) {
          deliver(node, sample);
        }
      }
    } catch (InvariantViolation halt) {
      // A node may halt if a well-formed frame contradicts its state.
    }
  }

  private void deliver(SimNode node, Message sample) {
    Inputs kernel = Objects.requireNonNull(node.subject()).inputs();
    long now = node.clockNanos();
    int sender = sample.sender.id();
    if (sample.kind == DATAGRAM) {
      Corruptions.decode(
          "a datagram",
          Corruptions.any(sample.bytes, 0, prng),
          bytes -> kernel.datagram(now, sender, bytes, 0, bytes.limit()));
      return;
    }
    Corruptions.decode(
        "a peer frame",
        prng.chance(1, 8)
            ? Corruptions.overwrite(sample.bytes, 0, PeerFrame.HEADER_BYTES, prng)
            : Corruptions.any(sample.bytes, PeerFrame.HEADER_BYTES, prng),
        frame -> {
          PeerFrame.putLogPosition(frame, 0, LOG_POSITION);
          PeerFrame.seal(frame, 0, frame.limit(), crc);
          kernel.message(now, sender, frame, 0, frame.limit());
        });
  }
}
