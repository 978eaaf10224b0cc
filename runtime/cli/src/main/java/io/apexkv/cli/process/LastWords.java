package io.apexkv.cli.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What a node wrote before it ended: its last messages, and other output of its Java. */
public final class LastWords {

  private static final int LINES = 5;

  private LastWords() {}

  /**
   * How long a node's files were at some moment.
   *
   * @param log bytes of its messages
   * @param stderr bytes of what its Java said besides
   */
  record Mark(long log, long stderr) {

    /** Now. */
    static Mark of(ClusterFiles files, int node) throws IOException {
      return new Mark(LogTail.size(files.log(node)), LogTail.size(files.stderr(node)));
    }
  }

  /** The last lines of a node since a moment, ready to be shown; none if it said nothing. */
  public static List<String> since(Mark mark, ClusterFiles files, int node) throws IOException {
    List<String> besides = LogTail.last(files.stderr(node), mark.stderr(), LINES);
    List<String> words = new ArrayList<>();
    for (String line : LogTail.last(files.log(node), mark.log(), LINES - besides.size())) {
      words.add(LogLine.parse(line).plain());
    }
    words.addAll(besides);
    return words;
  }
}
