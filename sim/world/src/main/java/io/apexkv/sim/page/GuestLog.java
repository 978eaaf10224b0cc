package io.apexkv.sim.page;

import io.apexkv.sim.page.Story.Sentence;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * What a page shows of a guest in place of terms, votes and logs: its messages and states, in its
 * own words.
 */
public final class GuestLog {

  private static final long MICRO = 1_000L;
  private static final int MOST_CHARS = 200;

  /** From a moment on, a node has this state. It is the first of a process, or a later one. */
  private record Change(long atNanos, int node, String text, boolean isFirst) {}

  private final IntFunction<String> messages;
  private final List<Change> changes = new ArrayList<>();

  /** By node: the state of the process that runs there. */
  private final TreeMap<Integer, String> current = new TreeMap<>();

  /**
   * @param messages the text of a message, by the second number in the body of its frame
   */
  public GuestLog(IntFunction<String> messages) {
    this.messages = messages;
  }

  /** A guest has this state now; empty if it tells none. */
  public void state(long atNanos, int node, String text) {
    String before = current.put(node, text);
    if (!text.equals(before)) {
      changes.add(new Change(atNanos, node, shorten(text), before == null));
    }
  }

  void died(long atNanos, int node) {
    if (current.remove(node) != null) {
      changes.add(new Change(atNanos, node, "", false));
    }
  }

  /** Writes the texts of the frames that a page has, and the states during the same time. */
  void write(JsonText json, FrameLog frames, long fromNanos, long untilNanos) {
    json.name("guest").begin('{').name("messages").begin('[');
    for (int i = 0; i < frames.size(); i++) {
      if (frames.touches(i, fromNanos, untilNanos)) {
        json.string(shorten(messages.apply((int) frames.at(i, FrameLog.SECOND))));
      }
    }
    json.end(']').name("states").begin('[');
    for (Change change : changes) {
      if (change.atNanos >= fromNanos && change.atNanos <= untilNanos) {
        json.begin('[').number(change.atNanos / MICRO).number(change.node);
        json.string(change.text).end(']');
      }
    }
    json.end(']').end('}');
  }

  /** The starts between two moments, each with the state that the node had before it died. */
  List<Sentence> starts(long fromNanos, long untilNanos) {
    List<Sentence> sentences = new ArrayList<>();
    TreeMap<Integer, String> last = new TreeMap<>();
    for (Change change : changes) {
      String before = change.text.isEmpty() ? null : last.put(change.node, change.text);
      if (change.isFirst && change.atNanos >= fromNanos && change.atNanos <= untilNanos) {
        String text =
            "node "
                + change.node
                + " starts"
                + (change.text.isEmpty() ? "" : " with " + change.text)
                + (before == null || before.equals(change.text) ? "" : "; it died with " + before);
        sentences.add(new Sentence(change.atNanos, "life", change.node, -1, text));
      }
    }
    return sentences;
  }

  private static String shorten(String text) {
    return text.length() <= MOST_CHARS ? text : text.substring(0, MOST_CHARS) + "...";
  }
}
