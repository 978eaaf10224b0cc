package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import java.nio.ByteBuffer;

/**
 * A backup's output, and its temporary data that may exceed the heap. An unchecked exception of any
 * method ends the backup.
 */
public interface BackupStorage {

  /** Temporary bytes. All are added before the first is read. */
  interface Spool extends AutoCloseable {
    /** Appends the remaining bytes of a buffer. */
    void add(ByteBuffer bytes);

    long length();

    /** A view that is valid until {@link #close}. */
    ByteBuffer read(long offset, int bytes);

    @Override
    void close();
  }

  /** A temporary set of the keys of items. */
  interface SeenKeys extends AutoCloseable {
    void add(ValueRef item);

    boolean has(ValueRef item);

    @Override
    void close();
  }

  Spool newSpool();

  SeenKeys newKeySet(long maxKeys);

  /** Begins the next group of the output, and discards an incomplete one. */
  void beginGroup();

  /** Appends the remaining bytes of a buffer to the group's sessions and items. */
  void add(ByteBuffer piece);

  /** Completes the group, whose state existed at a {@linkplain BackupNetwork#nowNanos time}. */
  void endGroup(SnapshotHeader header, long savedAtNanos);
}
