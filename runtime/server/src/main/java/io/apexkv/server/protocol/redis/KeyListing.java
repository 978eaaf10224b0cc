package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/**
 * KEYS and SCAN. An array begins with its length, so the keys are collected first, in {@link
 * ListedKeys}. Then they are written one page at a time, as fast as the client reads.
 */
final class KeyListing implements Errand {

  /** A SCAN ends when it has looked at so many keys, whatever its COUNT is. */
  private static final int MOST_SCANNED_KEYS = 8 * ScanRange.MOST_KEYS;

  /** More than Redis' 10, because each cursor takes a log entry. */
  private static final int USUAL_COUNT = 100;

  /** A nap takes 5 ms of this. */
  private static final int NAP_PERIOD_MILLIS = 6;

  /** Of a cursor: Redis' have 64 bits. */
  private static final int MOST_DIGITS = 20;

  private enum Kind {
    KEYS,
    SCAN,
    TEXT
  }

  private final Conversation talk;
  private final Kind kind;
  private final KeyWalk walk;
  private final long mostKeys;
  private final ListedKeys keys;
  private final PolicyWait policy;

  /** Whether the reply must show one moment. */
  private boolean isAtomic;

  /** When it last yielded to writers. */
  private long napMillis;

  /** False for a SCAN of a type that no key has. */
  private boolean wantsStrings = true;

  /** With which the client has asked. */
  private long cursorNumber;

  /** Whether the cluster has to tell what that number stands for. */
  private boolean isLookingUp;

  /** Where the next SCAN goes on. */
  private ScanCursors.@Nullable Cursor next;

  private boolean isWriting;

  private KeyListing(Conversation talk, Kind kind, KeyPattern pattern, long mostKeys) {
    this.talk = talk;
    this.kind = kind;
    this.walk = new KeyWalk(talk, pattern);
    this.mostKeys = mostKeys;
    keys = new ListedKeys(talk);
    policy = new PolicyWait(talk);
    isAtomic =
        kind != Kind.SCAN
            && !talk.isInQuorumKeyspace()
            && talk.port.atomicity != RedisAtomicity.PARTITION;
  }

  /** Redis' KEYS. */
  static KeyListing keys(Conversation talk, RedisWords words) {
    return new KeyListing(talk, Kind.KEYS, KeyPattern.of(words, 1), Long.MAX_VALUE);
  }

  /** KEYS of the text protocol. */
  static KeyListing text(Conversation talk, byte[] prefix) {
    return new KeyListing(talk, Kind.TEXT, KeyPattern.beginningWith(prefix), Long.MAX_VALUE);
  }

  /** {@code SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]}. */
  static KeyListing scan(Conversation talk, RedisWords words) {
    long number = cursorNumber(words);
    int match = 0;
    long count = USUAL_COUNT;
    boolean wantsStrings = true;
    for (int i = 2; i < words.count(); i += 2) {
      if (i + 1 == words.count()) {
        throw RedisError.syntax();
      } else if (words.is(i, "MATCH")) {
        match = i + 1;
      } else if (words.is(i, "TYPE")) {
        wantsStrings = words.is(i + 1, "STRING");
      } else if (words.is(i, "COUNT") && words.number(i + 1) > 0) {
        count = Math.min(words.number(i + 1), MOST_SCANNED_KEYS);
      } else {
        throw RedisError.syntax();
      }
    }
    KeyPattern pattern =
        match == 0 ? KeyPattern.beginningWith(new byte[0]) : KeyPattern.of(words, match);
    KeyListing scan = new KeyListing(talk, Kind.SCAN, pattern, count);
    scan.wantsStrings = wantsStrings;
    if (number != 0) {
      scan.goOnAt(number);
    }
    return scan;
  }

  private static long cursorNumber(RedisWords words) {
    try {
      if (words.length(1) <= MOST_DIGITS) {
        return Long.parseUnsignedLong(words.text(1, MOST_DIGITS));
      }
    } catch (NumberFormatException noNumber) {
      // The same error as for a word that is too long.
    }
    throw RedisError.failed("invalid cursor");
  }

