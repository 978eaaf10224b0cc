package io.apexkv.sim.feature.validation;

import static io.apexkv.kernel.wire.ErrorWord.MALFORMED;
import static io.apexkv.kernel.wire.ErrorWord.REFUSED;
import static io.apexkv.kernel.wire.ErrorWord.SESSION_EXPIRED;
import static io.apexkv.kernel.wire.ErrorWord.TOO_LARGE;
import static io.apexkv.kernel.wire.ErrorWord.UNSUPPORTED;
import static io.apexkv.kernel.wire.ErrorWord.WRONG_GROUP;
import static io.apexkv.sim.feature.validation.Probe.concat;
import static io.apexkv.sim.feature.validation.Probe.encode;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.sim.plan.Cluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Reads and writes on both sides of the protocol's limits. Writes use an unknown session, so a
 * valid one gets SESSION_EXPIRED.
 */
final class DataProbes {
  private static final String KEY = "{probe}";
  private static final int MAX_KEY_BYTES = 4096;
  private static final byte[] EMPTY = {};

  private final List<Probe> probes = new ArrayList<>();
  private final long group;
  private final int maxValueBytes;

  private DataProbes(Cluster cluster) {
    group = cluster.placement().groupOf(UTF_8.encode(KEY), 0, KEY.length());
    maxValueBytes = cluster.limits().maxValueBytes();
  }

  static List<Probe> of(Cluster cluster) {
    DataProbes all = new DataProbes(cluster);
    all.addKeys();
    all.addGroups(cluster.groups() + 1L);
    all.addTransactions();
    all.addHistories();
    return all.probes;
  }

  private void addKeys() {
    add("an unknown command", UNSUPPORTED, 0x7F, EMPTY);
    write("an empty key", MALFORMED, ClientCommand.DEL, encode(""));
    write("a read in a session", MALFORMED, ClientCommand.GET, encode(KEY));
    write("an unknown expectation", MALFORMED, ClientCommand.CAS, encode(KEY, (byte) 3, ""));
    for (int excess = 0; excess <= 1; excess++) {
      ErrorWord word = excess == 0 ? SESSION_EXPIRED : TOO_LARGE;
      String value = "v".repeat(maxValueBytes + excess);
      write("a long key", word, ClientCommand.DEL, encode(key(MAX_KEY_BYTES + excess)));
      write("a long value", word, ClientCommand.PUT, encode(KEY, value));
      write("a long expected value", word, ClientCommand.CAS, encode(KEY, (byte) 1, value, ""));
      transaction("a long value", word, clause(Clauses.THEN, ClauseKind.PUT, 0, value));
      transaction(
          "many clauses",
          word,
          Collections.nCopies(64 + excess, clause(Clauses.THEN, ClauseKind.DEL, 0, ""))
              .toArray(byte[][]::new));
    }
    byte get = ClientCommand.GET;
    add("an empty keyspace name", MALFORMED, ClientCommand.IN_KEYSPACE, encode("", get, KEY));
    add(
        "a long keyspace name",
        MALFORMED,
        ClientCommand.IN_KEYSPACE,
        encode("n".repeat(33), get, KEY));
    add(
        "an unknown keyspace",
        REFUSED,
        ClientCommand.IN_KEYSPACE,
        encode("n".repeat(32), get, KEY));
    add(
        "a quorum transaction",
        UNSUPPORTED,
        ClientCommand.IN_KEYSPACE,
        encode("n", (byte) ClientCommand.TXN, KEY));
  }

