package io.apexkv.checker.history;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a recorded history of any {@link Format}. It recognises the format by the content of the
 * lines, not by the name of the file. Empty lines and comments are skipped. The whole file is in
 * memory.
 */
public final class HistoryReader {
  private final List<String> lines;
  private final String unit;
  private final int nonBlankLines;
  private final Format format;
  private final int recognisedLines;

  private HistoryReader(EventTexts events) {
    this.lines = events.texts();
    this.unit = events.unit();
    this.nonBlankLines = (int) lines.stream().filter(line -> !isNothing(line)).count();
    Format best = Format.JSON_LINES;
    int most = 0;
    for (Format candidate : Format.values()) {
      int count = (int) lines.stream().filter(candidate.parser()::recognises).count();
      if (count > most) {
        most = count;
        best = candidate;
      }
    }
    this.format = best;
    this.recognisedLines = most;
  }

  /**
   * Looks at the content of a file.
   *
   * @throws UnreadableHistoryException if it is empty
   */
  public static HistoryReader of(String content) throws UnreadableHistoryException {
    HistoryReader reader = new HistoryReader(EventTexts.of(content.lines().toList()));
    if (reader.nonBlankLines == 0) {
      throw new UnreadableHistoryException("found an empty file, expected a recorded history");
    }
    return reader;
  }

  /**
   * Whether at least half of the lines are those of a history: a guess about a file in a folder.
   */
  public boolean looksLikeHistory() {
    return recognisedLines > 0 && 2 * recognisedLines >= nonBlankLines;
  }

  /**
   * The operations of the file. {@code :fail} means {@link FailMeaning#NOT_APPLIED}.
   *
   * @param model that all operations must belong to; if empty, the first operation decides
   * @throws UnreadableHistoryException naming the first line that can't be read and why
   */
  public RecordedHistory read(Optional<Model> model) throws UnreadableHistoryException {
    return read(model, FailMeaning.NOT_APPLIED).recorded();
  }

  /** The same with a meaning of {@code :fail}, and with notes for people. */
  public ParsedHistory read(Optional<Model> model, FailMeaning meaning)
      throws UnreadableHistoryException {
    if (recognisedLines == 0) {
      throw new UnreadableHistoryException(unrecognised());
    }
    ProcessNumbering processes = new ProcessNumbering();
    HistoryAssembler assembler = new HistoryAssembler(model, processes);
    BitSet ignored = new BitSet();
    LineParser parser = format.parser();
    int lineNumber = 0;
    for (String line : lines) {
      lineNumber++;
      if (isNothing(line)) {
        continue;
      }
      try {
        Optional<HistoryEvent> event = parser.parse(line);
        if (event.isPresent()) {
          assembler.add(
              lineNumber, meaning == FailMeaning.STRICT ? event.get().strict() : event.get());
        } else if (!ProcessNumbering.isNemesis(line)) {
          ignored.set(lineNumber);
        }
      } catch (MalformedLineException e) {
        throw new UnreadableHistoryException(unit + " " + lineNumber + ": " + e.getMessage());
      }
    }
    if (assembler.history().size() == 0) {
      throw new UnreadableHistoryException(
          "found no operation of a client, expected at least one (" + format.title() + ")");
    }
    return new ParsedHistory(
        new RecordedHistory(format, assembler.model(), assembler.history()),
        Stream.concat(note(ignored).stream(), processes.note().stream()).toList());
  }

  private Optional<String> note(BitSet ignored) {
    if (ignored.isEmpty()) {
      return Optional.empty();
    }
    String first = unit + " " + ignored.nextSetBit(0);
    return Optional.of(
        ignored.cardinality() == 1
            ? "Ignored " + first + ": it is no operation."
            : "Ignored "
                + ignored.cardinality()
                + " "
                + unit
                + "s that are no operations, first "
                + first
                + ".");
  }

  private String unrecognised() {
    String first = lines.stream().filter(line -> !isNothing(line)).findFirst().orElse("");
    StringBuilder expected = new StringBuilder();
    for (Format candidate : Format.values()) {
      expected.append(expected.isEmpty() ? "" : "  or  ").append(candidate.example());
    }
    String found = "'" + first.strip() + "'";
    return "line "
        + (lines.indexOf(first) + 1)
        + ": "
        + new MalformedLineException(found, expected.toString()).getMessage();
  }

  /** Whether a line is empty, or a comment as Clojure has them. */
  static boolean isNothing(String line) {
    return line.isBlank() || line.stripLeading().startsWith(";");
  }
}