  private void goOnAt(long number) {
    cursorNumber = number;
    ScanCursors.Cursor known = talk.port.cursors.use(number);
    if (known != null) {
      walk.goOnAt(known);
    } else if (talk.lastCursor != null && talk.lastCursor.number() == number) {
      walk.goOnAt(talk.lastCursor);
    } else if (ScanCursors.mayBeCursor(number)) {
      isLookingUp = true;
    } else {
      throw unknownCursor();
    }
  }

  static RedisError unknownCursor() {
    return RedisError.failed(
        "invalid cursor: it is too old, or only the node that gave it knows it; begin again at 0");
  }

  @Override
  public boolean step() {
    if (talk.isOwed() || (isWriting && keys.isEmpty())) {
      return false;
    }
    if (isWriting) {
      write(keys.removeFirstPage());
    } else if (isLookingUp) {
      talk.port.sharedCursors.ask(cursorNumber, talk);
    } else if (walk.hasEnded() && keys.applyChanges()) {
      return true;
    } else if (walk.hasEnded() || walk.seenKeys() >= mostKeys) {
      if (!walk.hasEnded() && next == null) {
        next = walk.pause(cursorNumber);
        if (talk.port.sharedCursors.store(next, talk)) {
          return true;
        }
      }
      writeHead();
      isWriting = true;
    } else if (isAtomic) {
      walk.askAtomic();
    } else {
      walk.ask(mostKeys - walk.seenKeys());
    }
    if (isWriting && keys.isEmpty() && kind == Kind.TEXT) {
      talk.port.out.raw('\n');
    }
    return true;
  }

  @Override
  public void answered(AnswerReader answer) {
    if (next != null) {
      talk.port.sharedCursors.stored(answer);
    } else if (answer.isFailure()) {
      isAtomic &= !policy.isLevelTooLow(answer.failure());
    } else if (isLookingUp) {
      ScanCursors.Cursor found = ReplicatedScanCursors.read(cursorNumber, answer);
      if (found == null) {
        throw unknownCursor();
      }
      walk.goOnAt(found);
      isLookingUp = false;
    } else if (isAtomic) {
      if (walk.readAtomic(answer, keys)) {
        yieldToWriters();
      }
    } else {
      List<byte[]> found = walk.read(answer);
      keys.add(walk.group(), wantsStrings ? found : List.of());
    }
  }

  /** Beside writers, KEYS runs for only a part of the time, because they share the event loop. */
  private void yieldToWriters() {
    long nowMillis = talk.port.wallMillis.getAsLong();
    if (nowMillis - napMillis >= NAP_PERIOD_MILLIS && talk.sink().nap()) {
      napMillis = nowMillis;
    }
  }

  private void writeHead() {
    RespWriter out = talk.port.out;
    if (kind == Kind.TEXT) {
      out.raw("KEYS");
      return;
    }
    if (kind == Kind.SCAN) {
      talk.lastCursor = next;
      out.array(2);
      out.bulk(Long.toString(next == null ? 0 : next.number()));
    }
    out.array(keys.count());
  }

  private void write(ByteBuffer page) {
    int at = 0;
    while (at < page.capacity()) {
      int length = page.getShort(at);
      at += Short.BYTES;
      if (kind == Kind.TEXT) {
        writeWord(page, at, length);
      } else {
        talk.port.out.bulk(page, at, length);
      }
      at += length;
    }
  }

  /** A space or a line feed in a key must not look like the end of the key, or of the reply. */
  private void writeWord(ByteBuffer page, int offset, int length) {
    RespWriter out = talk.port.out;
    out.raw(' ');
    for (int i = offset; i < offset + length; i++) {
      int each = page.get(i) & 0xFF;
      if (each <= ' ' || each == '\\') {
        out.raw("\\x");
        out.raw(HexFormat.of().toHighHexDigit(each));
        out.raw(HexFormat.of().toLowHexDigit(each));
      } else {
        out.raw((char) each);
      }
    }
  }
}