  private void addGroups(long unknown) {
    byte none = 0;
    byte del = ClientCommand.DEL;
    String what = "an unknown group";
    add(what, WRONG_GROUP, ClientCommand.READ_INDEX, encode(unknown));
    add(what, WRONG_GROUP, ClientCommand.GET_GROUP, encode(unknown));
    add(what, WRONG_GROUP, ClientCommand.OPEN_SESSION, encode(unknown, 0, 0));
    add(what, WRONG_GROUP, ClientCommand.SAVE_SNAPSHOT, encode(unknown, 1L, 3L));
    add(what, WRONG_GROUP, ClientCommand.WATCH, encode(unknown, 0L, 0, none, KEY));
    add(
        what,
        WRONG_GROUP,
        ClientCommand.COMMAND,
        encode(unknown, Probe.UNKNOWN_SESSION, 1L, 1L, del, KEY));
    add(
        "an answered number",
        MALFORMED,
        ClientCommand.COMMAND,
        encode(group, Probe.UNKNOWN_SESSION, 1L, 2L, del, KEY));
    add(what, WRONG_GROUP, ClientCommand.COUNT_KEYS, encode(unknown));
    add("session 0", MALFORMED, ClientCommand.COMMAND, encode(group, 0L, 1L, 1L, del, KEY));
    for (long number = 0; number <= 1; number++) {
      add(
          "number 0",
          MALFORMED,
          ClientCommand.COMMAND,
          encode(group, Probe.UNKNOWN_SESSION, number, 0L, del, KEY));
    }
    add("nonzero padding", MALFORMED, ClientCommand.OPEN_SESSION, encode(group, 0, 1));
    add("index 0", MALFORMED, ClientCommand.SAVE_SNAPSHOT, encode(group, 0L, 3L));
    add("an unaligned offset", MALFORMED, ClientCommand.FETCH_SNAPSHOT, encode(group, 1L, 1L, 1L));
    add("a negative node", MALFORMED, ClientCommand.TRANSFER_LEADER, encode(group, -1L));
    add(
        "an unknown option",
        MALFORMED,
        ClientCommand.WATCH,
        encode(group, 0L, 0, (byte) 0x40, KEY));
    add(
        "an unknown option",
        UNSUPPORTED,
        ClientCommand.SCAN,
        encode(group, (byte) 0x40, 1, "", "", ""));
    add(
        "a long bound",
        TOO_LARGE,
        ClientCommand.SCAN,
        encode(group, none, 1, "", key(MAX_KEY_BYTES + 1), ""));
  }

  private void addTransactions() {
    byte[] delete = clause(Clauses.THEN, ClauseKind.DEL, 0, "");
    byte[] lease = clause(Clauses.IF, ClauseKind.LEASE, 1, "");
    transaction(
        "an unknown clause", UNSUPPORTED, encode(KEY, (byte) Clauses.THEN, (byte) 0x7F, 0L, ""));
    transaction("an operation as comparison", MALFORMED, clause(Clauses.IF, ClauseKind.DEL, 0, ""));
    add("a write", MALFORMED, ClientCommand.READ_TXN, delete);
    transaction("sections out of order", MALFORMED, delete, lease);
    transaction("an unused value", MALFORMED, clause(Clauses.THEN, ClauseKind.DEL, 0, "v"));
    transaction("two leases", MALFORMED, lease, lease);
    transaction("no lease", MALFORMED, clause(Clauses.THEN, ClauseKind.PUT_LEASED, 0, "v"));
    transaction(
        "a grant among operations",
        MALFORMED,
        delete,
        clause(Clauses.THEN, ClauseKind.GRANT, 1, ""));
    for (ClauseKind kind : List.of(ClauseKind.VERSION, ClauseKind.FENCE, ClauseKind.EXPIRE)) {
      transaction(
          kind + " of 0",
          MALFORMED,
          clause(kind.compares() ? Clauses.IF : Clauses.THEN, kind, 0, ""));
    }
    aborted("text", ClauseKind.INCR, ResultCodes.NOT_A_NUMBER);
    aborted(Long.toString(Long.MAX_VALUE), ClauseKind.INCR, ResultCodes.OVERFLOW);
    aborted("text", ClauseKind.LOCK, ResultCodes.NOT_A_LOCK);
  }

