package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.server.protocol.ClausePlan.Clause;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A part of an errand: runs a {@link LongTxn}, with one request at a time. It stores the parts,
 * sends LONG_TXN, and fetches results that did not fit into the answer. Until LONG_TXN, nothing
 * that clients can see has changed. If this node dies before, the parts expire.
 */
final class LongRequest implements Errand {

  /** It leaves room for its key in a slot of 512 KiB. */
  private static final int PART_BYTES = (512 << 10) - 128;

  /** What an item has besides its key and its value, at most; with room for a counter. */
  private static final int ITEM_BYTES = Items.HEADER_BYTES + Items.EXPIRY_SLOT_BYTES + 20;

  /** No transaction needs more parts than so many bytes. */
  private static final long MOST_BYTES = 2L * LongTxn.MOST_MADE_BYTES;

  /** A request that was refused is sent again for about a second. */
  private static final int ATTEMPTS = 200;

  /** An error other than BUSY may have taken seconds. So it counts as so many attempts. */
  private static final int SLOW_ATTEMPTS = 100;

  private enum Phase {
    STORING,
    RUNNING,
    DISCARDING,
    FETCHING,
    DELETING
  }

  private final Conversation talk;
  private final HiddenKeys names;
  private final ByteBuffer text;
  private final boolean isOptional;
  private ByteBuffer fetched = ByteBuffer.allocate(0);
  private Phase phase = Phase.STORING;

  /** Of all parts, with the padding. */
  private long bytes;

  private long firstId;

  /** The one that is stored, fetched or deleted next. */
  private int part;

  private int resultParts;
  private int attempts;
  private boolean shallNap;

  /** Why the parts are discarded. */
  private @Nullable RedisError failure;

  private @Nullable ByteBuffer results;

  /**
   * @param textBytes of the clauses
   * @param isOptional whether it gives up at the first refusal
   */
  LongRequest(
      Conversation talk, long group, List<Clause> clauses, int textBytes, boolean isOptional) {
    this.talk = talk;
    this.isOptional = isOptional;
    names = talk.port.hiddenKeys(group);
    talk.hold(textBytes);
    text = ByteBuffer.allocate(textBytes);
    int at = 0;
    long roomBytes = 0;
    for (Clause clause : clauses) {
      at = clause.put(text, at);
      roomBytes += roomOf(clause);
    }
    begin(Math.max(textBytes, roomBytes));
  }

  /** It is enough for all but long results, and a value that has got a lease. */
  private static long roomOf(Clause clause) {
    if (!clause.kind.stores()) {
      return 0;
    }
    return clause.kind.keepsValue() && clause.kind != ClauseKind.APPEND
        ? Items.EXPIRY_SLOT_BYTES + Items.EXPIRY_SLOT_BYTES / 2
        : LongTxn.roomOf(ITEM_BYTES + clause.keyLength() + clause.valueLength());
  }

  private void begin(long partsBytes) {
    bytes = Math.min(partsBytes, MOST_BYTES);
    firstId = talk.port.random.nextLong();
    goTo(Phase.STORING, 0);
  }

  private void goTo(Phase next, int nextPart) {
    phase = next;
    part = nextPart;
    attempts = 0;
  }

  private int parts() {
    return (int) Math.ceilDiv(bytes, PART_BYTES);
  }

  @Override
  public boolean step() {
    if (shallNap) {
      shallNap = false;
      talk.sink().nap();
      return true;
    }
    RequestFrame frame = talk.port.frame;
    byte[] key = RedisWords.copyOf(names.name(HiddenKeys.PART, firstId + part)).bytes(0);
    switch (phase) {
      case STORING -> putPart(frame.begin(ClientCommand.TXN).putString(key));
      case RUNNING, DISCARDING -> {
        frame.begin(ClientCommand.LONG_TXN).putString(key).putInt(parts());
        frame.putInt(phase == Phase.RUNNING ? text.capacity() : 0);
      }
      case FETCHING -> frame.begin(ClientCommand.GET).putString(key);
      case DELETING -> {
        frame.begin(ClientCommand.LONG_TXN).putString(key).putInt(resultParts).putInt(0);
      }
    }
    talk.request();
    return true;
  }

