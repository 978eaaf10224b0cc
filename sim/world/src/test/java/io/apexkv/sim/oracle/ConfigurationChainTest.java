package io.apexkv.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationChainTest {
  private final ConfigurationChain oracle = new ConfigurationChain(1, of(0, "123", ""));

  /** A configuration whose voters are digits: those from now on, and those as before. */
  static Configuration of(long index, String now, String before) {
    List<Configuration.Row> rows = new ArrayList<>();
    for (int server = 1; server <= 9; server++) {
      String digit = Integer.toString(server);
      if ((now + before).contains(digit)) {
        rows.add(
            new Configuration.Row(server, server, now.contains(digit), before.contains(digit)));
      }
    }
    return new Configuration(index, rows);
  }

  private static LogChain log(long... terms) {
    LogChain log = new LogChain();
    for (long term : terms) {
      log.append(term, 0);
    }
    return log;
  }

  private void append(LogChain log, long commit, Configuration next) {
    assertTrue(oracle.learns(1, log, log.term(log.last()), next));
    oracle.appends(1, 1, log, commit, next);
  }

  private static void fails(String saying, Runnable act) {
    String message = String.valueOf(assertThrows(Violation.class, act::run).getMessage());
    assertTrue(message.contains(saying), message);
  }

  @Test
  void allVotersMayChangeThroughAJointConfiguration() {
    append(log(1, 1), 1, of(2, "456", "123"));
    append(log(1, 1, 1), 2, of(3, "456", ""));
    assertEquals(of(2, "456", "123"), oracle.at(1, log(1, 1, 1), 2));
  }

  @Test
  void oneVoterMayNotTakeThePlaceOfAnotherInOneStep() {
    fails("can miss a quorum", () -> append(log(1, 1), 1, of(2, "124", "")));
  }

  @Test
  void onlyTheLastConfigurationMayBeUncommitted() {
    append(log(1, 1), 1, of(2, "124", "123"));
    fails("is not committed", () -> append(log(1, 1, 1), 1, of(3, "124", "")));
  }

  @Test
  void aLeaderFirstCommitsAnEntryOfItsOwnTerm() {
    fails("no entry of its own term", () -> append(log(1, 2, 2), 1, of(3, "124", "123")));
  }

  @Test
  void aConfigurationEndsWithItsEntry() {
    append(log(1, 1), 1, of(2, "124", "123"));
    oracle.shows(2, 1, log(1, 1), of(2, "124", "123"));
    oracle.shows(2, 1, log(1, 2), of(0, "123", ""));
    fails(
        "the newest in its log is configuration 0",
        () -> oracle.shows(2, 1, log(1, 2), of(2, "124", "123")));
  }
}
