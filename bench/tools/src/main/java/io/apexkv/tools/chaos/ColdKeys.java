package io.apexkv.tools.chaos;

import io.apexkv.admin.MapClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keys that are written once, half of them in a quorum keyspace. The clients of a run overwrite
 * their keys all the time, so the history would not show that a repair has lost old data.
 */
final class ColdKeys {

  private static final KeyspaceSettings KEYSPACE =
      new KeyspaceSettings("cold", 3, 2, 2, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS);

  private record Key(String name, boolean isQuorum) {
    String value() {
      return (name + " ").repeat(100);
    }
  }

  private final ApexClient client;
  private final List<Key> acknowledged = new ArrayList<>();
  private int tried;

  /** Creates the keyspace. */
  ColdKeys(MapClient cluster, ApexClient client) {
    this.client = client;
    cluster.change(new MapChange.CreateKeyspace(KEYSPACE));
  }

  /** Tries to write more keys. */
  void write(int count) {
    try {
      for (int i = 0; i < count; i++) {
        tried++;
        Key key = new Key("cold-" + tried, tried % 2 == 0);
        if (key.isQuorum()) {
          client.keyspace(KEYSPACE.name()).put(key.name(), key.value());
        } else {
          client.put(key.name(), key.value());
        }
        acknowledged.add(key);
      }
    } catch (ApexException notAcknowledged) {
      // Nothing is promised for this key. The next call tries others.
    }
  }

  int count() {
    return acknowledged.size();
  }

  /** The acknowledged keys that are missing or have a wrong value. Throws if a read fails. */
  List<String> lost() {
    List<String> lost = new ArrayList<>();
    for (Key key : acknowledged) {
      Optional<String> value =
          key.isQuorum()
              ? client.keyspace(KEYSPACE.name()).get(key.name())
              : client.get(key.name());
      if (!value.equals(Optional.of(key.value()))) {
        lost.add(key.name());
      }
    }
    return lost;
  }
}
