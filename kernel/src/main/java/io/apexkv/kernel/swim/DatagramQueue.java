package io.apexkv.kernel.swim;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Check;
import java.nio.ByteBuffer;

/** Datagrams that wait for the flush. They get their rows then, so all carry the newest beliefs. */
final class DatagramQueue {

  /** More than a round needs. What does not fit is lost, as any datagram may be. */
  static final int CAPACITY = 256;

  private final ClusterId cluster;
  private final Beliefs beliefs;
  private final ByteBuffer buffer = ByteBuffer.allocate(Datagram.MAX_BYTES);
  private final int[] kinds = new int[CAPACITY];
  private final int[] receivers = new int[CAPACITY];
  private final int[] rounds = new int[CAPACITY];
  private final int[] probers = new int[CAPACITY];
  private final int[] targets = new int[CAPACITY];
  private int size;

  DatagramQueue(ClusterId cluster, Beliefs beliefs) {
    this.cluster = cluster;
    this.beliefs = beliefs;
  }

  void add(int kind, int receiver, int round, int prober, int target) {
    Check.that(beliefs.find(receiver) != null, "datagrams go to other known servers", receiver);
    if (size < CAPACITY) {
      kinds[size] = kind;
      receivers[size] = receiver;
      rounds[size] = round;
      probers[size] = prober;
      targets[size] = target;
      size++;
    }
  }

  void emit(long nowNanos, Host host) {
    if (size == 0) {
      return;
    }
    int rows = beliefs.write(nowNanos, buffer);
    Datagram.putOrigin(buffer, cluster, beliefs.self(), rows);
    for (int i = 0; i < size; i++) {
      Datagram.putMessage(buffer, kinds[i], receivers[i], rounds[i], probers[i], targets[i]);
      host.datagram(receivers[i], buffer, 0, Datagram.row(0, rows));
    }
    size = 0;
  }
}
