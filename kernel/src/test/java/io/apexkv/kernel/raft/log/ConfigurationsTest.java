package io.apexkv.kernel.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConfigurationsTest {

  private final Configurations log = new Configurations();

  private static Configuration at(long index) {
    return new Configuration(index, List.of(Row.voter(1, 1)));
  }

  @Test
  void aReplicaGoesBackIfTheNewestIsCutOff() {
    log.appended(at(3));
    log.appended(at(7));
    log.truncateFrom(8);
    assertEquals(at(7), log.newest());
    log.truncateFrom(7);
    assertEquals(at(3), log.newest());
  }

  @Test
  void theOneThatHoldsWhereTheLogBeginsIsNotForgotten() {
    log.appended(at(3));
    log.appended(at(7));
    log.forgetTo(6);
    assertEquals(at(3), log.at(6));
  }

  @Test
  void aSnapshotTellsWhatHeldBeforeTheLog() {
    log.appended(at(7));
    log.covered(at(3));
    assertEquals(at(7), log.newest());
    log.truncateFrom(7);
    assertEquals(at(3), log.newest());
    log.clear();
    assertEquals(Configuration.FIRST, log.newest());
  }
}
