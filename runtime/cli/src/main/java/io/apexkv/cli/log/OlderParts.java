package io.apexkv.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.TriggeringPolicy;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A full file becomes FILE.1, that one FILE.2, and so on; the last one is deleted.
 *
 * <p>Logback's own policies do not fit. They read the name as a pattern, so a file in a directory
 * {@code 100%d} would never be replaced. And they check the size by the wall clock, which may be
 * set back.
 */
final class OlderParts extends RollingPolicyBase implements TriggeringPolicy<ILoggingEvent> {

  private static final int MOST = 4;

  private final Path file;

  private final long fullBytes;

  private OlderParts(Path file, long fullBytes) {
    this.file = file;
    this.fullBytes = fullBytes;
  }

  /** For a file that takes at most so many bytes with its parts. */
  static OlderParts within(Path file, long bytes) {
    return new OlderParts(file, bytes / (MOST + 1));
  }

  boolean isFull() {
    return file.toFile().length() >= fullBytes;
  }

  @Override
  public boolean isTriggeringEvent(File active, ILoggingEvent line) {
    return isFull();
  }

  @Override
  public void rollover() {
    try {
      shift();
    } catch (IOException refused) {
      throw new RolloverFailure("the log goes on in the full file", refused);
    }
  }

  void shift() throws IOException {
    for (int part = MOST; part > 0; part--) {
      if (Files.exists(part(part - 1))) {
        Files.move(part(part - 1), part(part), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private Path part(int number) {
    return number == 0 ? file : file.resolveSibling(file.getFileName() + "." + number);
  }

  @Override
  public String getActiveFileName() {
    return file.toString();
  }
}
