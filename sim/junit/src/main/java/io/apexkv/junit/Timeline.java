package io.apexkv.junit;

import io.apexkv.sim.page.RunRecorder.Note;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.LongSupplier;

/** The events of a run as lines of text, and the excerpt that explains a failure. */
final class Timeline {

  /** A run of up to this many lines is shown whole. */
  private static final int SHORT_LINES = 12;

  /** Once the excerpt has this many lines, earlier faults are shown without their context. */
  private static final int CONTEXT_LINES = 14;

  private static final int MAX_FAULTS = 8;

  private enum Kind {
    OPERATION,
    HIGHLIGHT,
    FAULT
  }

  private record Line(long nanos, String who, String what, Kind kind) {}

  private final LongSupplier clock;
  private final List<Line> lines = new ArrayList<>();

  Timeline(LongSupplier clock) {
    this.clock = clock;
  }

  static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.3f s", nanos / 1e9);
  }

  void add(String who, String what) {
    lines.add(new Line(clock.getAsLong(), who, what, Kind.OPERATION));
  }

  /** Adds an expiry, or the end of a fault. */
  void highlight(String who, String what) {
    lines.add(new Line(clock.getAsLong(), who, what, Kind.HIGHLIGHT));
  }

  void fault(String who, String what) {
    lines.add(new Line(clock.getAsLong(), who, what, Kind.FAULT));
  }

  String excerpt() {
    StringJoiner text = new StringJoiner("\n");
    BitSet shown = select();
    for (int i : shown.stream().toArray()) {
      if (i > 0 && !shown.get(i - 1)) {
        text.add("       ...");
      }
      Line line = lines.get(i);
      text.add(String.format("%10s  %-8s  %s", seconds(line.nanos()), line.who(), line.what()));
    }
    return text.toString();
  }

  /** The lines of the excerpt, for the page. */
  List<Note> notes() {
    return select().stream()
        .mapToObj(lines::get)
        .map(
            line ->
                new Note(
                    line.nanos(), line.kind() != Kind.OPERATION, line.who() + ": " + line.what()))
        .toList();
  }

  /** The last faults come first, then what surrounds them, then the last operations. */
  private BitSet select() {
    BitSet shown = new BitSet();
    for (int i = lines.size() - 1; i >= 0 && shown.cardinality() < MAX_FAULTS; i--) {
      shown.set(i, lines.get(i).kind() == Kind.FAULT);
    }
    int faults = shown.cardinality();
    for (int i = lines.size() - 1; i >= 0 && shown.cardinality() < faults + CONTEXT_LINES; i--) {
      Line line = lines.get(i);
      if (line.kind() != Kind.OPERATION) {
        shown.set(i, Math.min(i + (line.kind() == Kind.FAULT ? 2 : 4), lines.size()));
        selectOwn(shown, i, -1);
        selectOwn(shown, i, 1);
      }
    }
    int last = lines.size() - 1;
    for (int i = last; i >= 0 && (i > last - 2 || shown.cardinality() < SHORT_LINES); i--) {
      shown.set(i);
    }
    for (int i = 0; i < last; i++) { // an ellipsis would take the place of this one line
      if ((i == 0 || shown.get(i - 1)) && shown.get(i + 1)) {
        shown.set(i);
      }
    }
    return shown;
  }

  /** Selects the two nearest lines of the same client, in one direction. */
  private void selectOwn(BitSet shown, int from, int direction) {
    String who = lines.get(from).who();
    int missing = who.startsWith("client ") ? 2 : 0;
    for (int i = from + direction; i >= 0 && i < lines.size() && missing > 0; i += direction) {
      if (lines.get(i).who().equals(who)) {
        shown.set(i);
        missing--;
      }
    }
  }
}
