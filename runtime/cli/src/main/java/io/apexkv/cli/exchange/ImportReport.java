package io.apexkv.cli.exchange;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.ValueText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Reports each item that an import skips, and a final summary. It keeps only counts. */
final class ImportReport {

  /** The limit of messages per cause on a terminal. A file or a pipe gets all. */
  private static final int MAX_ON_TERMINAL = 20;

  private final Screen screen;
  private final ProgressLine line;
  private final boolean json;
  private final Map<SkippedItem.Cause, Long> counts = new EnumMap<>(SkippedItem.Cause.class);

  ImportReport(Screen screen, ProgressLine line, boolean json) {
    this.screen = screen;
    this.line = line;
    this.json = json;
  }

  void skipped(SkippedItem what) {
    long count = counts.merge(what.cause(), 1L, Long::sum);
    if (json) {
      write(facts(what));
    } else if (!line.moves() || count <= MAX_ON_TERMINAL) {
      say(sentence(what));
    } else if (count == MAX_ON_TERMINAL + 1) {
      say("More of this kind are only counted. To list all, add --json or 2> FILE.");
    }
  }

  void note(String sentence) {
    if (json) {
      write(new Facts().add("note", sentence));
    } else {
      say(sentence);
    }
  }

  /** Whether nothing was skipped. */
  boolean isClean() {
    return counts.isEmpty();
  }

  /**
   * @param isFinished whether the source was read to its end, and all writes have ended
   */
  void summarize(long imported, boolean isFinished, long tookNanos) {
    long skipped = counts.values().stream().mapToLong(Long::longValue).sum();
    line.close();
    if (json) {
      write(
          new Facts()
              .add("imported", imported)
              .add("leftOut", skipped)
              .add("finished", isFinished));
      return;
    }
    screen.say("imported " + Amounts.count(imported, "key") + " in " + Amounts.took(tookNanos));
    if (skipped > 0) {
      List<String> causes = new ArrayList<>();
      counts.forEach((cause, count) -> causes.add(cause.label + " " + count));
      screen.say("left out " + skipped + ": " + String.join(", ", causes));
    }
  }

  private static Facts facts(SkippedItem what) {
    Facts facts = new Facts().add("cause", what.cause().label);
    if (!what.location().isEmpty()) {
      facts.add("place", what.location());
    }
    if (what.key() != null) {
      facts.add("key", what.key());
    }
    return facts.add("problem", what.problem());
  }

  private static String sentence(SkippedItem what) {
    String place = what.location().isEmpty() ? "" : what.location() + ": ";
    String key = what.key() == null ? "" : "key " + ValueText.excerpt(what.key()) + ": ";
    return place + key + what.problem();
  }

  private void write(Facts facts) {
    line.close();
    screen.say(ExportFormat.escapeControls(facts.json()));
  }

  private void say(String sentence) {
    Paragraph.forErrors(ExportFormat.escapeControls(sentence)).forEach(line::say);
  }
}
