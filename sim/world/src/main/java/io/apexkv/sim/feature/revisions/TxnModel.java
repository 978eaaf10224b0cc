package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryStep;
import io.apexkv.client.history.KeyComparison;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.RangeQuery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/** A reference implementation of one transaction, by etcd's rules. It assumes leases are alive. */
final class TxnModel {
  /** The response fields of one step. */
  record Effect(long revision, int changes, boolean held) {}

  /** A read that ran, and all keys at that moment. */
  record ReadView(RangeQuery query, List<ModelVersion> keys) {}

  private final long revision;
  private final List<ModelVersion> before;
  private final TreeMap<String, ModelVersion> keys = new TreeMap<>();
  private final List<ModelChange> changes = new ArrayList<>();
  private final List<Effect> effects = new ArrayList<>();
  private final List<ReadView> readViews = new ArrayList<>();
  private long lease;
  private boolean lacksKey;

  /** Executes a transaction on the state at a revision, which must be in the model. */
  TxnModel(MvccReferenceModel model, long revision, HistoryStep step) {
    this.revision = revision;
    before = model.keysAt(revision);
    before.forEach(each -> keys.put(each.key(), each));
    run(step);
  }

  Collection<ModelVersion> keys() {
    return keys.values();
  }

  List<ModelChange> changes() {
    return changes;
  }

  /** The effects in post-order: an If comes after its nested steps. */
  List<Effect> effects() {
    return effects;
  }

  List<ReadView> readViews() {
    return readViews;
  }

  /** The lease that the transaction needs, or 0. No generated transaction uses two. */
  long lease() {
    return lease;
  }

  /** Whether the transaction must fail because a put keeps the value or lease of an absent key. */
  boolean lacksKey() {
    return lacksKey;
  }

  /** Whether the transaction must fail because it reads a future revision. */
  boolean readsFuture() {
    return readViews.stream().anyMatch(view -> view.query.revision() > revision);
  }

  boolean readsBelow(long compactRevision) {
    return readViews.stream()
        .mapToLong(view -> view.query.revision())
        .anyMatch(read -> read > 0 && read < compactRevision);
  }

  private void run(HistoryStep step) {
    int earlier = changes.size();
    boolean held = true;
    switch (step) {
      case HistoryStep.Put put -> put(put);
      case HistoryStep.Delete delete -> within(keys(), delete.keys()).forEach(this::delete);
      case HistoryStep.Read read -> readViews.add(new ReadView(read.query(), List.copyOf(keys())));
      case HistoryStep.If choice -> {
        held = choice.comparisons().stream().allMatch(this::holds);
        (held ? choice.then() : choice.otherwise()).forEach(this::run);
      }
    }
    effects.add(
        new Effect(changes.isEmpty() ? revision : revision + 1, changes.size() - earlier, held));
  }

  private void put(HistoryStep.Put put) {
    String key = ModelVersion.text(put.key());
    byte[] value = put.value();
    Long named = put.lease();
    ModelVersion previous = keys.get(key);
    ModelVersion old =
        previous == null ? new ModelVersion(key, "", 0, revision + 1, 0, 0) : previous;
    lacksKey |=
        (value == null || named == null) && within(before, KeyInterval.of(put.key())).isEmpty();
    lease = named == null || named == 0 ? lease : named;
    ModelVersion version =
        new ModelVersion(
            key,
            value == null ? old.value() : ModelVersion.text(value),
            revision + 1,
            old.created(),
            old.writes() + 1,
            named == null ? old.lease() : named);
    keys.put(key, version);
    changes.add(new ModelChange(version, previous));
  }

  private void delete(ModelVersion old) {
    keys.remove(old.key());
    changes.add(new ModelChange(old.deletedAt(revision + 1), old));
  }

  private boolean holds(KeyComparison comparison) {
    List<ModelVersion> compared = within(before, comparison.keys());
    return compared.isEmpty()
        ? comparison.field() != KeyComparison.Field.VALUE
            && holds(comparison, new ModelVersion("", "", 0, 0, 0, 0))
        : compared.stream().allMatch(each -> holds(comparison, each));
  }

  private static boolean holds(KeyComparison comparison, ModelVersion version) {
    int order =
        switch (comparison.field()) {
          case WRITES -> Long.compare(version.writes(), comparison.number());
          case CREATED -> Long.compare(version.created(), comparison.number());
          case REVISION -> Long.compare(version.revision(), comparison.number());
          case LEASE -> Long.compare(version.lease(), comparison.number());
          case VALUE -> version.value().compareTo(ModelVersion.text(comparison.value()));
        };
    return switch (comparison.relation()) {
      case EQUAL -> order == 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case NOT_EQUAL -> order != 0;
    };
  }

  static List<ModelVersion> within(Collection<ModelVersion> all, KeyInterval keys) {
    return all.stream().filter(each -> each.isIn(keys)).toList();
  }
}
