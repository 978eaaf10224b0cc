package io.apexkv.sim.feature.scans;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.oracle.Oracle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Each page of a scan is a state of its group from between its request and its answer: the state
 * after the log entry that the page names. It has all keys of that state up to where it says that
 * the scan goes on, in order, with their values and versions, and no other key.
 *
 * <p>It judges keys that one client writes, with one transaction at a time. That client learns the
 * log index of each, so the state at every index is known. It shares no code with the server. Keys
 * and values have one character for each byte.
 */
final class ScanPages extends Oracle {

  /** What a scan asked for. An empty string sets no bound. */
  record Question(
      String prefix, String from, String to, boolean backwards, boolean values, int limit) {}

  /** A key of a page. Without values, the value is empty and the numbers are 0. */
  record Row(String key, String value, long version, long created) {}

  /** A page; {@code rest} is empty if it is the last. */
  record Answer(List<Row> rows, long index, String rest) {}

  /**
   * What was known when a page was asked for.
   *
   * @param leastIndex the highest index that the client had been told
   */
  record Asked(Question question, long leastIndex) {}

  /**
   * A page that came.
   *
   * @param writes how many were begun by then
   */
  private record Seen(Asked asked, Answer answer, int writes) {}

  /** For each write: new values by key; null deletes. */
  private final List<Map<String, @Nullable String>> writes = new ArrayList<>();

  /** Their log indexes. The last write may have none yet. */
  private final List<Long> indexes = new ArrayList<>();

  private final List<Seen> pages = new ArrayList<>();
  private final boolean allowsShortPages;
  private long toldIndex;

  /**
   * @param allowsShortPages whether a page may end before it has found the next key. The protocol
   *     always allows that, but these small scans exhaust a range read's budget only if it is
   *     lowered
   */
  ScanPages(boolean allowsShortPages) {
    super("scan-pages");
    this.allowsShortPages = allowsShortPages;
  }

  /** The client begins its next write. It sets at least one key, which no later write removes. */
  void writes(Map<String, @Nullable String> changes) {
    writes.add(changes);
  }

  /** The client learns the log index of that write. */
  void wrote(long index) {
    indexes.add(index);
    toldIndex = Math.max(toldIndex, index);
  }

  /** The client asks for a page. */
  Asked asks(Question question) {
    return new Asked(question, toldIndex);
  }

  /** The page comes. */
  void answered(Asked asked, Answer answer) {
    pages.add(new Seen(asked, answer, writes.size()));
    toldIndex = Math.max(toldIndex, answer.index());
  }

  /** Judges all pages. */
  void check() {
    pages.sort((one, two) -> Long.compare(one.answer().index(), two.answer().index()));
    NavigableMap<String, Row> state = new TreeMap<>();
    int applied = 0;
    for (Seen page : pages) {
      long index = page.answer().index();
      for (; applied < indexes.size() && indexes.get(applied) <= index; applied++) {
        apply(writes.get(applied), indexes.get(applied), state);
      }
      if (index < page.asked().leastIndex()) {
        throw wrong(page, "is older than index " + page.asked().leastIndex() + ", known before");
      }
      if (applied > page.writes()) {
        throw wrong(page, "names an entry that was written after its answer");
      }
      String problem = problem(page.asked().question(), page.answer(), state);
      boolean mayHaveLast = applied == indexes.size() && applied < page.writes();
      if (problem != null && !(mayHaveLast && showsLastWrite(page, state))) {
        throw wrong(page, problem);
      }
    }
  }

  /** Nobody was told the index of the last write. If the page has any of its keys, it tells. */
  private boolean showsLastWrite(Seen page, NavigableMap<String, Row> before) {
    long index = page.answer().rows().stream().mapToLong(Row::version).max().orElse(0);
    NavigableMap<String, Row> after = new TreeMap<>(before);
    apply(writes.getLast(), index, after);
    return index <= page.answer().index()
        && problem(page.asked().question(), page.answer(), after) == null;
  }

  private static void apply(
      Map<String, @Nullable String> changes, long index, NavigableMap<String, Row> state) {
    changes.forEach(
        (key, value) -> {
          Row old = state.remove(key);
          if (value != null) {
            state.put(key, new Row(key, value, index, old == null ? index : old.created()));
          }
        });
  }

  /** What is wrong with a page if it is to show this state; null if nothing is. */
  private @Nullable String problem(
      Question question, Answer answer, NavigableMap<String, Row> state) {
    String rest = answer.rest();
    List<Row> expected = new ArrayList<>();
    boolean hasMore = false;
    for (Row row : (question.backwards() ? state.descendingMap() : state).values()) {
      if (isAskedFor(row.key(), question)) {
        boolean isLeft = !rest.isEmpty() && (row.key().compareTo(rest) < 0) == question.backwards();
        hasMore |= isLeft;
        if (!isLeft) {
          expected.add(question.values() ? row : new Row(row.key(), "", 0, 0));
        }
      }
    }
    List<Row> rows = answer.rows();
    for (int i = 0; i < Math.max(rows.size(), expected.size()); i++) {
      Row found = i < rows.size() ? rows.get(i) : null;
      Row wanted = i < expected.size() ? expected.get(i) : null;
      if (!Objects.equals(found, wanted)) {
        return "has " + shown(found) + " in place " + i + ", where the state has " + shown(wanted);
      }
    }
    if (rows.size() > question.limit()) {
      return "has " + rows.size() + " keys";
    }
    if (allowsShortPages) {
      return rest.isEmpty() || advances(question, rest) ? null : "makes no progress";
    }
    boolean goesOnInVain = !rest.isEmpty() && (rows.isEmpty() || !hasMore);
    return goesOnInVain ? "goes on at '" + rest + "', but has no key or leaves none" : null;
  }

  private static boolean advances(Question question, String rest) {
    return question.backwards()
        ? question.to().isEmpty() || rest.compareTo(question.to()) < 0
        : rest.compareTo(question.from()) > 0;
  }

  private static boolean isAskedFor(String key, Question question) {
    return key.startsWith(question.prefix())
        && key.compareTo(question.from()) >= 0
        && (question.to().isEmpty() || key.compareTo(question.to()) < 0);
  }

  private static String shown(@Nullable Row row) {
    return row == null ? "no key" : row.toString();
  }

  private RuntimeException wrong(Seen page, String problem) {
    return violation(
        "the page at index "
            + page.answer().index()
            + " for "
            + page.asked().question()
            + " "
            + problem);
  }
}
