package io.apexkv.kernel.clients;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/** The reads that wait, in numbered slots that are used again, each with a copy of its key. */
public final class PendingReads {

  /** A slot has room for such a key for good; room for a longer one is given back with it. */
  private static final int USUAL_KEY_BYTES = 128;

  private static final class Slot {
    final Request request = new Request();
    ByteBuffer key = ByteBuffer.allocate(USUAL_KEY_BYTES);
    int keyLength;
    long hash;
    boolean isUsed;
  }

  private final ArrayList<Slot> slots = new ArrayList<>();
  private final LongQueue free = new LongQueue();
  private final Answers answers;

  public PendingReads(Answers answers) {
    this.answers = answers;
  }

  /**
   * Keeps a read; returns its slot.
   *
   * @param hash the engine's, of the key
   */
  public int add(Request request, long hash, ByteBuffer buffer, int keyOffset, int keyLength) {
    int number;
    if (free.isEmpty()) {
      number = slots.size();
      slots.add(new Slot());
    } else {
      number = (int) free.removeLast();
    }
    Slot slot = slots.get(number);
    request.copyTo(slot.request);
    if (slot.key.capacity() < keyLength) {
      slot.key = ByteBuffer.allocate(keyLength);
    }
    Bytes.copy(buffer, keyOffset, slot.key, 0, keyLength);
    slot.keyLength = keyLength;
    slot.hash = hash;
    slot.isUsed = true;
    answers.promise(request.promisedBytes);
    return number;
  }

  /** Counts the space for the answer of a read that has not arrived; negative bytes release it. */
  public void promise(int bytes) {
    answers.promise(bytes);
  }

  public Request request(int slot) {
    return slots.get(slot).request;
  }

  public ByteBuffer key(int slot) {
    return slots.get(slot).key;
  }

  public int keyLength(int slot) {
    return slots.get(slot).keyLength;
  }

  /** The engine's hash of the key. */
  public long hash(int slot) {
    return slots.get(slot).hash;
  }

  /** The read as its client sent it, in a new buffer. */
  public ByteBuffer frame(int slot) {
    int keyLength = keyLength(slot);
    Request request = request(slot);
    // All but the reads of one key have their whole payload in the place of a key.
    boolean isPayload =
        request.command != ClientCommand.GET && request.command != ClientCommand.GET_ITEM;
    int lengthBytes = isPayload ? 0 : 4;
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + lengthBytes + keyLength);
    ClientFrame.header(frame, 0, request.command, 0, 0, lengthBytes + keyLength, request.sequence);
    if (lengthBytes > 0) {
      frame.putInt(ClientFrame.HEADER_BYTES, keyLength);
    }
    Bytes.copy(key(slot), 0, frame, ClientFrame.HEADER_BYTES + lengthBytes, keyLength);
    return frame;
  }

  public void remove(int number) {
    Slot slot = slots.get(number);
    Check.that(slot.isUsed, "a slot is freed once, so that no two reads share it", number);
    slot.isUsed = false;
    answers.promise(-slot.request.promisedBytes);
    if (slot.key.capacity() > USUAL_KEY_BYTES) {
      slot.key = ByteBuffer.allocate(USUAL_KEY_BYTES);
    }
    free.addLast(number);
  }

  /** The number of slots in use. */
  public long size() {
    return (long) slots.size() - free.size();
  }
}
