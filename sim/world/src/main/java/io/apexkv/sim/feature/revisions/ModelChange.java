package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.kernel.base.Nullable;
import java.util.List;

/** A watch event in the MVCC reference model: a key's new version, and its previous version. */
record ModelChange(ModelVersion version, @Nullable ModelVersion previous) {
  static ModelChange of(KeyChange actual) {
    KeyVersion previous = actual.previous();
    return new ModelChange(
        ModelVersion.of(actual.version()), previous == null ? null : ModelVersion.of(previous));
  }

  static List<ModelVersion> versions(List<ModelChange> changes) {
    return changes.stream().map(ModelChange::version).toList();
  }
}
