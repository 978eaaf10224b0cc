package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.history.HistoryFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdErrorsTest {

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN, LOG_FULL: the disk of node 1 is full, request timed out",
    "UNKNOWN, TIMEOUT: too late (NO_LEADER: none), request timed out",
    "FAILED, LOG_FULL: the disk of node 1 is full, mvcc: database space exceeded",
    "FAILED, TIMEOUT: too late (BUSY: the memory for values is used up), mvcc: database space"
        + " exceeded",
    "FAILED, TIMEOUT: too late (BUSY: too many values wait to be replicated), request timed out",
    "FAILED, TIMEOUT: too late (NO_LEADER: none), no leader",
    "FAILED, BUSY: too many requests of this client are pending, too many requests"
  })
  void onlyACertainFailureLooksLikeOne(HistoryFailure.Reason reason, String message, String text) {
    assertEquals(
        "etcdserver: " + text,
        EtcdErrors.of(new HistoryFailure(reason, message, 0, 0)).getDescription());
  }
}
