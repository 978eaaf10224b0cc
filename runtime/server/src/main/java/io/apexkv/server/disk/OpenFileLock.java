package io.apexkv.server.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An exclusive open file description (OFD) lock of Linux; see {@code fcntl(2)}. It conflicts with
 * the POSIX locks of {@link java.nio.channels.FileChannel}, but survives when the process closes
 * another descriptor of the file.
 */
final class OpenFileLock implements Closeable {
  private static final int O_WRONLY = 1;
  private static final int O_CLOEXEC = 0x80000;
  private static final int F_OFD_SETLK = 37;
  private static final short F_WRLCK = 1;
  private static final short F_UNLCK = 2;

  /** A struct flock starts with the lock's type. The other fields are 0: the whole file. */
  private static final int FLOCK_BYTES = 32;

  /** Linked on first use. */
  private static final class Libc {
    static final MethodHandle OPEN =
        link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    static final MethodHandle FCNTL =
        link(
            "fcntl",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS),
            Linker.Option.firstVariadicArg(2));

    @SuppressWarnings("restricted")
    private static MethodHandle link(
        String name, FunctionDescriptor type, Linker.Option... options) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }
  }

  private int descriptor;

  private OpenFileLock(int descriptor) {
    this.descriptor = descriptor;
  }

  /**
   * Locks an existing file. Empty if it is locked, or this JVM or file system has no such locks.
   */
  static Optional<Closeable> tryLock(Path file) throws IOException {
    if (!"Linux".equals(System.getProperty("os.name"))
        || !System.getProperty("os.arch").matches("amd64|aarch64")
        || !OpenFileLock.class.getModule().isNativeAccessEnabled()) {
      return Optional.empty();
    }
    int descriptor;
    try (Arena call = Arena.ofConfined()) {
      descriptor = call(Libc.OPEN, call.allocateFrom(file.toString()), O_WRONLY | O_CLOEXEC);
    }
    OpenFileLock lock = new OpenFileLock(descriptor);
    if (descriptor >= 0 && lock.set(F_WRLCK)) {
      return Optional.of(lock);
    }
    lock.close();
    return Optional.empty();
  }

  private boolean set(short type) throws IOException {
    try (Arena call = Arena.ofConfined()) {
      MemorySegment flock = call.allocate(FLOCK_BYTES, Long.BYTES);
      flock.set(JAVA_SHORT, 0, type);
      return call(Libc.FCNTL, descriptor, F_OFD_SETLK, flock) == 0;
    }
  }

  private static int call(MethodHandle function, Object... arguments) throws IOException {
    try {
      return (int) function.invokeWithArguments(arguments);
    } catch (Error failed) {
      throw failed;
    } catch (Throwable failed) {
      throw new IOException(failed);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (descriptor >= 0) {
      set(F_UNLCK); // a child process shares the descriptor until its exec
      call(Libc.CLOSE, descriptor);
      descriptor = -1;
    }
  }
}
