package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The policy that a restored cluster begins with. Like {@link RestoredKeyspaces}, it is an item of
 * group 0 that each founder puts into its first map, so it holds before the first request.
 *
 * @param policy names no voters, because the servers are new. Its copies may be {@link
 *     #DEFAULT_COPIES}
 * @param version the index of the snapshot that a restore has written
 */
public record RestoredPolicy(Policy policy, long version) {

  /** In place of a number of copies: as many as in a new cluster with these founders. */
  public static final int DEFAULT_COPIES = 0;

  /** The policy of the founders' implied map, which needs no item. */
  public static final Policy DEFAULT = new Policy(DEFAULT_COPIES, Policy.DEFAULT_DEAD_AFTER_MILLIS);

  private static final byte[] KEY = "restored policy".getBytes(StandardCharsets.US_ASCII);

  /**
   * What a backup saves of a map. Up to three copies are a choice only in a cluster with more
   * servers: one that shrinks lowers the number by itself.
   */
  public static Policy savedOf(ClusterMap map) {
    Policy policy = map.policy().withoutObsoleteFlags();
    int members = 0;
    for (ServerRow server : map.servers()) {
      members += server.isMember() ? 1 : 0;
    }
    boolean isDefault = policy.copies() <= Policy.DEFAULT_COPIES && members <= policy.copies();
    return new Policy(
        isDefault ? DEFAULT_COPIES : policy.copies(), policy.deadAfterMillis(), 0, policy.flags());
  }

  /** The item of group 0 for a saved policy. It fills the buffer. */
  public static ByteBuffer item(Policy policy, long index) {
    ByteBuffer value = MapCodec.encode(new MapChange.SetPolicy(policy));
    return RestoredKeyspaces.item(ByteBuffer.wrap(KEY), value, index);
  }

  /** Reads the restored policy; null if group 0 has none. */
  static @Nullable RestoredPolicy in(Engine engine) {
    ByteBuffer key = ByteBuffer.wrap(KEY);
    ValueRef value = new ValueRef();
    return engine.get(engine.hash(key, 0, KEY.length), key, 0, KEY.length, value)
            && MapCodec.decodeChange(value.buffer(), value.offset(), value.length())
                instanceof MapChange.SetPolicy(Policy saved)
        ? new RestoredPolicy(saved, value.changed())
        : null;
  }

  /** The founders' map with this policy. */
  ClusterMap applyTo(ClusterMap ofFounders) {
    int copies = policy.copies() == DEFAULT_COPIES ? ofFounders.policy().copies() : policy.copies();
    return ofFounders.with(new Policy(copies, policy.deadAfterMillis(), 0, policy.flags()));
  }
}
