package io.apexkv.sim.cli;

import io.apexkv.checker.history.ByteString;
import io.apexkv.checker.history.History;
import io.apexkv.checker.linearizability.Anomaly;
import io.apexkv.checker.linearizability.Explanation;
import io.apexkv.console.text.Facts;
import io.apexkv.sim.cli.FileReport.Checked;
import io.apexkv.sim.cli.FileReport.Skipped;
import io.apexkv.sim.cli.FileReport.Unreadable;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Prints the results for scripts: one JSON object for each file, each on its own line. */
record CheckJson(PrintWriter out) implements CheckPrinter {

  @Override
  public void progress(int done, String name) {}

  @Override
  public void end(List<FileReport> reports) {}

  @Override
  public void print(FileReport report) {
    Facts json = new Facts().add("file", report.name()).add("verdict", report.verdict());
    switch (report) {
      case Checked checked -> add(json, checked);
      case Unreadable unreadable -> json.add("reason", unreadable.reason());
      case Skipped _ -> json.add("reason", "it holds no history");
    }
    out.println(json.json());
    out.flush();
  }

  private static void add(Facts json, Checked checked) {
    History history = checked.recorded().history();
    json.add("format", checked.recorded().format().title());
    json.add("model", checked.recorded().model().word()).add("operations", history.size());
    json.add("keys", checked.result().keyCount()).add("steps", checked.result().steps());
    if (!checked.notes().isEmpty()) {
      json.add("notes", checked.notes());
    }
    json.add("brokenKeys", keys(history, checked.result().brokenKeys()));
    json.add("undecidedKeys", keys(history, checked.result().undecidedKeys()));
    Explanation words = new Explanation(history, checked.recorded().model(), "line");
    checked.result().violation().ifPresent(each -> json.add("violation", of(history, each, words)));
  }

  private static Facts of(History history, Anomaly violation, Explanation words) {
    int culprit = violation.culprit();
    Function<Integer, Facts> other =
        each -> operation(history, each, words.requestAndAnswerBefore(each, culprit));
    return new Facts()
        .add("key", key(history.keys().bytes(violation.key())))
        .add("operation", operation(history, culprit, words.requestAndAnswer(culprit)))
        .add("longestPrefix", violation.prefixOrder().stream().map(other).toList())
        .add("concurrent", violation.neighbours().stream().map(other).toList());
  }

  private static Facts operation(History history, int operation, String words) {
    Facts json = new Facts().add("process", history.process(operation)).add("operation", words);
    json.add("invokedAtLine", history.invokedAt(operation));
    long returnedAt = history.returnedAt(operation);
    return returnedAt == History.NEVER ? json : json.add("returnedAtLine", returnedAt);
  }

  private static List<Object> keys(History history, List<Integer> keys) {
    return keys.stream().map(key -> key(history.keys().bytes(key))).toList();
  }

  /** As in recorded histories. */
  private static Object key(ByteString key) {
    Optional<String> text = key.printable();
    return text.isPresent() ? text.get() : new Facts().add("base64", key.base64());
  }
}
