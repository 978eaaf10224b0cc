package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import java.util.List;

/**
 * Makes an MVCC keyspace consistent after arbitrary items were lost. A key stays if its head and
 * its current value are intact. The history may have holes, so it is compacted at a new revision,
 * and watchers have to list the keys again.
 *
 * <p>It scans the areas in order. Each step only moves towards the result, so it can be repeated.
 */
final class KeyspaceSalvage {
  private final ApplyContext context;
  private final KeyspaceMetadata metadata;
  private final MvccKey current = new MvccKey();
  private final MvccKey item = new MvccKey();
  private final ByteRange key = new ByteRange();
  private final VersionHeader version = new VersionHeader();
  private final VersionHeader head = new VersionHeader();
  private int area;
  private long nowMillis;

  /** Whether the item at the cursor stays. */
  private boolean keeps;

  KeyspaceSalvage(ApplyContext context, KeyspaceMetadata metadata) {
    this.context = context;
    this.metadata = metadata;
  }

  /** Whether the loaded keyspace may have had items in these ranges. */
  boolean isAffected(List<KeySpan> lost) {
    for (KeySpan span : lost) {
      for (int each = MvccKey.HEADS; each <= MvccKey.MEMBERS; each++) {
        if (span.continuesAfter(item.first(each, metadata.id).copy())
            && item.prefixEnd().compare(span.lower()) > 0) {
          return true;
        }
      }
    }
    return false;
  }

  void begin(long logTimeMillis) {
    nowMillis = logTimeMillis;
    metadata.beginAt(metadata.revision + 1, nowMillis);
    metadata.save(context); // reads in flight must see this before any deletion
    metadata.keys = 0;
    metadata.keyBytes = 0;
    metadata.versions = 0;
    metadata.bytes = 0;
    open(MvccKey.HEADS);
  }

  private void open(int newArea) {
    area = newArea;
    context.cursor.upper.set(context.cursor.lower.first(area, metadata.id)).prefixEnd();
    context.cursor.begin(area != MvccKey.VALUES);
  }

  /** Returns true when done. */
  boolean resume() {
    while (true) {
      for (; context.hasItem(); context.cursor.advance()) {
        if (!step(context.cursor.item())) {
          return false;
        }
        context.endStep();
      }
      if (!context.isAtEnd()) {
        return false;
      }
      if (area == MvccKey.MEMBERS) {
        // Reads have seen partial results. Their watches start at the next revision, and must fail.
        metadata.beginAt(metadata.revision + 2, nowMillis);
        return true;
      }
      open(area + 1);
    }
  }

  private boolean step(ValueRef found) {
    current.set(found);
    boolean isDecided =
        switch (area) {
          case MvccKey.HEADS -> checkHead(found);
          case MvccKey.CHANGES -> checkChange(found);
          case MvccKey.VALUES -> checkValue(found);
          default -> checkMember(found);
        };
    if (!isDecided || (!keeps && !context.pinForWrite(current))) {
      return false;
    }
    if (!keeps) {
      context.onSalvageRemoval.accept(found);
      context.delete(current);
    }
    return true;
  }

  private boolean checkHead(ValueRef found) {
    head.read(found);
    MvccKey.keyOfHead(found, key);
    keeps = head.isLive();
    for (int part = 0; keeps && part < (head.isInline ? 1 : metadata.parts(head)); part++) {
      if (!context.pinForRead(item.part(metadata.id, head, part))) {
        return false;
      }
      keeps = context.get(item) != null;
    }
    return !keeps || restoreKey();
  }

  /** Recreates the change and the lease membership of a key that stays, and counts the key. */
  private boolean restoreKey() {
    boolean isLeased = head.lease != 0;
    if ((isLeased && !context.pinForWrite(item.member(metadata.id, head.lease, key)))
        || !context.pinForWrite(item.change(metadata.id, head.id))) {
      return false;
    }
    if (isLeased && context.get(item.lease(metadata.id, head.lease)) == null) {
      keeps = false; // its lease has ended without it, because the membership was lost
      return true;
    }
    if (context.get(item.change(metadata.id, head.id)) == null) {
      head.write(context.beginItem(item));
      context.add(key.buffer(), key.offset(), key.length());
      context.endItem();
    }
    if (isLeased && context.get(item.member(metadata.id, head.lease, key)) == null) {
      context.beginItem(item);
      context.endItem();
    }
    metadata.keys++;
    metadata.keyBytes += key.length();
    metadata.versions++;
    metadata.bytes += key.length() + head.valueBytes;
    return true;
  }

  private boolean checkChange(ValueRef found) {
    version.read(found);
    boolean isRead = readHead(VersionHeader.keyOfChange(found, key));
    keeps = head.isLive() && !version.id.isBefore(head.id) && !head.id.isBefore(version.id);
    return isRead;
  }

  private boolean checkValue(ValueRef found) {
    version.id.read(found.buffer(), found.keyOffset() + MvccKey.REST_AT);
    boolean isRead = context.pinForRead(item.change(metadata.id, version.id));
    keeps = isRead && context.get(item) != null;
    return isRead;
  }

  private boolean checkMember(ValueRef found) {
    boolean isRead = readHead(MvccKey.keyOfMember(found, key));
    keeps = head.lease == MvccKey.numberOf(found, 0);
    return isRead;
  }

  private boolean readHead(ByteRange userKey) {
    boolean isRead = context.pinForRead(item.head(metadata.id, userKey));
    head.read(isRead ? context.get(item) : null);
    return isRead;
  }
}
