package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.map.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cross-partition writes make progress on contended keys. */
final class TxnContentionTest {

  private static final int GROUPS = 16;

  private final MiniCluster cluster = new MiniCluster(3, GROUPS);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final List<Writer> writers = new ArrayList<>();
  private int commits;
  private int errors;

  /** The errors of transactions that had already sent a PREPARE. */
  private int lateErrors;

  /** Repeats its transaction without a pause. */
  private record Writer(MiniClient client, String text) {}

  TxnContentionTest() {
    cluster.electAll();
    assertEquals("OK", operator.ask(1, new MapChange.EnableCrossPartitionTransactions()));
    cluster.run(3000);
  }

  private String increments(IntStream groups) {
    return groups
        .mapToObj(group -> "INCR " + cluster.keyOf(group, "k") + " #1")
        .collect(Collectors.joining("; "));
  }

  private void addWriter(int... groups) {
    Writer writer =
        new Writer(
            operator.client(cluster.elect(groups[0]).node), increments(IntStream.of(groups)));
    writers.add(writer);
    MiniTransaction.send(writer.client, writer.text);
  }

  private void step() {
    cluster.step();
    for (Writer writer : writers) {
      if (writer.client.hasAnswer()) {
        String answer = MiniTransaction.answer(writer.client);
        if (answer.startsWith("THEN")) {
          commits++;
        } else {
          errors++;
          lateErrors += answer.contains("too many others wait") ? 0 : 1;
        }
        MiniTransaction.send(writer.client, writer.text);
      }
    }
  }

  /** A library's request times out after a second, and its call after several. */
  @ParameterizedTest
  @CsvSource({"2, 3", "8, 4"})
  void aWideWriteCommitsAtARoundTripOf50Millis(int rivals, int maxRequests) {
    MiniClient library = new MiniClient(cluster, cluster.elect(1), 1000);
    long session = library.newSession();
    cluster.delayMillis = 25;
    for (int i = 0; i < rivals; i++) {
      addWriter(GROUPS - 2 * i, GROUPS - 2 * i - 1);
    }
    String wide = increments(IntStream.rangeClosed(1, GROUPS));
    for (int number = 1; number <= 5; number++) {
      String answer = "UNKNOWN";
      for (int i = 0; i < maxRequests && answer.startsWith("UNKNOWN"); i++) {
        MiniTransaction.send(library, session, number, number, wide);
        while (!library.hasAnswer()) {
          step();
        }
        answer = MiniTransaction.answer(library);
      }
      assertBegins("THEN", answer);
    }
    assertTrue(commits >= 4 * rivals, commits + " rivals have committed");
  }

  private int commitsWith(int clients) {
    while (writers.size() < clients) {
      int i = writers.size();
      addWriter(1 + i % 4, 1 + (i + 1) % 4, 1 + (i + 2) % 4);
    }
    IntStream.range(0, 2000).forEach(_ -> step());
    commits = 0;
    IntStream.range(0, 4000).forEach(_ -> step());
    return commits;
  }

  @Test
  void overloadKeepsTheCommitRate() {
    cluster.delayMillis = 3;
    int saturated = commitsWith(8);
    assertEquals(0, errors);
    int overloaded = commitsWith(200);
    assertTrue(errors > 0 && overloaded >= 0.8 * saturated, overloaded + " of " + saturated);
  }

  @Test
  void admittedTransactionsDoNotTimeOutOnSlowLinks() {
    cluster.delayMillis = 12;
    assertTrue(commitsWith(64) > 0 && errors > 0);
    assertEquals(0, lateErrors);
  }
}
