package io.apexkv.server.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.apexkv.kernel.base.Nullable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Lets only one process at a time use a data directory: two processes that write the same log would
 * destroy it. The operating system releases the lock when the process ends, even after a crash.
 *
 * <p>An application with an embedded node may read the lock file, which releases a plain POSIX
 * lock. So a node holds an {@link OpenFileLock} if it can, and otherwise a {@link RenewedLock}.
 */
public final class DirectoryLock implements Closeable {

  /** Name of the locked file, which holds the process id of its holder for a person to read. */
  public static final String FILE_NAME = "lock";

  /** Locks that nobody holds any more; the garbage collector would close, and so give up, them. */
  private static final Queue<DirectoryLock> LEFT = new ConcurrentLinkedQueue<>();

  /** What to close, newest first. */
  private final Deque<Closeable> held = new ConcurrentLinkedDeque<>();

  private DirectoryLock() {}

  /** Another process, named by its id if it left one, uses the directory. */
  public static final class HeldException extends IOException {
    HeldException(String holder) {
      super(holder.isEmpty() ? "another process" : "process " + holder);
    }
  }

  /**
   * Takes the lock of an existing directory.
   *
   * @throws HeldException if somebody else has it
   * @throws IOException if the lock file can't be opened
   */
  public static DirectoryLock take(Path directory) throws IOException {
    return acquire(directory.toRealPath(), false);
  }

  /**
   * Keeps nodes out while somebody reads the directory. This writes nothing there.
   *
   * @return null if the directory has no lock file: no node has ever run there
   * @throws HeldException if a node uses the directory
   */
  public static @Nullable DirectoryLock share(Path directory) throws IOException {
    return Files.exists(directory.resolve(FILE_NAME))
        ? acquire(directory.toRealPath(), true)
        : null;
  }

  /** Whether a node uses the directory, or may do so because the lock file can't be read. */
  public static boolean isHeld(Path directory) {
    try (DirectoryLock _ = share(directory)) {
      return false;
    } catch (IOException heldOrUnreadable) {
      return true;
    }
  }

  private static DirectoryLock acquire(Path directory, boolean shared) throws IOException {
    DirectoryLock lock = new DirectoryLock();
    try {
      lock.held.push(lockWithinJvm(directory));
      lock.lockFile(directory.resolve(FILE_NAME), shared);
      return lock;
    } catch (IOException | RuntimeException failed) {
      lock.close();
      throw failed;
    }
  }

  /**
   * Keeps this JVM from opening the lock file twice, because closing any descriptor of a file
   * releases the process's POSIX lock on it. A shared lock of the directory itself excludes no
   * other process, but the JDK refuses a second one, even from another class loader.
   */
  private static Closeable lockWithinJvm(Path directory) throws IOException {
    FileChannel channel = FileChannel.open(directory, READ);
    try {
      channel.tryLock(0, Long.MAX_VALUE, true);
    } catch (OverlappingFileLockException held) {
      channel.close();
      throw new HeldException(Long.toString(ProcessHandle.current().pid()));
    } catch (IOException unsupported) {
      // This file system can't lock a directory. The lock file still refuses a second node.
    }
    return channel;
  }

  private void lockFile(Path file, boolean shared) throws IOException {
    FileChannel channel =
        shared ? FileChannel.open(file, READ) : FileChannel.open(file, CREATE, READ, WRITE);
    held.push(channel);
    Optional<Closeable> robust = shared ? Optional.empty() : OpenFileLock.tryLock(file);
    robust.ifPresent(held::push);
    Optional<RenewedLock> renewed = Optional.empty();
    boolean isLocked = robust.isPresent();
    try {
      if (shared) {
        isLocked = channel.tryLock(0, Long.MAX_VALUE, true) != null;
      } else if (!isLocked) {
        renewed = RenewedLock.tryLock(file, channel);
        isLocked = renewed.isPresent();
      }
    } catch (OverlappingFileLockException withinThisProcess) {
      isLocked = false;
    }
    if (!isLocked || RenewedLock.isContested(file, channel)) {
      throw new HeldException(holder(file));
    }
    if (!shared) {
      sign(channel);
    }
    renewed.ifPresent(held::push);
    renewed.ifPresent(RenewedLock::keep);
  }

  /** The process id in the file. One that does not live any more did not hold the lock last. */
  private static String holder(Path file) throws IOException {
    String written = Files.readString(file, StandardCharsets.ISO_8859_1).split("\\s", 2)[0];
    boolean lives =
        written.matches("\\d{1,18}") && ProcessHandle.of(Long.parseLong(written)).isPresent();
    return lives ? written : "";
  }

  /** Leaves the process id; a full disk may have no room for it, and then nobody is told. */
  private static void sign(FileChannel channel) throws IOException {
    channel.truncate(0);
    try {
      channel.write(StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"), 0);
    } catch (IOException full) {
      channel.truncate(0);
    }
  }

  /** Leaves it to the operating system to give the lock up, when this process has ended. */
  public void leaveToSystem() {
    LEFT.add(this);
  }

  @Override
  public void close() throws IOException {
    Closeable newest = held.poll();
    if (newest != null) {
      try {
        newest.close();
      } finally {
        close();
      }
    }
  }
}
