package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;

/** Searches the versions of one key, from its head backwards. */
final class VersionChain {

  /** The current position. */
  final VersionHeader version = new VersionHeader();

  /** After {@link #seekBefore}: the key's first change from the bound on, if there is one. */
  final ChangeId successor = new ChangeId();

  private final ItemSource source;
  private final KeyspaceMetadata metadata;
  private final MvccKey item = new MvccKey();
  private boolean isOpen;

  VersionChain(ItemSource source, KeyspaceMetadata metadata) {
    this.source = source;
    this.metadata = metadata;
  }

  /** Starts at a head; null if the key has none. */
  void open(@Nullable ValueRef head) {
    version.read(head);
    successor.set(0, 0);
    isOpen = true;
  }

  /** A step that looks up the head of a key, unless the chain is already open. */
  boolean openKey(ByteRange key) {
    if (!isOpen && source.fetch(item.head(metadata.id, key))) {
      open(source.item());
    }
    return isOpen;
  }

  boolean isOpen() {
    return isOpen;
  }

  void close() {
    isOpen = false;
  }

  /**
   * A step that moves to the last version before a bound. Only tombstones are collected while a
   * read can reach them, so a missing version means that the key was absent.
   */
  boolean seekBefore(ChangeId bound) {
    while (!version.id.isBefore(bound)) {
      ChangeId next = towards(version, bound);
      Check.that(next.isBefore(version.id), "a chain leads to older versions", next.revision);
      if (!next.isNone() && !source.fetch(item.change(metadata.id, next))) {
        return false;
      }
      successor.set(version.id);
      version.read(next.isNone() ? null : source.item());
      source.endStep();
    }
    return true;
  }

  /** Prefetches the next item that a read at a bound needs of another key. */
  void readAhead(VersionHeader head, ChangeId bound, boolean needsValue) {
    if (head.id.isBefore(bound)) {
      if (needsValue && head.hasSmallValue()) {
        source.readAhead(item.part(metadata.id, head, 0));
      }
    } else if (!head.previous.isNone()) {
      source.readAhead(item.change(metadata.id, towards(head, bound)));
    }
  }

  private static ChangeId towards(VersionHeader version, ChangeId bound) {
    return version.skip.isBefore(bound) ? version.previous : version.skip;
  }
}
