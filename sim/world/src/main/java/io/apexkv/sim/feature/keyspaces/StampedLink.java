package io.apexkv.sim.feature.keyspaces;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.feature.keyspaces.StampedCall.Verb;
import io.apexkv.sim.feature.keyspaces.StampedCall.Wish;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WriteStamp;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One connection for requests to quorum keyspaces, which writes them into their histories. It sends
 * none twice. If an answer takes too long, it closes for good.
 */
final class StampedLink implements ClientPort {
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  private record Pending(UsedKeyspace keyspace, Verb verb, StampedCall call) {}

  private final World world;
  private final int node;
  private final long number;
  private final boolean isOrdered;
  private final Consumer<String> results;
  private final ClientConnection connection;

  /** By sequence. */
  private final TreeMap<Integer, Pending> pending = new TreeMap<>();

  private int nextSequence;
  private boolean isOpen;
  private boolean isClosed;

  /**
   * Begins to connect.
   *
   * @param number which no other link has
   * @param isOrdered whether answers must come in the order of the requests
   * @param results hears each answer: its error, or an empty text
   */
  StampedLink(
      World world,
      int endpoint,
      int node,
      long number,
      boolean isOrdered,
      Consumer<String> results) {
    this.world = world;
    this.node = node;
    this.number = number;
    this.isOrdered = isOrdered;
    this.results = results;
    connection = world.clients().connect(endpoint, node, this);
  }

  boolean isOpen() {
    return isOpen;
  }

  boolean isClosed() {
    return isClosed;
  }

  int pending() {
    return pending.size();
  }

  /** The link must be open. */
  void send(UsedKeyspace keyspace, Wish wish) {
    int sequence = nextSequence++;
    StampedCall call = keyspace.history().sent(wish, node, number);
    pending.put(sequence, new Pending(keyspace, wish.verb(), call));
    world.clients().request(connection, frame(keyspace.name(), wish, sequence));
    world.after(PATIENCE_NANOS, () -> closeIfUnanswered(sequence));
  }

  private byte[] frame(String name, Wish wish, int sequence) {
    boolean isPut = wish.verb() == Verb.PUT;
    int bytes = 9 + name.length() + wish.key().length() + (isPut ? 4 + wish.value().length() : 0);
    int flags = isOrdered ? 0 : ClientFrame.FLAG_REDIRECT;
    ByteBuffer payload = ByteBuffer.allocate(bytes);
    RawFrames.string(payload, name.getBytes(ISO_8859_1));
    payload.put((byte) code(wish.verb()));
    RawFrames.string(payload, wish.key().getBytes(ISO_8859_1));
    if (isPut) {
      RawFrames.string(payload, wish.value().getBytes(ISO_8859_1));
    }
    return RawFrames.frame(ClientCommand.IN_KEYSPACE, flags, sequence, payload.array());
  }

  private static int code(Verb verb) {
    return switch (verb) {
      case GET -> ClientCommand.GET;
      case PUT -> ClientCommand.PUT;
      case DEL -> ClientCommand.DEL;
    };
  }

  private void closeIfUnanswered(int sequence) {
    if (pending.containsKey(sequence)) {
      close();
    }
  }

  /** What is under way stays unknown. */
  void close() {
    world.clients().closeFromClient(connection);
    disconnected(connection);
  }

  @Override
  public void connected(ClientConnection made) {
    isOpen = true;
  }

  @Override
  public void disconnected(ClientConnection lost) {
    isOpen = false;
    isClosed = true;
    pending.clear();
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    ByteBuffer answer = ByteBuffer.wrap(frame);
    int sequence = ClientFrame.sequence(answer, 0);
    Pending asked = pending.remove(sequence);
    if (asked == null || (isOrdered && pending.lowerKey(sequence) != null)) {
      throw broken("an answer out of its turn");
    }
    switch (ClientFrame.command(answer, 0)) {
      case ClientAnswer.STAMPED -> stamped(asked, answer.position(ClientFrame.HEADER_BYTES));
      case ClientAnswer.ERROR -> error(asked, RawFrames.text(answer));
      default -> throw broken("answer " + ClientFrame.command(answer, 0));
    }
  }

  private void stamped(Pending asked, ByteBuffer payload) {
    WriteStamp stamp = new WriteStamp(payload.getLong(), payload.getInt());
    int flags = payload.get();
    int length = payload.getInt();
    boolean isFound = asked.verb == Verb.GET && !stamp.isEmpty();
    if (isFound != ((flags & KeyspaceFrames.FOUND) != 0)
        || length != payload.remaining()
        || (length > 0 && !isFound)) {
      throw broken("flags " + flags + " and " + length + " bytes with " + stamp);
    }
    boolean isSloppy = (flags & KeyspaceFrames.SLOPPY) != 0;
    if (isSloppy) {
      world.mark(QuorumKeyspaceFeature.SLOPPY_ANSWER);
    }
    if (!asked.keyspace.steward().isDropping()) {
      String found = ISO_8859_1.decode(payload).toString();
      asked.keyspace.history().answered(asked.call, stamp, isSloppy, found);
    }
    results.accept("");
  }

  private void error(Pending asked, String message) {
    ErrorWord word = ErrorWord.of(message);
    if (word == null) {
      throw broken("an error without a known word: " + message);
    }
    if (word.failed()) {
      asked.keyspace.history().failed(asked.call);
    }
    results.accept(message);
  }

  private Violation broken(String what) {
    return new Violation("client-protocol", "IN_KEYSPACE at node " + node + " got " + what);
  }
}
