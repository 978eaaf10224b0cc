package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.server.protocol.redis.ClausePlan.Clause;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Runs a transaction too large for one request as a {@link LongTxn}. One request at a time, it
 * stages the parts, lets the leader prefetch the keys, sends LONG_TXN, and fetches results that did
 * not fit into the response. Nothing is visible to clients before LONG_TXN. If this node crashes
 * earlier, the parts expire.
 */
final class LongTxnRequest implements Errand {

  /** The size of a part, which fits into a 512 KiB slot together with its key. */
  private static final int PART_BYTES = (512 << 10) - 128;

  /** An item's maximum overhead beyond key and value, including space for a counter. */
  private static final int ITEM_BYTES = Items.HEADER_BYTES + Items.EXPIRY_SLOT_BYTES + 20;

  /** The upper bound for the total size of a transaction's parts. */
  private static final long MAX_BYTES = 2L * LongTxn.MAX_OUTPUT_BYTES;

  /** A rejected request is retried for about a second. */
  private static final int ATTEMPTS = 200;

  /** How many attempts an error other than BUSY counts as, since it may have taken seconds. */
  private static final int SLOW_ATTEMPTS = 100;

  /** The keys of a shorter transaction take only one round of parallel disk reads. */
  private static final int MIN_PREFETCH_CLAUSES = 256;

  private enum Phase {
    STORING,
    PREFETCHING,
    RUNNING,
    DISCARDING,
    FETCHING,
    DELETING
  }

  private final Conversation conversation;
  private final HiddenKeys names;
  private final ByteBuffer encoded;
  private final boolean isOptional;
  private final boolean prefetches;

  /** When the transaction runs even if its prefetch is incomplete, lest its parts expire. */
  private long prefetchDeadlineMillis;

  private ByteBuffer fetched = ByteBuffer.allocate(0);
  private Phase phase = Phase.STORING;

  /** The total size of all parts, including padding. */
  private long bytes;

  private long firstId;

  /** The next part to store, fetch or delete. */
  private int part;

  private int resultParts;
  private int attempts;
  private boolean shouldBackOff;

  /** Why the parts are discarded. */
  private @Nullable RedisError failure;

  private @Nullable ByteBuffer results;

  /**
   * @param encodedBytes the encoded size of the clauses
   * @param isOptional whether to give up at the first rejection
   */
  LongTxnRequest(
      Conversation conversation,
      long group,
      List<Clause> clauses,
      int encodedBytes,
      boolean isOptional) {
    this.conversation = conversation;
    this.isOptional = isOptional;
    prefetches = clauses.size() >= MIN_PREFETCH_CLAUSES;
    names = conversation.port.hiddenKeys(group);
    conversation.hold(encodedBytes);
    encoded = ByteBuffer.allocate(encodedBytes);
    int at = 0;
    long spaceBytes = 0;
    for (Clause clause : clauses) {
      at = clause.put(encoded, at, /* isDated= */ false);
      spaceBytes += spaceFor(clause);
    }
    begin(Math.max(encodedBytes, spaceBytes));
  }

  /** The space to reserve for a clause. Enough except for long results, or a value with a lease. */
  private static long spaceFor(Clause clause) {
    if (!clause.kind.stores()) {
      return 0;
    }
    return clause.kind.keepsValue() && clause.kind != ClauseKind.APPEND
        ? Items.EXPIRY_SLOT_BYTES + Items.EXPIRY_SLOT_BYTES / 2
        : LongTxn.partBytesFor(ITEM_BYTES + clause.keyLength() + clause.valueLength());
  }

  private void begin(long partsBytes) {
    bytes = Math.min(partsBytes, MAX_BYTES);
    prefetchDeadlineMillis = conversation.port.wallMillis.getAsLong() + LongTxn.PART_MILLIS / 2;
    firstId = conversation.port.random.nextLong();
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
    if (shouldBackOff) {
      shouldBackOff = false;
      conversation.sink().nap();
      return true;
    }
    RequestFrame frame = conversation.port.frame;
    byte[] key = RedisWords.copyOf(names.name(HiddenKeys.PART, firstId + part)).bytes(0);
    switch (phase) {
      case STORING -> putPart(frame.begin(ClientCommand.TXN).putString(key));
      case PREFETCHING ->
          frame
              .begin(ClientCommand.PREFETCH_TXN)
              .putString(key)
              .putInt(parts())
              .putInt(encoded.capacity());
      case RUNNING, DISCARDING -> {
        frame.begin(ClientCommand.LONG_TXN).putString(key).putInt(parts());
        frame.putInt(phase == Phase.RUNNING ? encoded.capacity() : 0);
      }
      case FETCHING -> frame.begin(ClientCommand.GET).putString(key);
      case DELETING -> {
        frame.begin(ClientCommand.LONG_TXN).putString(key).putInt(resultParts).putInt(0);
      }
    }
    conversation.request();
    return true;
  }

  private void putPart(RequestFrame frame) {
    int from = part * PART_BYTES;
    int length = (int) Math.min(PART_BYTES, bytes - from);
    int encodedBytes = Math.clamp(encoded.capacity() - from, 0, length);
    frame.putByte(Clauses.THEN).putByte(ClauseKind.PUT.code()).putLong(LongTxn.PART_MILLIS);
    frame.putInt(length).putBytes(encoded, Math.min(from, encoded.capacity()), encodedBytes);
    frame.putZeros(length - encodedBytes);
  }

  @Override
  public void answered(AnswerReader answer) {
    if (failure != null) {
      throw failure;
    }
    if (phase == Phase.DELETING) {
      results = fetched.slice(0, fetched.position());
    } else if (phase == Phase.PREFETCHING) {
      prefetched(answer);
    } else if (answer.isError()) {
      refused(answer);
    } else if (phase == Phase.RUNNING) {
      ran(answer);
    } else if (phase == Phase.FETCHING) {
      fetch(answer);
    } else if (part + 1 < parts()) {
      goTo(Phase.STORING, part + 1);
    } else {
      goTo(prefetches ? Phase.PREFETCHING : Phase.RUNNING, 0);
    }
  }

  /** A prefetch is optional, so its errors are ignored. */
  private void prefetched(AnswerReader answer) {
    shouldBackOff =
        answer.code() == ClientAnswer.NOT_FOUND
            && conversation.port.wallMillis.getAsLong() < prefetchDeadlineMillis;
    if (!shouldBackOff) {
      goTo(Phase.RUNNING, 0);
    }
  }

  /** Handles an error response. Storing and fetching a part are idempotent. */
  private void refused(AnswerReader answer) {
    boolean isBusy = answer.isError(ErrorWord.BUSY);
    boolean mayRepeat =
        isBusy
            || phase == Phase.FETCHING
            || (phase == Phase.STORING && answer.isError(ErrorWord.UNKNOWN));
    attempts += isBusy ? 1 : SLOW_ATTEMPTS;
    shouldBackOff = mayRepeat && !isOptional && attempts <= ATTEMPTS;
    if (shouldBackOff) {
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
    } else if (status != LongTxn.NEEDS_PADDING) {
      results = answer.copyResults();
    } else if (isOptional || bytes == MAX_BYTES) {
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
    if (part == parts()) { // no later part is longer
      long maxBytes = (long) resultParts * answer.valueLength();
      try {
        conversation.hold(maxBytes);
      } catch (RedisError outOfMemory) {
        throw lost(outOfMemory.sentence());
      }
      fetched = ByteBuffer.allocate((int) maxBytes);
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

  /** The payload of RESULTS; null until the transaction completes. */
  @Nullable
  ByteBuffer results() {
    return results;
  }
}
