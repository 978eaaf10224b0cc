package io.apexkv.sim.oracle;

import java.util.ArrayList;
import java.util.List;

/**
 * A replica's logs as they were before each truncation. Their entries reappear if corruption
 * destroys the batch that recorded the truncation.
 */
final class TruncatedLogs {

  private final List<LogChain> logs = new ArrayList<>();

  /** Saves a log that is about to be truncated. */
  void note(LogChain log) {
    LogChain copy = new LogChain();
    copy.copy(log, log.last());
    logs.add(copy);
  }

  /** The log that contains the last recovered entry: usually {@code written}, the latest log. */
  LogChain orWritten(LogChain written, long index, long term) {
    if (!written.has(index, term)) {
      for (LogChain earlier : logs) {
        if (earlier.has(index, term)) {
          return earlier;
        }
      }
    }
    return written;
  }
}
