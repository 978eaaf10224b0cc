package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Transactions and their results as text: {@code VALUE a 1; PUT a 2; INCR n #5; ELSE; GET a}. A
 * word with # is a clause's number.
 */
final class MiniTransaction {

  private static final List<String> ABORTS =
      List.of(
          "NOT_A_NUMBER",
          "OVERFLOW",
          "FENCED",
          "LEASE_ENDED",
          "LEASE_FULL",
          "NOT_A_LOCK",
          "LOCK_FULL",
          "NAME_TAKEN");

  private static final int PART_BYTES = 60_000;

  private MiniTransaction() {}

  static Payload append(Payload payload, String text) {
    int branch = Clauses.THEN;
    for (String clause : text.split("; ", -1)) {
      String[] words = clause.split(" ", -1);
      if (words[0].equals("ELSE")) {
        branch = Clauses.ELSE;
        continue;
      }
      ClauseKind kind = ClauseKind.valueOf(words[0]);
      String last = words[words.length - 1];
      payload.string(words[1]).u8(kind.compares() ? Clauses.IF : branch).u8(kind.code());
      payload.u64(last.startsWith("#") ? Long.parseLong(last.substring(1)) : 0);
      payload.string(kind.hasValue() ? words[2] : "");
    }
    return payload;
  }

  static void send(MiniClient client, String text) {
    client.send(ClientCommand.TXN, append(new Payload(), text));
  }

  /** Sends a transaction of group 1 under a session. */
  static void send(MiniClient client, long session, long number, long lowest, String text) {
    Payload head = MiniClient.head(1, session, number, lowest).u8(ClientCommand.TXN);
    client.send(ClientCommand.COMMAND, append(head, text));
  }

  static String run(MiniClient client, String text) {
    send(client, text);
    return answer(client);
  }

  /** Stores the clauses as one padded part; returns the payload of LONG_TXN. */
  static Payload stage(MiniClient client, String text) {
    return stage(client, text, PART_BYTES);
  }

  static Payload stage(MiniClient client, String text, int partBytes) {
    ByteBuffer frame = append(new Payload(), text).frame(0, 0, 0);
    int bytes = frame.position(ClientFrame.HEADER_BYTES).remaining();
    Payload put = firstPart().u32(partBytes).raw(frame).raw(ByteBuffer.allocate(partBytes - bytes));
    assertEquals("OK", client.ask(ClientCommand.PUT, put));
    return firstPart().u32(1).u32(bytes);
  }

  private static Payload firstPart() {
    ByteBuffer key = new HiddenKeys(Placement.dealt(1), 1).name(HiddenKeys.PART, 0);
    return new Payload().u32(HiddenKeys.BYTES).raw(key);
  }

  static void prefetch(MiniCluster cluster, MiniClient client, Payload staged) {
    cluster.await(
        () -> client.ask(ClientCommand.PREFETCH_TXN, staged).equals("OK"), "the keys are read");
  }

  /** The next answer: its status, and a word for each result. Versions are left out. */
  static String answer(MiniClient client) {
    ByteBuffer frame = client.frame();
    if (ClientFrame.command(frame, 0) != ClientAnswer.RESULTS) {
      return MiniClient.text(frame);
    }
    int status = frame.position(ClientFrame.HEADER_BYTES).get();
    if (status > ResultCodes.THEN_RAN) {
      return ABORTS.get(status - ResultCodes.NOT_A_NUMBER) + " " + frame.get();
    }
    StringBuilder text = new StringBuilder(status == ResultCodes.THEN_RAN ? "THEN" : "ELSE");
    while (frame.hasRemaining()) {
      text.append(' ').append(result(frame));
    }
    return text.toString();
  }

  private static String result(ByteBuffer frame) {
    int kind = frame.get();
    if (kind == ResultCodes.NUMBER) {
      return "#" + frame.position(frame.position() + 8).getLong();
    }
    if (kind == ResultCodes.ITEM) {
      return MiniClient.string(frame.position(frame.position() + 16));
    }
    return kind == ResultCodes.DONE ? "done" : "absent";
  }
}