  /** An operation on a value of the wrong type aborts the transaction that wrote the value. */
  private void aborted(String value, ClauseKind kind, int status) {
    probes.add(
        new Probe(
            kind + " of '" + value + "'",
            ClientCommand.TXN,
            concat(
                clause(Clauses.THEN, ClauseKind.PUT, 0, value), clause(Clauses.THEN, kind, 1, "")),
            answer ->
                ClientFrame.command(answer, 0) == ClientAnswer.RESULTS
                    && answer.get(ClientFrame.HEADER_BYTES) == status));
  }

  private void addHistories() {
    for (String name : List.of("", "a b", "n".repeat(33))) {
      history("the name '" + name + "'", MALFORMED, step(RevisionClause.CREATE, name));
    }
    history("the longest name", SESSION_EXPIRED, step(RevisionClause.CREATE, "a-_9".repeat(8)));
    history("a read as write", UNSUPPORTED, step(RevisionClause.RANGE, KEY));
    history("revision 0", MALFORMED, step(RevisionClause.OPEN, ""));
    history("a lease of 0 ms", MALFORMED, step(RevisionClause.GRANT, ""));
    history("a truncated row", MALFORMED, step(RevisionClause.LOAD, "", encode(0)));
    byte[] open = step(RevisionClause.IF, "");
    byte[] otherwise = step(RevisionClause.ELSE, "");
    byte[] close = concat(otherwise, step(RevisionClause.END, ""));
    steps("two ELSEs", MALFORMED, concat(open, otherwise, close));
    steps("a long bound", TOO_LARGE, step(RevisionClause.DELETE, key(3074)));
    steps("a clause as step", UNSUPPORTED, step(RevisionClause.GRANT, KEY));
    steps("deep nesting", TOO_LARGE, concat(Collections.nCopies(64, open).toArray(byte[][]::new)));
    steps("an empty key", MALFORMED, step(RevisionClause.PUT, ""));
    steps("the longest key", SESSION_EXPIRED, step(RevisionClause.PUT, key(3072)));
    steps("a long key", TOO_LARGE, step(RevisionClause.PUT, key(3073)));
    steps(
        "a long value",
        TOO_LARGE,
        step(RevisionClause.PUT, KEY, new byte[maxValueBytes * 3 / 2 + 1]));
    for (int kind :
        List.of(
            RevisionClause.IF, RevisionClause.ELSE, RevisionClause.END, RevisionClause.HAS_VALUE)) {
      steps("the lone step " + kind, MALFORMED, step(kind, KEY));
    }
  }

  private static String key(int length) {
    return KEY + "k".repeat(length - KEY.length());
  }

  private static byte[] clause(int section, ClauseKind kind, long number, String value) {
    return encode(KEY, (byte) section, (byte) kind.code(), number, value);
  }

  private static byte[] step(int kind, String key, byte[]... body) {
    return encode((byte) kind, (byte) 0, 0L, 0, 0L, key, "", concat(body));
  }

  private void steps(String description, ErrorWord word, byte[] steps) {
    history(description, word, step(RevisionClause.TRANSACT, "", steps));
  }

  private void history(String description, ErrorWord word, byte[] clause) {
    write(
        description,
        word,
        ClientCommand.HISTORY_WRITE,
        concat(encode(RevisionRequest.FIRST_KEYSPACE, 0), clause));
  }

  private void transaction(String description, ErrorWord word, byte[]... clauses) {
    write(description, word, ClientCommand.TXN, concat(clauses));
  }

  private void write(String description, ErrorWord word, int operation, byte[] payload) {
    long target = operation == ClientCommand.HISTORY_WRITE ? RevisionKeys.GROUP : group;
    add(
        description,
        word,
        ClientCommand.COMMAND,
        concat(encode(target, Probe.UNKNOWN_SESSION, 1L, 1L, (byte) operation), payload));
  }

  private void add(String description, ErrorWord word, int command, byte[] payload) {
    probes.add(new Probe(description, command, payload, Probe.error(word)));
  }
}