  private void putPart(RequestFrame frame) {
    int from = part * PART_BYTES;
    int length = (int) Math.min(PART_BYTES, bytes - from);
    int textBytes = Math.clamp(text.capacity() - from, 0, length);
    frame.putByte(Clauses.THEN).putByte(ClauseKind.PUT.code()).putLong(LongTxn.PART_MILLIS);
    frame.putInt(length).putBytes(text, Math.min(from, text.capacity()), textBytes);
    frame.putZeros(length - textBytes);
  }

  @Override
  public void answered(AnswerReader answer) {
    if (failure != null) {
      throw failure;
    }
    if (phase == Phase.DELETING) {
      results = fetched.slice(0, fetched.position());
    } else if (answer.isError()) {
      refused(answer);
    } else if (phase == Phase.RUNNING) {
      ran(answer);
    } else if (phase == Phase.FETCHING) {
      fetch(answer);
    } else if (part + 1 < parts()) {
      goTo(Phase.STORING, part + 1);
    } else {
      goTo(Phase.RUNNING, 0);
    }
  }

  /** A part can be stored or fetched twice. */
  private void refused(AnswerReader answer) {
    boolean isBusy = answer.isError(ErrorWord.BUSY) || answer.isError(ErrorWord.UNSUPPORTED);
    boolean mayRepeat =
        isBusy
            || phase == Phase.FETCHING
            || (phase == Phase.STORING && answer.isError(ErrorWord.UNKNOWN));
    attempts += isBusy ? 1 : SLOW_ATTEMPTS;
    shallNap = mayRepeat && !isOptional && attempts <= ATTEMPTS;
    if (shallNap) {
      return;
    }
    if (phase == Phase.FETCHING) {
      throw lost(answer.failure().sentence());
    }
    failure = phase == Phase.RUNNING ? answer.failure() : answer.failure().withoutEffect();
    if (phase == Phase.RUNNING || part == 0 || !(isBusy || answer.isError(ErrorWord.LOG_FULL))) {
      throw failure;
    }
    goTo(Phase.DISCARDING, 0); // others need the memory now
  }

  private void ran(AnswerReader answer) {
    int status = answer.buffer().get(answer.payload());
    if (status == LongTxn.RESULTS_IN_PARTS) {
      resultParts = answer.buffer().getInt(answer.payload() + 1);
      goTo(Phase.FETCHING, parts());
    } else if (status != LongTxn.NEEDS_ROOM) {
      results = answer.copyResults();
    } else if (isOptional || bytes == MOST_BYTES) {
      throw RedisError.failed("TOO_LARGE: the transaction needs too much memory; split it");
    } else {
      begin(2 * (bytes + ClausePlan.MOST_VALUE_BYTES));
    }
  }

  private void fetch(AnswerReader answer) {
    answer.next();
    if (!answer.isFound()) {
      throw lost("they have expired");
    }
    if (part == parts()) { // no later one is longer
      long mostBytes = (long) resultParts * answer.valueLength();
      try {
        talk.hold(mostBytes);
      } catch (RedisError noRoom) {
        throw lost(noRoom.sentence());
      }
      fetched = ByteBuffer.allocate((int) mostBytes);
    }
    if (answer.valueLength() > fetched.remaining()) {
      throw lost("somebody has changed them");
    }
    fetched.put(answer.buffer().slice(answer.valueOffset(), answer.valueLength()));
    boolean isLast = part + 1 == parts() + resultParts;
    goTo(isLast ? Phase.DELETING : Phase.FETCHING, isLast ? parts() : part + 1);
  }

  private static RedisError lost(String reason) {
    return RedisError.unknown("the transaction has run, but its results are lost: " + reason);
  }

  /** The payload of RESULTS; null until it has ended. */
  @Nullable
  ByteBuffer results() {
    return results;
  }
}
