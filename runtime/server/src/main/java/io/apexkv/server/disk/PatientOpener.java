package io.apexkv.server.disk;

import io.apexkv.server.log.NodeLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Opens files, and waits if the process can't open more at the moment. Clients hold most of the
 * open files, so idle clients are closed to make room. Otherwise a node would stop when its log
 * needs the next segment. Retrying hides no failure of the disk, because nothing was read or
 * written yet.
 */
final class PatientOpener implements DiskMode.Opener {

  private static final Logger LOG = NodeLogger.of(PatientOpener.class);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * A file that fails so often while others can be opened has a reason of its own. Once is not
   * enough: another file may have been closed between its failure and the look at others.
   */
  private static final int FAILURES_OF_ITS_OWN = 3;

  /** Can be opened whenever anything can. */
  private static final Path ALWAYS_THERE = Path.of("/dev/null");

  private final DiskMode.Opener system;
  private final Runnable makeRoom;

  /**
   * @param makeRoom closes idle clients, soon; called again as long as nothing can be opened
   */
  PatientOpener(DiskMode.Opener system, Runnable makeRoom) {
    this.system = system;
    this.makeRoom = makeRoom;
  }

  @Override
  public FileChannel open(Path path, Set<OpenOption> options) throws IOException {
    boolean waited = false;
    int ownFailures = 0;
    while (true) {
      try {
        FileChannel channel = system.open(path, options);
        if (waited) {
          LOG.info("'{}' is open; the node goes on", path);
        }
        return channel;
      } catch (IOException failed) {
        if (canOpen()) {
          ownFailures++;
          if (ownFailures == FAILURES_OF_ITS_OWN) {
            throw failed;
          }
          continue;
        }
        ownFailures = 0;
        if (!waited) {
          LOG.error(
              "'{}' can't be opened, nor can any file; closing idle clients, and trying again: {}",
              path,
              failed.toString());
        }
      }
      waited = true;
      makeRoom.run();
      LockSupport.parkNanos(this, PAUSE_NANOS);
    }
  }

  /** Whether the process can open files: Java tells the reason of a failure only in words. */
  private boolean canOpen() {
    try (FileChannel opened = system.open(ALWAYS_THERE, Set.of(StandardOpenOption.READ))) {
      return opened.isOpen();
    } catch (NoSuchFileException otherSystem) {
      return true;
    } catch (IOException noMoreFiles) {
      return false;
    }
  }
}
