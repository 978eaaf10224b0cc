package io.apexkv.server.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apexkv.kernel.base.Nullable;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * An exclusive POSIX lock, for a JVM that can't have an {@link OpenFileLock}. A process loses a
 * POSIX lock whenever it closes any descriptor of the file, as after an application has read it. So
 * a thread renews the lock.
 *
 * <p>Another process may get the lock between a loss and the next renewal. It then finds the
 * holder's mark in the file, and {@linkplain #isContested waits}. The holder's renewal fails, so
 * the holder changes the mark, and the other process backs off. After a crash, the mark stays
 * unchanged. A holder that stands still changes nothing either, so the mark also names its process.
 */
final class RenewedLock implements Closeable {
  private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(20);
  private static final Duration CONTEST_TIMEOUT = Duration.ofSeconds(1);
  private static final String MARK = " renews ";
  private static final int MAX_TEXT_BYTES = 64;

  private final FileChannel channel;
  private final String signature;

  /** The first byte, and the rest. Java unlocks before it locks again, so the two take turns. */
  private final @Nullable FileLock[] parts = new FileLock[2];

  private long contests;
  private boolean isClosed;

  private RenewedLock(FileChannel channel, String signature) {
    this.channel = channel;
    this.signature = signature;
  }

  /** Locks a file until its channel is closed. Empty if another process has locked it. */
  static Optional<RenewedLock> tryLock(Path file, FileChannel channel) throws IOException {
    RenewedLock lock = new RenewedLock(channel, signature(ProcessHandle.current(), file));
    return lock.renew() ? Optional.of(lock) : Optional.empty();
  }

  /** Whether a file that the caller has just locked has an earlier holder that still runs. */
  static boolean isContested(Path file, FileChannel channel) throws IOException {
    String first = text(channel);
    if (!first.matches("(?s)\\d{1,18}" + MARK + ".*")) {
      return false;
    }
    ProcessHandle holder =
        ProcessHandle.of(Long.parseLong(first.substring(0, first.indexOf(MARK))))
            .filter(process -> process.info().command().isPresent()) // a zombie has none
            .orElse(null);
    if (holder != null && first.contains(signature(holder, file))) {
      return true;
    }
    for (long left = CONTEST_TIMEOUT.dividedBy(RENEWAL_INTERVAL); left > 0; left--) {
      try {
        Thread.sleep(RENEWAL_INTERVAL);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the wait for the lock was interrupted");
      }
      if (!text(channel).equals(first)) {
        return true;
      }
    }
    return false;
  }

  /** Differs for a copy of the file, and for a later process with the same id. */
  private static String signature(ProcessHandle process, Path file) throws IOException {
    Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    return " as %08x\n".formatted((process.info().startInstant() + " " + inode).hashCode());
  }

  private static String text(FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(MAX_TEXT_BYTES);
    channel.read(bytes, 0);
    return US_ASCII.decode(bytes.flip()).toString();
  }

  /** Marks the file, and renews the lock from now on. */
  void keep() {
    mark();
    Thread.ofPlatform().daemon().name("directory-lock").start(this::renewUntilClosed);
  }

  private void renewUntilClosed() {
    while (channel.isOpen()) {
      LockSupport.parkNanos(RENEWAL_INTERVAL.toNanos());
      try {
        renewOrContest();
      } catch (IOException | OutOfMemoryError failed) {
        // The next renewal tries again.
      }
    }
  }

  private synchronized void renewOrContest() throws IOException {
    var _ = Thread.interrupted(); // an interrupt would close the channel
    if (!isClosed && !renew()) {
      contests++;
      mark();
    }
  }

  private boolean renew() throws IOException {
    for (int part = 0; part < parts.length; part++) {
      FileLock old = parts[part];
      if (old != null) {
        old.release();
      }
      parts[part] = channel.tryLock(part, part == 0 ? 1 : Long.MAX_VALUE - 1, false);
      if (parts[part] == null) {
        return false;
      }
    }
    return true;
  }

  private void mark() {
    try {
      channel.write(
          US_ASCII.encode(ProcessHandle.current().pid() + MARK + contests + signature), 0);
    } catch (IOException full) {
      // Only the renewals protect the lock.
    }
  }

  /** Stops the renewals, and removes the mark, so that the next holder need not wait. */
  @Override
  public synchronized void close() {
    isClosed = true;
    try {
      channel.truncate(0);
    } catch (IOException failed) {
      // The next holder waits, as after a crash.
    }
  }
}
