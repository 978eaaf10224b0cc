package io.apexkv.sim.guest;

import io.apexkv.sim.network.FrameKind;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * All messages, requests and answers of a run. The objects stay here, and frames carry only their
 * places in the list. So a guest needs no codec.
 */
final class Letters<M> {

  /** A frame between nodes: the usual header, its number on its link, and the letter's place. */
  static final int FRAME_BYTES = 80;

  private static final int KIND = 9;
  private static final int NUMBER = 64;
  private static final int PLACE = 72;

  /** A message, and its text and {@link ContentHash} when it was sent. */
  private record Letter<M>(M message, String text, long hash) {}

  private final List<Letter<M>> letters = new ArrayList<>();

  /** By sender and receiver: frames so far. The number of a frame decides its luck. */
  private final long[][] sent;

  Letters(int nodes) {
    sent = new long[nodes + 1][nodes + 1];
  }

  /** Keeps a message, and returns its place. */
  int post(M message) {
    letters.add(new Letter<>(message, message.toString(), ContentHash.of(message)));
    return letters.size() - 1;
  }

  /** The message at a place. No real network shows a receiver what the sender did later. */
  M open(int place) {
    Letter<M> letter = letters.get(place);
    String now = letter.message.toString();
    if (!now.equals(letter.text) || ContentHash.of(letter.message) != letter.hash) {
      String change = now.equals(letter.text) ? "its content changed" : "changed to " + now;
      throw new Violation(
          "immutable-messages", letter.text + " was sent, and then " + change + ". Send a copy.");
    }
    return letter.message;
  }

  /** Describes the first message that says something else in another run. */
  Optional<String> firstDifference(Letters<M> other) {
    for (int place = 0; place < Math.min(letters.size(), other.letters.size()); place++) {
      if (letters.get(place).hash != other.letters.get(place).hash) {
        return Optional.of(
            "One run sends " + text(place) + " where the other sends " + other.text(place) + ".");
      }
    }
    return Optional.empty();
  }

  String text(int place) {
    return letters.get(place).text;
  }

  /** The next frame from one node to another. */
  ByteBuffer frame(int from, int to, int place) {
    return ByteBuffer.allocate(FRAME_BYTES)
        .putInt(0, FRAME_BYTES)
        .put(KIND, (byte) FrameKind.MESSAGE.code())
        .putLong(NUMBER, ++sent[from][to])
        .putLong(PLACE, place);
  }

  /** The place of the letter that a frame carries. */
  static int placeIn(ByteBuffer frame, int offset) {
    return (int) frame.getLong(offset + PLACE);
  }
}
