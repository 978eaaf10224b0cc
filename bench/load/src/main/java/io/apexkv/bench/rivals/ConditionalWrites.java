package io.apexkv.bench.rivals;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Turns each PUT of a load into Kubernetes' compare-and-swap transaction: put the key if its
 * revision is the expected one, else get it. It uses private keys, each in one request at a time,
 * so every comparison must succeed. Only for single-threaded loads.
 */
public final class ConditionalWrites implements Target {

  /** Above the keys of other loads. */
  private static final long FIRST_KEY = 1L << 32;

  /** A key, and the revision of its last write or 0. */
  record KeyRevision(long key, long revision) {}

  private final Target store;
  private final ArrayDeque<KeyRevision> idle = new ArrayDeque<>();

  /** There must be at least as many keys as requests in flight. */
  public ConditionalWrites(Target store, int keys) {
    this.store = store;
    for (int key = 0; key < keys; key++) {
      idle.add(new KeyRevision(FIRST_KEY + key, 0));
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
