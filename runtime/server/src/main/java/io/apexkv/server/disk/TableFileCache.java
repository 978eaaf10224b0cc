package io.apexkv.server.disk;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * A thread-safe LRU cache of open SSTable files. Each open with O_DIRECT makes Java look up the
 * file system, which takes longer than a read.
 */
final class TableFileCache {
  /** A reference-counted file, closed once it is evicted and its last read has completed. */
  static final class Handle {
    private final FileChannel channel;
    private int refCount = 1;

    /** A second descriptor for {@link LinuxAio}, because a channel hides its own; or negative. */
    private int descriptor = -1;

    private Handle(FileChannel channel) {
      this.channel = channel;
    }

    int descriptor() {
      return descriptor;
    }

    FileChannel channel() {
      return channel;
    }
  }

  private final Path directory;
  private final DiskMode mode;
  private final DiskMode.Opener opener;
  private final int capacity;

  /** The cached files, least recently used first. */
  private final SequencedMap<FileId, Handle> open = new LinkedHashMap<>(16, 0.75f, true);

  private long invalidations;

  /** The second descriptors, which count towards the capacity. */
  private int descriptors;

  TableFileCache(Path directory, DiskMode mode, DiskMode.Opener opener, int capacity) {
    this.directory = directory;
    this.mode = mode;
    this.opener = opener;
    this.capacity = capacity;
  }

  /** Must be paired with {@link #release}. Opens unlocked, as that may wait for the event loop. */
  Handle acquire(FileId file) throws IOException {
    long invalidationsBefore;
    synchronized (this) {
      Handle known = open.get(file);
      if (known != null) {
        known.refCount++;
        return known;
      }
      invalidationsBefore = invalidations;
    }
    Path path = directory.resolve(FileNames.of(file));
    Handle handle = new Handle(opener.open(path, mode.options(StandardOpenOption.READ)));
    keep(file, handle, invalidationsBefore);
    return handle;
  }

  boolean isDirect() {
    return mode == DiskMode.DIRECT;
  }

  /**
   * Like {@link #acquire}, for a single thread; null unless the file is cached and a descriptor is
   * free.
   */
  @Nullable
  Handle acquireWithDescriptor(FileId file) {
    Handle handle;
    synchronized (this) {
      handle = open.get(file);
      if (handle == null || (handle.descriptor < 0 && open.size() + descriptors >= capacity)) {
        return null;
      }
      handle.refCount++;
      if (handle.descriptor >= 0) {
        return handle;
      }
    }
    int descriptor = LinuxAio.openDescriptor(directory.resolve(FileNames.of(file)));
    if (descriptor < 0) {
      release(handle);
      return null;
    }
    synchronized (this) {
      handle.descriptor = descriptor;
      descriptors++;
    }
    return handle;
  }

  /** Caches a handle, unless any file was deleted meanwhile: it may have been this file. */
  private synchronized void keep(FileId file, Handle handle, long invalidationsBefore) {
    if (invalidations == invalidationsBefore && !open.containsKey(file)) {
      while (!open.isEmpty() && open.size() + descriptors >= capacity) {
        release(open.pollFirstEntry().getValue());
      }
      handle.refCount++;
      open.put(file, handle);
    }
  }

  synchronized void release(Handle handle) {
    if (--handle.refCount == 0) {
      if (handle.descriptor >= 0) {
        LinuxAio.closeDescriptor(handle.descriptor);
        descriptors--;
      }
      try {
        handle.channel.close();
      } catch (IOException ignored) {
        // Nothing was written through it.
      }
    }
  }

  /** Evicts a deleted file. Its disk space is freed only when nobody has it open. */
  synchronized void invalidate(FileId file) {
    invalidations++;
    Handle handle = open.remove(file);
    if (handle != null) {
      release(handle);
    }
  }

  synchronized void invalidateAll() {
    invalidations++;
    List.copyOf(open.keySet()).forEach(this::invalidate);
  }
}
