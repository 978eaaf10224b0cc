package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The binary protocol on a node with {@code --old-clients}: see "Old clients" in {@code
 * docs/reference/wire-protocol.md}.
 *
 * <p>A connection counts as an old client's until it sends a flag that such a client never sends.
 * From then on all frames pass unchanged. Until then the kernel answers in the order of the
 * requests, so counting tells which request an answer belongs to.
 */
final class OldClientCodec implements Codec {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** The group of every key, for a client that has read a {@link V1Description}. */
  private static final long ONLY_GROUP = 1;

  /** Where the key of a COMMAND begins, behind its length. */
  private static final int KEY = PAYLOAD + 37;

  /** Where SESSION has the time to live. */
  private static final int TIME_TO_LIVE = PAYLOAD + 16;

  /** How to handle a response that is not forwarded unchanged. */
  private enum Handling {
    DESCRIPTION,
    /** One group's OPEN_SESSION response, forwarded only if it is the first error. */
    PART,
    LAST_PART,
    DROP
  }

  private record InjectedRequest(ByteBuffer frame, Handling handling) {}

  private record Awaited(long requestNumber, Handling handling) {}

  private final BinaryCodec binary;
  private final MultiGroupSessions sessions;

  /** Requests that the kernel gets before the client's next one. */
  private final ArrayDeque<InjectedRequest> unsent = new ArrayDeque<>();

  private final ArrayDeque<Awaited> awaited = new ArrayDeque<>();
  private long requests;
  private long answers;
  private boolean isNewClient;

  /** The first error of the OPEN_SESSION whose answers are coming. */
  private @Nullable ByteBuffer openingError;

  OldClientCodec(BinaryCodec binary, MultiGroupSessions sessions) {
    this.binary = binary;
    this.sessions = sessions;
  }

  @Override
  public boolean next(Received in, RequestSink to) {
    InjectedRequest injected = unsent.poll();
    if (injected != null) {
      awaited.add(new Awaited(++requests, injected.handling()));
      to.request(injected.frame(), 0, injected.frame().capacity());
      return true;
    }
    if (isNewClient) {
      return binary.next(in, to);
    }
    ByteBuffer head = in.first(ClientFrame.HEADER_BYTES);
    int length = ClientFrame.lengthOf(head, in.offset(), in.size());
    if (length < ClientFrame.HEADER_BYTES || length > in.size()) {
      return binary.next(in, to); // it waits for the rest, or refuses the bytes
    }
    isNewClient = isOfNewClient(head, in.offset());
    if (!isNewClient) {
      ByteBuffer frame = in.first(length);
      take(frame, in.offset(), length, to);
      in.consume(length);
    }
    return true;
  }

  /** Flag 1 once asked the node to forward, which makes no sense for DESCRIBE. */
  private static boolean isOfNewClient(ByteBuffer head, int offset) {
    boolean describes = ClientFrame.command(head, offset) == ClientCommand.DESCRIBE;
    return ClientFrame.flags(head, offset) > (describes ? 0 : 1);
  }

  private void take(ByteBuffer frame, int offset, int length, RequestSink to) {
    int command = ClientFrame.command(frame, offset);
    boolean isMultiGroup =
        sessions.placement.partitions() > 1
            && length >= PAYLOAD + 16
            && frame.getLong(offset + PAYLOAD) == ONLY_GROUP;
    boolean isShort = length == PAYLOAD + 16;
    if (command == ClientCommand.DESCRIBE) {
      awaited.add(new Awaited(requests + 1, Handling.DESCRIPTION));
    } else if (isMultiGroup && command == ClientCommand.COMMAND) {
      route(frame, offset, length);
    } else if (isMultiGroup && isShort && command == ClientCommand.CLOSE_SESSION) {
      for (int partition = 1; partition < sessions.placement.partitions(); partition++) {
        unsent.add(
            new InjectedRequest(sessions.close(partition, session(frame, offset)), Handling.DROP));
      }
    } else if (isMultiGroup
        && isShort
        && command == ClientCommand.OPEN_SESSION
        && frame.getInt(offset + PAYLOAD + 12) == 0) {
      open(frame.getInt(offset + PAYLOAD + 8), ClientFrame.sequence(frame, offset));
      return;
    }
    requests++;
    to.request(frame, offset, length);
  }

