package io.apexkv.checker.history;

import java.util.List;

/**
 * A history from a file, with what its reader should know about how it was read.
 *
 * @param notes sentences; for example about lines that are not from a client or a nemesis
 */
public record HistoryReading(RecordedHistory recorded, List<String> notes) {

  public HistoryReading {
    notes = List.copyOf(notes);
  }
}
