package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.kernel.base.Nullable;
import java.util.List;

/** One change of a key, and the version that it replaces. */
record ModelChange(ModelVersion version, @Nullable ModelVersion previous) {
  static ModelChange of(KeyChange told) {
    KeyVersion previous = told.previous();
    return new ModelChange(
        ModelVersion.of(told.version()), previous == null ? null : ModelVersion.of(previous));
  }

  static List<ModelVersion> versions(List<ModelChange> changes) {
    return changes.stream().map(ModelChange::version).toList();
  }
}
