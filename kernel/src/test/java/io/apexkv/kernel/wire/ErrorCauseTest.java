package io.apexkv.kernel.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("check")
class ErrorCauseTest {

  @ParameterizedTest
  @EnumSource
  void roundTripsEvenIfTheDetailImitatesAnotherCause(ErrorCause cause) {
    List<ErrorCause> expected =
        cause == ErrorCause.RETRIES_TIMED_OUT ? List.of(ErrorCause.TIMEOUT, cause) : List.of(cause);
    for (ErrorCause imitated : ErrorCause.values()) {
      String detail = imitated.message(7, "key #1 for values)\n");
      String message = cause.message(12, detail);
      assertEquals(
          expected, Arrays.stream(ErrorCause.values()).filter(c -> c.matches(message)).toList());
      assertEquals(detail, cause.detail(message));
    }
  }

  /** As release 7ab97695 writes them; * marks the place of the detail. */
  @ParameterizedTest
  @EnumSource
  void keepsTheReleasedBytes(ErrorCause cause) {
    String released =
        switch (cause) {
          case NOT_ALLOWED -> "REFUSED: not allowed: *";
          case TLS_REQUIRED -> "REFUSED: this node requires TLS";
          case CERTIFICATE_REQUIRED -> "REFUSED: this node requires a client certificate";
          case QUORUM_KEYSPACE_EXISTS -> "REFUSED: a quorum keyspace has this name; choose another";
          case DATA_LOST -> // since version 0.2.0
              "REFUSED: data is corrupt, and no reachable replica has an intact copy, in partition"
                  + " *; see 'apex status'";
          case LEVEL_TOO_LOW -> // since version 0.4.0
              "REFUSED: the cluster's level is too low: *; upgrade all servers, and remove"
                  + " --hold-level";
          case MAP_LOADING -> "BUSY: this node still reads the cluster's settings; try again";
          case AWAITS_TURN -> // since version 0.4.0
              "BUSY: reads of one moment take turns, so that writers continue; try again";
          case USERS_LOADING -> "RECOVERING: this node still reads the cluster's users";
          case LEADERSHIP_LOST -> "NO_LEADER: leadership was lost; read again";
          case TOO_MANY_STEPS ->
              "TOO_LARGE: a transaction has at most 512 steps, and 63 IFs within each other";
          case LEADER_MEMORY_FULL -> "BUSY: the memory for values is used up";
          case MAJORITY_MEMORY_FULL ->
              "BUSY: most nodes have no memory left for values of group * delete some, or restart"
                  + " these nodes with more --memory";
          case SESSION_MEMORY_FULL ->
              "BUSY: no memory is left for more sessions, or more unanswered commands of one;"
                  + " delete keys, close sessions, or give the nodes more --memory";
          case SEVERAL_PARTITIONS ->
              "REFUSED: all keys of a transaction must be in one group, but these are in groups *;"
                  + " give them the same part in braces, as in order:{42}:items and"
                  + " order:{42}:total";
          case VALUES_GREW -> "BUSY: values grew while the transaction waited; send it again";
          case TXN_CONFLICT -> // these three since version 0.2.0
              "BUSY: a key is in use by a cross-partition transaction; try again";
          case KEY_BLOCKED ->
              "BUSY: a key stays locked by a transaction that is coordinated by partition *; see"
                  + " 'apex status'";
          case LEASE_ACROSS_PARTITIONS ->
              "REFUSED: a cross-partition transaction cannot use leases or leased keys, or change"
                  + " locks; give its keys the same hash tag, or let the cluster rise to level 5";
          case BEYOND_SESSION_WINDOW -> "BUSY: the number is beyond the session's window";
          case SESSION_QUOTA ->
              "BUSY: this caller has its share of the group's sessions, and they are in use; close"
                  + " some";
          case CLOSED -> "CLOSED: *";
          case FENCED -> "FENCED: *";
          case LEASE_ENDED -> "LEASE_ENDED: *";
          case LEASE_FULL -> "LEASE_FULL: *";
          case TLS_FAILED -> "TLS failed: *";
          case TIMEOUT -> "TIMEOUT: *";
          case RETRIES_TIMED_OUT -> "TIMEOUT: it could not be done in time (*)";
          case STALE_DIRECTORY -> "node 12 runs on an older copy of its data directory: *";
          case MARKED_DIRECTORY ->
              "this data directory is an older copy: another node refused it in boot *";
          case DISK_FULL -> "full (*)";
        };
    assertEquals(released, released.contains("*") ? cause.message(12, "*") : cause.message());
    assertTrue(cause.matches(released));
  }

  @Test
  void recognizesTheLongerMessageOfTheFirstTwoReleases() {
    assertTrue(
        ErrorCause.LEADER_MEMORY_FULL.matches(
            "BUSY: the memory for values is used up, or promised to what is to be applied"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "db.example:7001: ", "[::1]:7001: "})
  void unwrapsTheLastErrorOfATimeout(String sender) {
    String error = "REFUSED: no keyspace 'a:1: LOG_FULL: (b)'";
    assertEquals(error, ErrorCause.unwrap(sender + error));
    assertEquals(error, ErrorCause.unwrap(ErrorCause.RETRIES_TIMED_OUT.message(sender + error)));
  }

  @Test
  void onlyTheWholeFirstWordCounts() {
    assertTrue(ErrorWord.BUSY.matches("BUSY: LOG_FULL: a"));
    assertFalse(ErrorWord.LOG_FULL.matches("BUSY: LOG_FULL: a"));
    assertFalse(ErrorWord.BUSY.matches("BUSYBOX:7001: connection refused"));
    assertEquals("LOG_FULL: a", ErrorWord.sentence("BUSY: LOG_FULL: a"));
  }
}
