package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceCodec;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.ring.CopyPlacement;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The quorum keyspaces that a restored cluster begins with. A restore does not know the servers, so
 * it can't write a map. It leaves the settings in group 0, from which each founder computes the
 * same first map. Each founder has all keys, and removes those of partitions that it does not get.
 *
 * @param version the index of the snapshot that a restore has written
 */
public record RestoredKeyspaces(KeyspaceTable table, long version) {

  private static final String KEY = "restored keyspaces";

  /** The item of group 0 for some keyspaces, which get the ids from 1 on. It fills the buffer. */
  public static ByteBuffer item(List<KeyspaceSettings> keyspaces, long index) {
    KeyspaceTable table = KeyspaceTable.NONE;
    for (KeyspaceSettings settings : keyspaces) {
      table = table.with(Keyspace.unplaced(table.highest() + 1, settings));
    }
    return item(key(), KeyspaceCodec.encode(table), index);
  }

  /** Encodes an item of group 0's restored snapshot. Key and value fill their buffers. */
  static ByteBuffer item(ByteBuffer key, ByteBuffer value, long index) {
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(key.capacity(), value.capacity()));
    Items.begin(item, 0, key, 0, key.capacity(), value.capacity());
    Items.setHistory(item, 0, index, index);
    return item.put(Items.valueOffset(item, 0), value, 0, value.capacity());
  }

  /** Reads the restored keyspaces; null if group 0 has none. */
  static @Nullable RestoredKeyspaces in(Engine engine) {
    ByteBuffer key = key();
    ValueRef value = new ValueRef();
    KeyspaceTable table =
        engine.get(engine.hash(key, 0, KEY.length()), key, 0, KEY.length(), value)
            ? KeyspaceCodec.decodeTable(value.buffer(), value.offset(), value.length())
            : null;
    return table == null ? null : new RestoredKeyspaces(table, value.changed());
  }

  private static ByteBuffer key() {
    return ByteBuffer.wrap(KEY.getBytes(StandardCharsets.US_ASCII));
  }

  /** Why this many founders can't host these keyspaces; empty if they can. */
  String problem(int founders) {
    for (Keyspace keyspace : table.rows()) {
      int copies = keyspace.settings().copies();
      if (copies > founders) {
        return "the restored keyspace '"
            + keyspace.name()
            + "' has "
            + copies
            + " copies, but the new cluster has "
            + (founders == 1 ? "1 node" : founders + " nodes")
            + ". Restore at least "
            + copies
            + " nodes into new directories, and name them all in --peers";
      }
    }
    return "";
  }

  /** The first map. Only founders have the keys, so no later server may get the first copies. */
  ClusterMap placeIn(ClusterMap ofFounders) {
    KeyspaceTable placed = table;
    for (Keyspace keyspace : table.rows()) {
      List<List<Integer>> copies = CopyPlacement.of(keyspace, ofFounders.servers());
      placed = placed.with(keyspace.placed(copies, copies));
    }
    return ofFounders.with(placed);
  }
}
