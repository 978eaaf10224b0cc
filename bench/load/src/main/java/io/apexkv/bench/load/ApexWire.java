package io.apexkv.bench.load;

import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.ResultCodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * ApexKV's client protocol. The sequence of a frame is its slot and, above that, how often the slot
 * was used, so that an answer to an earlier request of the slot is found out. Answers come in any
 * order, or with {@code --ordered} in the order of the requests: then an answer out of order is an
 * error.
 */
public final class ApexWire implements Wire {

  private static final long GROUP = 1;
  private static final int COMMAND_HEAD_BYTES = 33;
  private static final int ERROR_BYTES = 4096;

  private final byte[] filler;
  private final boolean sessions;
  private final int flags;
  private final int keysOfWrite;
  private final int keys;
  private final CommandNumbers numbers;

  /** By slot: the sequence of its last request. */
  private final int[] sequences;

  /** What is added to a sequence for the next request of its slot: a power of two. */
  private final int step;

  /** The sequences of all that is unanswered, in order; null if answers come in any order. */
  private final @Nullable LongQueue turns;

  /** By slot: whether its last request was a GET. */
  private final boolean[] isGet;

  /** The name of a quorum keyspace; null for the linearizable one. */
  private byte @Nullable [] keyspace;

  private long session;

  /**
   * @param sessions whether PUTs go under a session of this connection's own
   * @param ordered whether requests are to be forwarded and answered in their order, as for clients
   *     that know an answer by its place alone
   */
  public ApexWire(Load load, boolean sessions, boolean ordered) {
    this(load, sessions, ordered, 1);
  }

  /**
   * @param keysOfWrite if more than 1, a write is a transaction that also sets keys far from the
   *     drawn one
   */
  public ApexWire(Load load, boolean sessions, boolean ordered, int keysOfWrite) {
    this.keysOfWrite = keysOfWrite;
    this.keys = load.keys();
    this.filler = new byte[load.valueBytes() - Load.KEY_BYTES];
    this.sessions = sessions;
    this.flags = ordered ? 0 : ClientFrame.FLAG_REDIRECT;
    this.turns = ordered ? new LongQueue() : null;
    this.numbers = new CommandNumbers(load.depth());
    this.sequences = new int[load.depth()];
    this.isGet = new boolean[load.depth()];
    this.step = Integer.highestOneBit(load.depth()) << 1;
    Arrays.setAll(sequences, slot -> slot);
  }

  /** For the keys of a quorum keyspace. */
  public static ApexWire inKeyspace(Load load, String name) {
    ApexWire wire = new ApexWire(load, false, false);
    wire.keyspace = name.getBytes(StandardCharsets.US_ASCII);
    return wire;
  }

  @Override
  public int requestBytes() {
    int headBytes = keyspace == null ? COMMAND_HEAD_BYTES : 4 + keyspace.length + 1;
    return ClientFrame.HEADER_BYTES + headBytes + partsBytes();
  }

  private int partsBytes() {
    int bytes = 2 * Load.KEY_BYTES + filler.length;
    return keysOfWrite == 1
        ? bytes + 2 * Integer.BYTES
        : keysOfWrite * (bytes + Clauses.FIXED_BYTES);
  }

  @Override
  public int answerBytes() {
    int valueAt = keyspace == null ? 4 : KeyspaceFrames.VALUE_AT;
    return Math.max(
        ClientFrame.HEADER_BYTES + valueAt + Load.KEY_BYTES + filler.length, ERROR_BYTES);
  }

  @Override
  public void logIn(ByteChannel channel, NodeDialer dialer) throws IOException {
    channel.write(ByteBuffer.wrap(dialer.login()));
  }

