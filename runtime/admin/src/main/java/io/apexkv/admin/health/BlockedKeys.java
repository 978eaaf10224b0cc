package io.apexkv.admin.health;

import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.TxnReport.Blocked;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** The keys that unfinished cross-partition transactions block, oldest first. */
public record BlockedKeys(List<Blocked> rows) {

  private static final int MAX_LINES = 8;

  static BlockedKeys in(RepairStatus status) {
    return new BlockedKeys(
        status.reports().values().stream()
            .flatMap(report -> report.transactions().blocked().stream())
            .sorted(Comparator.comparingLong(Blocked::ageMillis).reversed())
            .toList());
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  /**
   * What is blocked, why, and what to do.
   *
   * @param toPaste the options that select this cluster
   */
  public List<String> remarks(List<Long> leaderless, String toPaste) {
    List<String> lines = new ArrayList<>();
    rows.stream().limit(MAX_LINES).forEach(row -> lines.add(remark(row, leaderless)));
    if (rows.size() > MAX_LINES) {
      lines.add("and " + (rows.size() - MAX_LINES) + " more: 'apex status --json'");
    }
    if (!isEmpty()) {
      lines.add(
          "the keys unlock once their coordinator can commit and is reachable: "
              + ShellLine.apex()
              + " explain"
              + toPaste);
    }
    return lines;
  }

  private static String remark(Blocked row, List<Long> leaderless) {
    String sample =
        row.sample().stream()
            .map(key -> ValueText.excerpt(bytes(key)))
            .collect(
                Collectors.joining(", ", " (", row.sample().size() < row.keys() ? ", ...)" : ")"));
    return "blocked for %s: %s of partition %d%s; the transaction coordinator is partition %d%s"
        .formatted(
            Amounts.span(Duration.ofMillis(row.ageMillis())),
            Amounts.count(row.keys(), "key"),
            row.group(),
            row.sample().isEmpty() ? "" : sample,
            row.coordinator(),
            leaderless.contains(row.coordinator()) ? ", which has no leader" : "");
  }

  private static byte[] bytes(ByteBuffer key) {
    byte[] bytes = new byte[key.capacity()];
    key.get(0, bytes);
    return bytes;
  }

  public List<Facts> facts() {
    return rows.stream().map(BlockedKeys::facts).toList();
  }

  private static Facts facts(Blocked row) {
    return new Facts()
        .add("group", row.group())
        .add("coordinator", row.coordinator())
        .add("keys", row.keys())
        .add("ageMillis", row.ageMillis())
        .add(
            "sample",
            row.sample().stream().map(key -> new Facts().add("key", bytes(key))).toList());
  }
}
