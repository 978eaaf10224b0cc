package io.apexkv.checker.history;

import java.util.List;

/**
 * A history parsed from a file, with notes for the user on how it was interpreted.
 *
 * @param notes sentences; for example about lines that are not from a client or a nemesis
 */
public record ParsedHistory(RecordedHistory recorded, List<String> notes) {

  public ParsedHistory {
    notes = List.copyOf(notes);
  }
}
