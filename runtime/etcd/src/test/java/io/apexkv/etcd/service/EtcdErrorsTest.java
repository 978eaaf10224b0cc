package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.client.history.HistoryFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdErrorsTest {

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN, LOG_FULL: the disk of node 1 is full, request timed out",
    "UNKNOWN, TIMEOUT: it could not be done in time (NO_LEADER: none), request timed out",
    "FAILED, LOG_FULL: the disk of node 1 is full, mvcc: database space exceeded",
    "FAILED, TIMEOUT: it could not be done in time (BUSY: the memory for values is used up), mvcc:"
        + " database space exceeded",
    "FAILED, TIMEOUT: it could not be done in time (BUSY: too many values wait to be replicated),"
        + " request timed out",
    "FAILED, TIMEOUT: it could not be done in time (NO_LEADER: none), no leader",
    "FAILED, BUSY: keyspace 'a for values' is new, too many requests",
    "FAILED, TIMEOUT: it could not be done in time (BUSY: keyspace 'LOG_FULL: a'), request timed"
        + " out",
    "FAILED, TIMEOUT: it could not be done in time (BUSY: keyspace 'NO_LEADER: a'), request timed"
        + " out",
    "FAILED, TOO_LARGE: 'two steps' has at most 4096 bytes, request is too large",
    "FAILED, TOO_LARGE: a transaction has at most 512 steps, too many operations in txn request",
    "FAILED, BUSY: too many requests of this client are pending, too many requests"
  })
  void onlyACertainFailureLooksLikeOne(HistoryFailure.Reason reason, String message, String text) {
    assertEquals(
        "etcdserver: " + text,
        EtcdErrors.of(new HistoryFailure(reason, message, 0, 0)).getDescription());
  }
}
