package io.apexkv.bench.rivals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Turns each PUT of a load into the transaction of Kubernetes: if the key still has the revision
 * that its writer knows, put it, else get it. It has keys of its own, and each is in one request at
 * a time, so every comparison must hold. Only for loads with one thread.
 */
public final class GuardedWrites implements Target {

  /** Above the keys of other loads. */
  private static final long FIRST_KEY = 1L << 32;

  /** A key, and the revision of its last write or 0. */
  record Known(long key, long revision) {}

  private final Target store;
  private final ArrayDeque<Known> idle = new ArrayDeque<>();

  /** There must be at least as many keys as open requests. */
  public GuardedWrites(Target store, int keys) {
    this.store = store;
    for (int key = 0; key < keys; key++) {
      idle.add(new Known(FIRST_KEY + key, 0));
    }
  }

  @Override
  public InetSocketAddress address(int index) throws IOException {
    return store.address(index);
  }

  @Override
  public Wire wire(Load load) {
    return new EtcdWire(load, "127.0.0.1", idle);
  }

  @Override
  public List<Server> servers() {
    return store.servers();
  }
}