  @Override
  public void open(ByteChannel channel) throws IOException {
    if (!sessions) {
      return;
    }
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + 16);
    ClientFrame.header(frame, 0, ClientCommand.OPEN_SESSION, flags, 0, 16, 0);
    frame.putLong(ClientFrame.HEADER_BYTES, GROUP);
    channel.write(frame);
    ByteBuffer answer = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + ERROR_BYTES);
    fill(channel, answer.limit(ClientFrame.HEADER_BYTES));
    int payload = Math.min(ERROR_BYTES, ClientFrame.payloadBytes(answer, 0));
    fill(channel, answer.limit(ClientFrame.HEADER_BYTES + payload));
    if (ClientFrame.command(answer, 0) != ClientAnswer.SESSION) {
      throw new IOException("the server opened no session: " + text(answer, 0));
    }
    session = answer.getLong(ClientFrame.HEADER_BYTES);
    numbers.grant(answer.getInt(ClientFrame.HEADER_BYTES + 8));
  }

  private static void fill(ByteChannel channel, ByteBuffer answer) throws IOException {
    while (answer.hasRemaining()) {
      if (channel.read(answer) < 0) {
        throw new IOException("the server closed the connection instead of opening a session");
      }
    }
  }

  @Override
  public boolean mayAsk() {
    return !sessions || numbers.mayTake();
  }

  @Override
  public void put(ByteBuffer out, int slot, long key) {
    int valueBytes = filler.length + Load.KEY_BYTES;
    int command = keysOfWrite == 1 ? ClientCommand.PUT : ClientCommand.TXN;
    if (sessions) {
      header(out, ClientCommand.COMMAND, COMMAND_HEAD_BYTES + partsBytes(), slot);
      out.putLong(GROUP).putLong(session).putLong(numbers.take(slot)).putLong(numbers.lowest());
      out.put((byte) command);
    } else {
      begin(out, command, partsBytes(), slot);
    }
    if (keysOfWrite == 1) {
      out.putInt(Load.KEY_BYTES).putLong(key).putInt(valueBytes).putLong(key).put(filler);
      return;
    }
    for (long i = 0; i < keysOfWrite; i++) {
      long each = transactionKey(key, i, keysOfWrite, keys);
      out.putInt(Load.KEY_BYTES).putLong(each);
      out.put((byte) Clauses.THEN).put((byte) ClauseKind.PUT.code()).putLong(0);
      out.putInt(valueBytes).putLong(each).put(filler);
    }
  }

  /** The key at {@code index} of the transaction that begins with {@code first}. */
  public static long transactionKey(long first, long index, int keysOfWrite, int keys) {
    return (first + index * keys / keysOfWrite) % keys;
  }

  @Override
  public void get(ByteBuffer out, int slot, long key) {
    begin(out, ClientCommand.GET, 4 + Load.KEY_BYTES, slot);
    out.putInt(Load.KEY_BYTES).putLong(key);
  }

  /** Begins a request without a session. */
  private void begin(ByteBuffer out, int command, int partsBytes, int slot) {
    byte[] name = keyspace;
    if (name == null) {
      header(out, command, partsBytes, slot);
    } else {
      header(out, ClientCommand.IN_KEYSPACE, 4 + name.length + 1 + partsBytes, slot);
      out.putInt(name.length).put(name).put((byte) command);
      isGet[slot] = command == ClientCommand.GET;
    }
  }

  private void header(ByteBuffer out, int command, int payloadBytes, int slot) {
    int sequence = sequences[slot] + step;
    sequences[slot] = sequence;
    if (turns != null) {
      turns.addLast(sequence);
    }
    ClientFrame.header(out, out.position(), command, flags, 0, payloadBytes, sequence);
    out.position(out.position() + ClientFrame.HEADER_BYTES);
  }

  @Override
  public void read(ByteBuffer in, ByteBuffer out, Answers answers) throws IOException {
    while (true) {
      int at = in.position();
      int bytes = ClientFrame.lengthOf(in, at, in.remaining());
      if (bytes < 0) {
        throw new IOException("the server sent bytes that are not a frame of ApexKV's protocol");
      }
      if (bytes == ClientFrame.INCOMPLETE || bytes > in.remaining()) {
        return;
      }
      answer(in, at, answers);
      in.position(at + bytes);
    }
  }

  private void answer(ByteBuffer in, int at, Answers answers) throws IOException {
    int sequence = ClientFrame.sequence(in, at);
    int slot = sequence & (step - 1);
    if (slot >= sequences.length || sequences[slot] != sequence) {
      throw new IOException("an answer came that belongs to no open request");
    }
    if (turns != null && turns.removeFirst() != sequence) {
      throw new IOException("an answer came out of order");
    }
    if (sessions) {
      numbers.answered(slot);
    }
    switch (ClientFrame.command(in, at)) {
      case ClientAnswer.OK -> answers.done(slot);
      case ClientAnswer.RESULTS -> {
        if (keysOfWrite > 1 && in.get(at + ClientFrame.HEADER_BYTES) == ResultCodes.THEN_RAN) {
          answers.done(slot);
        } else {
          answers.failed(slot, "the results of a transaction that did not set its keys");
        }
      }
      case ClientAnswer.VALUE -> {
        int payload = at + ClientFrame.HEADER_BYTES;
        answers.value(slot, in, payload + 4, in.getInt(payload));
      }
      case ClientAnswer.STAMPED -> stamped(in, at + ClientFrame.HEADER_BYTES, slot, answers);
      case ClientAnswer.NOT_FOUND -> answers.absent(slot);
      // This ends the load: all further requests would get the same answer.
      case ClientAnswer.REDIRECT -> throw new IOException("REDIRECT: the leader changed");
      case ClientAnswer.ERROR -> answers.failed(slot, "ERROR " + text(in, at));
      default -> answers.failed(slot, "answer " + ClientFrame.command(in, at) + " to a PUT or GET");
    }
  }

  private void stamped(ByteBuffer in, int payload, int slot, Answers answers) {
    if (!isGet[slot]) {
      answers.done(slot);
    } else if ((in.get(payload + KeyspaceFrames.FLAGS_AT) & KeyspaceFrames.FOUND) == 0) {
      answers.absent(slot);
    } else {
      int length = in.getInt(payload + KeyspaceFrames.VALUE_LENGTH_AT);
      answers.value(slot, in, payload + KeyspaceFrames.VALUE_AT, length);
    }
  }

  private static String text(ByteBuffer frame, int at) {
    int bytes = Math.max(0, Math.min(frame.limit() - at, ClientFrame.HEADER_BYTES + 200));
    byte[] text = new byte[Math.max(0, bytes - ClientFrame.HEADER_BYTES - 4)];
    int payload = Math.min(text.length, Math.max(0, ClientFrame.payloadBytes(frame, at) - 4));
    frame.get(at + ClientFrame.HEADER_BYTES + 4, text, 0, payload);
    return new String(text, 0, payload, StandardCharsets.US_ASCII);
  }
}
