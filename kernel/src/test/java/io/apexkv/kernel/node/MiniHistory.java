package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A client of one keyspace with history. Each byte of a key or value is one character. */
public final class MiniHistory {

  /** The end that stands for no end. */
  public static final String ENDLESS = "\0";

  public record Row(
      int kind, long revision, long created, long writes, long lease, String key, String value) {

    /** The row that stands for this version under the option SIZES. */
    public Row sized() {
      return new Row(RevisionRow.SIZE, revision, created, writes, lease, key, lengthOf(value));
    }
  }

  public record Reply(int status, long revision, long floor, long number, ByteBuffer payload) {

    /** Decodes a payload from 0 to its position. */
    public static Reply copyOf(ByteBuffer payload) {
      ByteBuffer in = KeySpan.copyOf(payload, 0, payload.position());
      return new Reply(in.get(), in.getLong(), in.getLong(), in.getLong(), in);
    }

    /** The TALLY step that continues from this response to COMPARE. */
    public String tally() {
      String row =
          StandardCharsets.ISO_8859_1.decode(payload.position(RevisionAnswer.ROWS_AT)).toString();
      return clause(RevisionClause.TALLY, 0, 0, 0, 0, "", "", row);
    }

    /** Whether the comparisons of a transaction's first IF held. */
    public boolean held() {
      return payload.getInt(RevisionAnswer.MARKS_AT) == 1;
    }

    public List<Row> rows() {
      List<Row> rows = new ArrayList<>();
      for (ByteBuffer in = payload.position(RevisionAnswer.ROWS_AT); in.hasRemaining(); ) {
        rows.add(
            new Row(
                in.get(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                MiniClient.string(in),
                MiniClient.string(in)));
      }
      return rows;
    }
  }

  private final MiniCluster cluster;
  private int connection = 700;
  MiniClient client;
  int id;
  int owner;

  MiniHistory(MiniCluster cluster, int graceMillis) {
    this.cluster = cluster;
    client = new MiniClient(cluster, cluster.elect(1), connection);
    id = (int) ok(clause(RevisionClause.CREATE, 0, 0, 0, graceMillis, "past", "", "")).number;
  }

  void connect(MiniServer server) {
    client = new MiniClient(cluster, server, ++connection);
  }

  public static String clause(
      int kind,
      int options,
      long number,
      int position,
      long amount,
      String key,
      String end,
      String body) {
    ByteBuffer out =
        ByteBuffer.allocate(
            RevisionClause.FIXED_BYTES + key.length() + end.length() + body.length());
    out.put((byte) kind).put((byte) options).putLong(number).putInt(position).putLong(amount);
    for (String text : List.of(key, end, body)) {
      out.putInt(text.length()).put(text.getBytes(StandardCharsets.ISO_8859_1));
    }
    return new String(out.array(), StandardCharsets.ISO_8859_1);
  }

  public static String clause(int kind, long number, long amount) {
    return clause(kind, 0, number, 0, amount, "", "", "");
  }

  public static String transact(String... steps) {
    return clause(RevisionClause.TRANSACT, 0, 0, 0, 0, "", "", String.join("", steps));
  }

  public static String put(String key, String value, long lease) {
    return clause(RevisionClause.PUT, 0, lease, 0, 0, key, "", value);
  }

  public static String delete(String key, String end) {
    return clause(RevisionClause.DELETE, 0, 0, 0, 0, key, end, "");
  }

  public static String when(String comparisons, String then, String otherwise) {
    return clause(RevisionClause.IF, 0, 0)
        + comparisons
        + then
        + clause(RevisionClause.ELSE, 0, 0)
        + otherwise
        + clause(RevisionClause.END, 0, 0);
  }

  public static String range(String key, String end, long revision, int options) {
    return clause(
        RevisionClause.RANGE,
        RevisionClause.DETAILS | options,
        revision,
        RevisionClause.WHOLE,
        Long.MAX_VALUE,
        key,
        end,
        "");
  }

  /** Reads some keys of a range. */
  public static String listed(String key, String end, long revision, int options, String... keys) {
    return clause(
        RevisionClause.RANGE,
        RevisionClause.LISTED | options,
        revision,
        RevisionClause.WHOLE,
        Long.MAX_VALUE,
        key,
        end,
        Stream.of(keys).map(each -> lengthOf(each) + each).collect(Collectors.joining()));
  }

