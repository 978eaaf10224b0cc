package io.apexkv.server.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.apexkv.kernel.base.Nullable;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A context for direct reads with Linux native AIO on x86-64; see {@code io_submit(2)}. Containers
 * often forbid io_uring, but rarely AIO. An instance belongs to one thread.
 */
final class LinuxAio implements AutoCloseable {
  private static final int CLOSE = 3;
  private static final int IO_SETUP = 206;
  private static final int IO_DESTROY = 207;
  private static final int IO_GETEVENTS = 208;
  private static final int IO_SUBMIT = 209;
  private static final int OPENAT = 257;

  private static final int AT_FDCWD = -100;
  private static final int O_DIRECT = 0x4000;
  private static final int O_CLOEXEC = 0x80000;

  // struct iocb and struct io_event start with the caller's tag. Opcode 0 is a read.
  private static final long IOCB_BYTES = 64;
  private static final long IOCB_DESCRIPTOR = 20;
  private static final long IOCB_ADDRESS = 24;
  private static final long IOCB_LENGTH = 32;
  private static final long IOCB_OFFSET = 40;
  private static final long EVENT_BYTES = 32;
  private static final long EVENT_RESULT = 16;

  /** Linked on first use. */
  private static final class Libc {
    @SuppressWarnings("restricted")
    static final MethodHandle SYSCALL =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
                FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.firstVariadicArg(1));
  }

  private final Arena arena = Arena.ofConfined();
  private final long context;
  private final int depth;
  private final MemorySegment requests;
  private final MemorySegment pointers;
  private final MemorySegment events;
  private final MemorySegment timeout = arena.allocate(JAVA_LONG, 2);
  private int prepared;

  private LinuxAio(long context, int depth) {
    this.context = context;
    this.depth = depth;
    requests = arena.allocate(depth * IOCB_BYTES, Long.BYTES);
    pointers = arena.allocate(JAVA_LONG, depth);
    events = arena.allocate(depth * EVENT_BYTES, Long.BYTES);
  }

  /** A context for this many reads in flight; null if the system provides none. */
  static @Nullable LinuxAio create(int depth) {
    if (!"Linux".equals(System.getProperty("os.name"))
        || !"amd64".equals(System.getProperty("os.arch"))
        || !LinuxAio.class.getModule().isNativeAccessEnabled()) {
      return null;
    }
    try (Arena call = Arena.ofConfined()) {
      MemorySegment context = call.allocate(JAVA_LONG);
      if (syscall(IO_SETUP, depth, context.address(), 0, 0, 0) != 0) {
        return null;
      }
      LinuxAio aio = new LinuxAio(context.get(JAVA_LONG, 0), depth);
      if (aio.await(0) < 0) { // a seccomp filter may forbid just this call
        aio.close();
        return null;
      }
      return aio;
    }
  }

  /** Opens a file for direct reads; negative on failure. */
  static int openDescriptor(Path file) {
    try (Arena call = Arena.ofConfined()) {
      return (int)
          syscall(
              OPENAT,
              AT_FDCWD,
              call.allocateFrom(file.toString()).address(),
              O_DIRECT | O_CLOEXEC,
              0,
              0);
    }
  }

  static void closeDescriptor(int descriptor) {
    syscall(CLOSE, descriptor, 0, 0, 0, 0);
  }

  /**
   * Adds a read to the next {@link #submit}.
   *
   * @param tag below the depth, and unique among the reads in flight
   * @param target direct. The caller keeps it reachable until the read completes
   */
  void prepare(int tag, int descriptor, long fileOffset, ByteBuffer target) {
    long request = tag * IOCB_BYTES;
    requests.set(JAVA_LONG, request, tag);
    requests.set(JAVA_INT, request + IOCB_DESCRIPTOR, descriptor);
    requests.set(JAVA_LONG, request + IOCB_ADDRESS, MemorySegment.ofBuffer(target).address());
    requests.set(JAVA_LONG, request + IOCB_LENGTH, target.remaining());
    requests.set(JAVA_LONG, request + IOCB_OFFSET, fileOffset);
    pointers.setAtIndex(JAVA_LONG, prepared++, requests.address() + request);
  }

  /**
   * Returns how many of the prepared reads have started, from the first on. The rest is dropped.
   */
  int submit() {
    long started =
        prepared == 0 ? 0 : syscall(IO_SUBMIT, context, prepared, pointers.address(), 0, 0);
    prepared = 0;
    return (int) Math.max(0, started);
  }

  /** Waits less than a second for a completion; returns the event count, or -1 on failure. */
  int await(int timeoutNanos) {
    timeout.setAtIndex(JAVA_LONG, 1, timeoutNanos);
    return (int) syscall(IO_GETEVENTS, context, 1, depth, events.address(), timeout.address());
  }

  int tag(int event) {
    return (int) events.get(JAVA_LONG, event * EVENT_BYTES);
  }

  /** The bytes read, or a negated error number. */
  long result(int event) {
    return events.get(JAVA_LONG, event * EVENT_BYTES + EVENT_RESULT);
  }

  /** Waits for the reads in flight. */
  @Override
  public void close() {
    syscall(IO_DESTROY, context, 0, 0, 0, 0);
    arena.close();
  }

  private static long syscall(long number, long a, long b, long c, long d, long e) {
    try {
      return (long) Libc.SYSCALL.invokeExact(number, a, b, c, d, e);
    } catch (Throwable unlinked) {
      throw new IllegalStateException("cannot make system call " + number, unlinked);
    }
  }
}
