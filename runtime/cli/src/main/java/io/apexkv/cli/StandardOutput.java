package io.apexkv.cli;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;

/**
 * Standard output, which may be closed early: {@code ./apex sim --seeds 1..9999 | head}. SIGPIPE
 * would then end other programs. Java gets an exception instead, and its print streams hide it. So
 * this class stops a long command at its next line, and the command can still clean up.
 */
final class StandardOutput extends OutputStream {

  /** Stops the command. Thrown only once, so that the clean-up does not meet it again. */
  static final class Closed extends RuntimeException {

    Closed(IOException cause) {
      super(cause);
    }
  }

  private final OutputStream out;
  private final boolean stops;
  private final Thread command = Thread.currentThread();
  private volatile @Nullable IOException failure;
  private volatile boolean stopped;

  /**
   * Made by the thread that runs the command.
   *
   * @param stops whether the command is stopped if nobody reads any more
   */
  StandardOutput(OutputStream out, boolean stops) {
    this.out = out;
    this.stops = stops;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      IOException before = failure;
      if (before != null) {
        throw before;
      }
      out.write(bytes, offset, length);
    } catch (IOException failed) {
      failure = failed;
      if (stops && !stopped && Thread.currentThread().equals(command)) {
        stopped = true;
        throw new Closed(failed);
      }
      throw failed;
    }
  }

  /**
   * The exit code of the process.
   *
   * @param code what the command answered
   * @param err where to report that output was lost
   */
  int exitCode(int code, PrintStream err) {
    IOException failed = failure;
    if (failed == null) {
      return code;
    }
    String reason = String.valueOf(failed.getMessage());
    if (reason.contains("Broken pipe") || reason.contains("Connection reset")) {
      return stopped ? ExitCodes.NOT_READ : code;
    }
    err.println("apex: the output can't be written: " + reason + ".");
    return code == ExitCodes.OK || stopped ? ExitCodes.FAILED : code;
  }
}
