package io.apexkv.sim.world;

import java.nio.ByteBuffer;

/**
 * An item with a bit flip in one replica's memory.
 *
 * @param originalHash the item's hash before the flip
 * @param digestDelta what the flip adds to a recomputed {@linkplain ReplicaView#stateDigest state
 *     digest}
 */
public record AlteredItem(int group, ByteBuffer key, long originalHash, long digestDelta) {}
