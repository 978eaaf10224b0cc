package io.apexkv.server.disk;

import io.apexkv.kernel.FileId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The tables that are open for reading, for many threads. Those stay open that were used last. Each
 * opening with O_DIRECT makes Java look up the file system, which takes longer than a read.
 */
final class OpenTables {
  /** An open file. It is closed when it has left the list, and its last read has ended. */
  static final class Opened {
    private final FileChannel channel;
    private int users = 1;

    private Opened(FileChannel channel) {
      this.channel = channel;
    }

    FileChannel channel() {
      return channel;
    }
  }

  private final Path directory;
  private final DiskMode mode;
  private final DiskMode.Opener opener;
  private final int most;

  /** The one that was not used for longest comes first. */
  private final SequencedMap<FileId, Opened> open = new LinkedHashMap<>(16, 0.75f, true);

  private long forgotten;

  OpenTables(Path directory, DiskMode mode, DiskMode.Opener opener, int most) {
    this.directory = directory;
    this.mode = mode;
    this.opener = opener;
    this.most = most;
  }

  /** {@link #release} has to follow. An opening may wait for the loop, so it holds no lock. */
  Opened take(FileId file) throws IOException {
    long forgottenBefore;
    synchronized (this) {
      Opened known = open.get(file);
      if (known != null) {
        known.users++;
        return known;
      }
      forgottenBefore = forgotten;
    }
    Path path = directory.resolve(FileNames.of(file));
    Opened opened = new Opened(opener.open(path, mode.options(StandardOpenOption.READ)));
    keep(file, opened, forgottenBefore);
    return opened;
  }

  /** If any file was deleted meanwhile, it may have been this one. */
  private synchronized void keep(FileId file, Opened opened, long forgottenBefore) {
    if (forgotten == forgottenBefore && !open.containsKey(file)) {
      if (open.size() >= most) {
        release(open.pollFirstEntry().getValue());
      }
      opened.users++;
      open.put(file, opened);
    }
  }

  synchronized void release(Opened opened) {
    if (--opened.users == 0) {
      try {
        opened.channel.close();
      } catch (IOException ignored) {
        // Nothing was written through it.
      }
    }
  }

  /** A file is deleted. Its room is free only when nobody has it open. */
  synchronized void forget(FileId file) {
    forgotten++;
    Opened opened = open.remove(file);
    if (opened != null) {
      release(opened);
    }
  }

  synchronized void forgetAll() {
    forgotten++;
    List.copyOf(open.keySet()).forEach(this::forget);
  }
}
