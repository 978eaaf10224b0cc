package io.apexkv.cli.log;

import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuditEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends a node's audit log to a file on a dedicated thread. It reopens the file for each write,
 * so external log rotation works. Events that can't be queued or written are counted.
 */
public final class AuditFile implements Audit {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

  /** The queue's capacity. Half of it is reserved for admin commands. */
  private static final int MAX_QUEUED = 16_384;

  private static final Duration PERIOD = Duration.ofMinutes(1);

  private static final long POLL_MILLIS = 200;

  private record Timed(Instant time, AuditEvent event) {}

  private final Path file;
  private final OlderParts older;
  private final AuditLogFormatter lines;
  private final BlockingQueue<Timed> queue = new LinkedBlockingQueue<>(MAX_QUEUED);
  private final AtomicLong dropped = new AtomicLong();
  private final Thread thread = Thread.ofPlatform().name("audit").daemon().unstarted(this::run);
  private volatile boolean isClosed;

  private AuditFile(Path file, long bytes, int node) {
    this.file = file;
    older = OlderParts.within(file, bytes);
    lines = new AuditLogFormatter(node);
  }

  /**
   * Opens the log and starts the writer thread.
   *
   * @param bytes the size limit of the file and its rotated files together
   * @throws IOException if the file can't be written
   */
  public static AuditFile open(Path file, long bytes, int node) throws IOException {
    AuditFile audit = new AuditFile(file, bytes, node);
    audit.append("");
    audit.thread.start();
    return audit;
  }

  @Override
  public void add(AuditEvent event) {
    boolean mayQueue = event.kind() == AuditEvent.Kind.ADMIN || queue.size() < MAX_QUEUED / 2;
    if (!mayQueue || !queue.offer(new Timed(now(), event))) {
      dropped.incrementAndGet();
    }
  }

  private static Instant now() {
    return Instant.now().truncatedTo(ChronoUnit.MILLIS);
  }

  private void run() {
    long beganNanos = System.nanoTime();
    try {
      while (!isClosed || !queue.isEmpty()) {
        Timed next = queue.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (next != null && !write(lines.of(next.time(), next.event()))) {
          lines.drop(1);
        }
        if (System.nanoTime() - beganNanos >= PERIOD.toNanos()) {
          beganNanos = System.nanoTime();
          endPeriod();
        }
      }
    } catch (InterruptedException stopped) {
      lines.drop(queue.size());
    }
    endPeriod();
  }

  private void endPeriod() {
    lines.drop(dropped.getAndSet(0));
    long counted = lines.counted();
    if (!write(lines.endPeriod(now()))) {
      lines.drop(counted);
    }
  }

  /** Returns false if the text is lost. */
  private boolean write(String text) {
    if (text.isEmpty()) {
      return true;
    }
    try {
      if (older.isFull()) {
        older.shift();
      }
      append(text);
      return true;
    } catch (IOException refused) {
      LOG.error("the audit log can't be written: {}", refused.toString());
      return false;
    }
  }

  private void append(String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Writes what is queued, unless the disk hangs. */
  public void closeWithin(Duration timeout) throws InterruptedException {
    isClosed = true;
    var _ = thread.join(timeout);
  }
}