  private static String lengthOf(String text) {
    return new String(
        ByteBuffer.allocate(Integer.BYTES).putInt(text.length()).array(),
        StandardCharsets.ISO_8859_1);
  }

  /** Counts all keys of a range, and returns the first ones without values. */
  public static String count(String key, String end, long revision, long limit) {
    return clause(
        RevisionClause.RANGE,
        RevisionClause.COUNTS,
        revision,
        RevisionClause.WHOLE,
        limit,
        key,
        end,
        "");
  }

  public static String compare(String comparison, String tally) {
    return clause(RevisionClause.COMPARE, 0, 0, 0, 0, "", "", comparison + tally);
  }

  public static String transactWithTallies(String steps) {
    return clause(RevisionClause.TRANSACT, RevisionClause.HAS_TALLIES, 0, 0, 0, "", "", steps);
  }

  public static String changes(String key, long revision, int waitMillis) {
    return clause(RevisionClause.CHANGES, 0, revision, 0, waitMillis, key, "", "");
  }

  MiniClient.Payload payload(MiniClient.Payload head, String clause) {
    return payload(head, id, owner, clause);
  }

  static MiniClient.Payload payload(MiniClient.Payload head, int id, int owner, String clause) {
    return head.u32(id).u32(owner).raw(StandardCharsets.ISO_8859_1.encode(clause));
  }

  public static ByteBuffer request(int keyspace, String clause) {
    return ByteBuffer.allocate(RevisionRequest.CLAUSE_AT + clause.length())
        .putInt(0, keyspace)
        .put(RevisionRequest.CLAUSE_AT, clause.getBytes(StandardCharsets.ISO_8859_1));
  }

  static int command(String clause) {
    return clause.charAt(0) < RevisionClause.CREATE
        ? ClientCommand.HISTORY_READ
        : ClientCommand.HISTORY_WRITE;
  }

  void send(String clause) {
    client.send(command(clause), payload(new MiniClient.Payload(), clause));
  }

  Reply reply() {
    ByteBuffer frame = client.frame();
    assertNotEquals(ClientAnswer.ERROR, ClientFrame.command(frame, 0), MiniClient.text(frame));
    ByteBuffer in = frame.position(ClientFrame.HEADER_BYTES).slice();
    return new Reply(in.get(), in.getLong(), in.getLong(), in.getLong(), in);
  }

  Reply ask(String clause) {
    send(clause);
    return reply();
  }

  Reply ok(String clause) {
    Reply reply = ask(clause);
    assertEquals(RevisionAnswer.OK, reply.status);
    return reply;
  }

  /** Returns the revision. */
  long write(String... steps) {
    return ok(transact(steps)).revision;
  }

  /** All keys at a revision. */
  List<Row> all(long revision) {
    List<Row> rows = ok(range("", ENDLESS, revision, 0)).rows();
    while (!rows.isEmpty() && rows.getLast().kind == RevisionRow.REST) {
      String next = rows.removeLast().key;
      rows.addAll(ok(range(next, ENDLESS, revision, 0)).rows());
    }
    return rows;
  }

  List<String> keys() {
    return all(0).stream().map(Row::key).toList();
  }

  /** All changes from a revision on, with what they have replaced. */
  List<Row> changesFrom(long first) {
    List<Row> rows = new ArrayList<>();
    long revision = first;
    int position = 0;
    Reply page;
    do {
      boolean hasPrevious = !rows.isEmpty() && rows.getLast().kind == RevisionRow.PREVIOUS;
      int options = RevisionClause.DETAILS | (hasPrevious ? RevisionClause.HAS_PREVIOUS : 0);
      page = ok(clause(RevisionClause.CHANGES, options, revision, position, 0, "", ENDLESS, ""));
      rows.addAll(page.rows());
      revision = page.number;
      position = page.payload.getInt(RevisionAnswer.POSITION_AT);
    } while (revision <= page.revision);
    return rows;
  }

  /** Of the engine of group 1 on its leader. */
  long items() {
    return cluster.elect(1).kernel.services().get(1).state().engine().size();
  }
}
