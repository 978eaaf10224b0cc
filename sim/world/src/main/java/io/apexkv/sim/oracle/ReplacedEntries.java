package io.apexkv.sim.oracle;

import java.util.ArrayList;
import java.util.List;

/**
 * The logs that a replica had before its truncations. Their entries come back if damage takes the
 * batch with the truncation.
 */
final class ReplacedEntries {

  private final List<LogChain> logs = new ArrayList<>();

  /** This log is about to be truncated. */
  void note(LogChain log) {
    LogChain copy = new LogChain();
    copy.copy(log, log.last());
    logs.add(copy);
  }

  /** The log in which a boot has found its last entry: as a rule, what was written last. */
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