  private void open(int window, int sequence) {
    long session = sessions.newId();
    int last = sessions.placement.partitions() - 1;
    for (int partition = 0; partition <= last; partition++) {
      ByteBuffer frame = sessions.open(partition, session, window, sequence);
      unsent.add(
          new InjectedRequest(frame, partition == last ? Handling.LAST_PART : Handling.PART));
    }
  }

  /** Gives a COMMAND the group of its key. The kernel refuses one that has no whole key. */
  private void route(ByteBuffer frame, int offset, int length) {
    int keyLength = length > KEY ? frame.getInt(offset + KEY - Integer.BYTES) : 0;
    long session = session(frame, offset);
    if (keyLength < 1 || keyLength > length - KEY || session < 1) {
      return;
    }
    frame.putLong(offset + PAYLOAD, sessions.placement.groupOf(frame, offset + KEY, keyLength));
    if (sessions.takeRenewal(session)) {
      for (int partition = 0; partition < sessions.placement.partitions(); partition++) {
        unsent.add(new InjectedRequest(sessions.renew(partition, session), Handling.DROP));
      }
    }
  }

  private static long session(ByteBuffer frame, int offset) {
    return frame.getLong(offset + PAYLOAD + 8);
  }

  @Override
  public boolean isInCommand() {
    return !unsent.isEmpty();
  }

  /** The answers to a new client's requests may overtake others, and so spoil the count. */
  @Override
  public boolean isWaiting() {
    return isNewClient && !awaited.isEmpty();
  }

  @Override
  public void answer(ByteBuffer frame, int offset, int length, ByteSink to) {
    boolean isFurther = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_FURTHER) != 0;
    answers += isFurther ? 0 : 1;
    Awaited first = awaited.peek();
    if (first == null || first.requestNumber() != answers) {
      to.send(frame, offset, length);
      return;
    }
    awaited.remove();
    switch (first.handling()) {
      case DESCRIPTION -> described(frame, offset, length, to);
      case PART -> noteError(frame, offset, length);
      case LAST_PART -> opened(frame, offset, length, to);
      case DROP -> {}
    }
  }

  private static void described(ByteBuffer frame, int offset, int length, ByteSink to) {
    if (ClientFrame.command(frame, offset) == ClientAnswer.DESCRIPTION) {
      ByteBuffer first = V1Description.of(frame, offset, length);
      to.send(first, 0, first.limit());
    } else {
      to.send(frame, offset, length);
    }
  }

  private void noteError(ByteBuffer frame, int offset, int length) {
    if (openingError == null && ClientFrame.command(frame, offset) != ClientAnswer.SESSION) {
      openingError = copy(frame, offset, length);
    }
  }

  /** After an error the parts that were opened stay unused, and expire. */
  private void opened(ByteBuffer frame, int offset, int length, ByteSink to) {
    noteError(frame, offset, length);
    ByteBuffer answer = openingError;
    openingError = null;
    if (answer == null) {
      // The client gives up an unused session early enough, even if a renewal was lost.
      answer = copy(frame, offset, length);
      answer.putLong(TIME_TO_LIVE, answer.getLong(TIME_TO_LIVE) / 2);
    }
    to.send(answer, 0, answer.capacity());
  }

  private static ByteBuffer copy(ByteBuffer frame, int offset, int length) {
    return ByteBuffer.allocate(length).put(0, frame, offset, length);
  }

  @Override
  public void refuse(ErrorWord word, String sentence, ByteSink to) {
    binary.refuse(word, sentence, to);
  }
}
