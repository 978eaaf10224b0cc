package io.apexkv.sim.world;

import java.nio.ByteBuffer;

/**
 * An item of which a bit has flipped in the memory of one replica.
 *
 * @param rightHash of the item as it was stored
 * @param stateShift what the flip adds to a {@linkplain ReplicaView#stateDigest digest of the
 *     state} that is taken anew
 */
public record AlteredItem(int group, ByteBuffer key, long rightHash, long stateShift) {}
