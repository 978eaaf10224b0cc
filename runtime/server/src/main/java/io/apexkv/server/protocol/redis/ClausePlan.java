package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ExpiryDate;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The clauses that one command or one EXEC needs, in any order of sections.
 *
 * <p>A command that runs <em>alone</em> makes its conditions, as in SETNX, comparisons of the
 * transaction. The commands of an EXEC can't: the others run also if one's condition does not hold.
 * They rely on {@link SpeculativeReads}.
 */
final class ClausePlan {

  /** In the place of a value's word. */
  static final int NO_VALUE = -1;

  /** The longest value of a server. */
  static final int MOST_VALUE_BYTES = 1 << 20;

  private static final int FIRST_CAPACITY = 4;

  /** One clause. Its key and its value are words. */
  static final class Clause {
    private static final RedisWords NONE = new RedisWords();

    int section;
    ClauseKind kind = ClauseKind.GET;
    long number;

    /** The number with its {@link ExpiryDate}, for a leader that converts dates; else 0. */
    long datedNumber;

    RedisWords keys = NONE;
    int key;
    RedisWords values = NONE;
    int value;

    /** Of a GET: whether the value's length suffices. */
    boolean wantsLength;

    /** Of a GET or TTL: whether only the key's presence matters. */
    boolean wantsPresence;

    int keyLength() {
      return keys.length(key);
    }

    int valueLength() {
      return value == NO_VALUE ? 0 : values.length(value);
    }

    private void setValue(byte[] bytes) {
      values = RedisWords.of(bytes);
      value = 0;
    }

    int bytes() {
      return Clauses.FIXED_BYTES + keyLength() + valueLength();
    }

    /** Writes it at an offset; returns the offset behind it. */
    int put(ByteBuffer target, int offset, boolean isDated) {
      return put(target, offset, kind, isDated ? datedNumber : number);
    }

    /** Writes it as a request for the value's length. */
    int putLength(ByteBuffer target, int offset) {
      return put(target, offset, ClauseKind.TTL, ClauseKind.LENGTH);
    }

    private int put(ByteBuffer target, int offset, ClauseKind sentKind, long sentNumber) {
      int at = keys.putString(key, target, offset);
      target
          .put(at, (byte) section)
          .put(at + 1, (byte) sentKind.code())
          .putLong(at + 2, sentNumber);
      if (value == NO_VALUE) {
        target.putInt(at + 2 + Long.BYTES, 0);
      } else {
        values.putString(value, target, at + 2 + Long.BYTES);
      }
      return offset + bytes();
    }
  }

  private final Placement placement;

  /** Those behind {@link #count} are used again. */
  private Clause[] clauses = new Clause[FIRST_CAPACITY];

  private int count;
  private int operations;
  private boolean hasTooMany;

  /** Null for a command that runs alone. */
  private @Nullable SpeculativeReads guesses;

  ClausePlan(Placement placement) {
    this.placement = placement;
  }

  /** Begins the plan of a command that runs alone. */
  void beginAlone() {
    count = 0;
    operations = 0;
    hasTooMany = false;
    guesses = null;
  }

  /** Begins a plan that relies on guesses. */
  void begin(SpeculativeReads itsGuesses) {
    beginAlone();
    guesses = itsGuesses;
  }

  boolean isAlone() {
    return guesses == null;
  }

  /** Adds an operation without a number and a value. */
  void then(ClauseKind kind, RedisWords words, int key) {
    then(kind, words, key, 0, NO_VALUE);
  }

  /** Adds an operation; key and value are words. */
  void then(ClauseKind kind, RedisWords words, int key, long number, int value) {
    add(Clauses.THEN, kind, words, key, number).value = value;
    operations++;
  }

  /** Adds an operation whose number may be an {@link ExpiryDate}. */
  void thenDated(
      ClauseKind kind, RedisWords words, int key, long number, int value, long nowMillis) {
    then(kind, words, key, ExpiryDate.relative(kind, number, nowMillis), value);
    clauses[count - 1].datedNumber = ExpiryDate.isIn(kind, number) ? number : 0;
  }

  /** Adds an operation whose value is no word of the command. */
  void then(ClauseKind kind, RedisWords words, int key, long number, byte[] value) {
    add(Clauses.THEN, kind, words, key, number).setValue(value);
    operations++;
  }

  /** Adds a GET whose reply is the value's length. */
  ReplyForm thenLength(RedisWords words, int key) {
    then(ClauseKind.GET, words, key);
    clauses[count - 1].wantsLength = true;
    return ReplyForm.LENGTH;
  }

  /** Adds a read that runs if a comparison does not hold. */
  Clause otherwise(ClauseKind kind, RedisWords words, int key) {
    return add(Clauses.ELSE, kind, words, key, 0);
  }

  /** Adds a GET that also runs if the command's condition does not hold. */
  void getInAnyCase(RedisWords words, int key) {
    then(ClauseKind.GET, words, key);
    if (isAlone()) {
      otherwise(ClauseKind.GET, words, key);
    }
  }

  /** Lets everything depend on a key's version; 0 stands for an absent key. */
  void ifVersion(RedisWords words, int key, long version) {
    add(Clauses.IF, version == 0 ? ClauseKind.ABSENT : ClauseKind.VERSION, words, key, version);
  }

  /** Lets everything depend on a key's value. */
  void ifValue(RedisWords words, int key, byte[] value) {
    add(Clauses.IF, ClauseKind.VALUE, words, key, 0).setValue(value);
  }

  /** Lets everything depend on whether a key is present. */
  void ifPresent(RedisWords words, int key, boolean present) {
    add(Clauses.IF, present ? ClauseKind.PRESENT : ClauseKind.ABSENT, words, key, 0);
  }

  /**
   * Makes it a condition of the present command that a key is present, or absent.
   *
   * @return whether the command shall add its operations
   */
  boolean require(RedisWords words, int key, boolean present) {
    if (guesses == null) {
      ifPresent(words, key, present);
      return true;
    }
    return guesses.isPresent(words, key) == present;
  }

  private Clause add(int section, ClauseKind kind, RedisWords words, int key, long number) {
    hasTooMany |= count == LongTxn.MAX_CLAUSES;
    if (count == clauses.length && !hasTooMany) {
      clauses = Arrays.copyOf(clauses, 2 * count);
    }
    int place = hasTooMany ? count - 1 : count++;
    if (clauses[place] == null) {
      clauses[place] = new Clause();
    }
    Clause clause = clauses[place];
    clause.section = section;
    clause.kind = kind;
    clause.number = number;
    clause.datedNumber = 0;
    clause.keys = words;
    clause.key = key;
    clause.values = words;
    clause.value = NO_VALUE;
    clause.wantsLength = false;
    clause.wantsPresence = false;
    return clause;
  }

  int count() {
    return count;
  }

  /** A view of the clauses so far. */
  List<Clause> clauses() {
    return Arrays.asList(clauses).subList(0, count);
  }

  Clause get(int clause) {
    return clauses[clause];
  }

  /** The then-operations so far. Each will have a result. */
  int operations() {
    return operations;
  }

  /** Whether clauses were left out, because no transaction can have so many. */
  boolean hasTooMany() {
    return hasTooMany;
  }

  long groupOf(RedisWords words, int key) {
    return placement.partitions() == 1
        ? placement.groupAt(0)
        : placement.groupOf(words.buffer(), words.offset(key), words.length(key));
  }

  /**
   * Whether the last clause stores a value that is made of the old one, as APPEND and EXPIRE do.
   */
  boolean copiesValue() {
    ClauseKind kind = clauses[count - 1].kind;
    return kind.stores() && kind.keepsValue();
  }

  /**
   * Whether it fits into one short request. That gets TOO_LARGE if it stores and returns too much.
   */
  boolean isOneRequest() {
    long bytes = 0;
    boolean returnsValue = false;
    for (int i = 0; i < count; i++) {
      Clause clause = clauses[i];
      if (i > 0 && groupOf(clause.keys, clause.key) != groupOf(get(0).keys, get(0).key)) {
        return false;
      }
      bytes += clause.kind.stores() ? clause.keyLength() + clause.valueLength() : 0;
      returnsValue |= clause.kind == ClauseKind.GET;
    }
    int mostBytes = RequestFrame.MOST_KEY_BYTES + (returnsValue ? 0 : MOST_VALUE_BYTES);
    return count <= Clauses.MOST && (count == 1 || bytes <= mostBytes);
  }

  /** Whether it reads a date, which only a transaction without writes gets exactly. */
  boolean readsDate() {
    return clauses().stream().anyMatch(clause -> clause.datedNumber == ExpiryDate.FLAG);
  }

  /** Whether it copies and returns only values that it has written itself, and these are short. */
  boolean usesOnlyOwnValues() {
    Set<ByteBuffer> replaced = new HashSet<>();
    for (Clause clause : clauses()) {
      ByteBuffer key = clause.keys.slice(clause.key);
      if (!clause.kind.keepsValue()) {
        replaced.add(key);
      } else if (clause.kind != ClauseKind.TTL && !clause.wantsLength && !replaced.contains(key)) {
        return false;
      }
    }
    return count * GroupRequest.bytesOf(clauses()) <= MOST_VALUE_BYTES;
  }

  /**
   * Checks keys and values.
   *
   * @throws RedisError if the store can't have one
   */
  void requireValid() {
    for (int i = 0; i < count; i++) {
      RequestFrame.requireKey(clauses[i].keyLength());
      int bytes = clauses[i].valueLength();
      if (bytes > MOST_VALUE_BYTES) {
        throw RedisError.failed(
            "TOO_LARGE: a value has at most " + MOST_VALUE_BYTES + " bytes, this one has " + bytes);
      }
    }
  }

  static RedisError valueTooLarge() {
    return RedisError.failed("TOO_LARGE: a value has at most " + MOST_VALUE_BYTES + " bytes");
  }

  /**
   * Builds a short request: GET, PUT or DEL if that says it all, else TXN. The plan is not empty.
   *
   * @throws RedisError if a key or a value is invalid
   */
  void build(RequestFrame frame) {
    requireValid();
    Clause first = clauses[0];
    if (count == 1 && first.kind == ClauseKind.GET) {
      frame.begin(ClientCommand.GET).putString(first.keys, first.key);
    } else if (count == 1 && first.kind == ClauseKind.DEL) {
      frame.begin(ClientCommand.DEL).putString(first.keys, first.key);
    } else if (count == 1 && first.kind == ClauseKind.PUT && first.number == 0) {
      frame.begin(ClientCommand.PUT).putString(first.keys, first.key);
      frame.putString(first.values, first.value);
    } else {
      frame.begin(ClientCommand.TXN);
      for (int section = Clauses.IF; section <= Clauses.ELSE; section++) {
        for (int i = 0; i < count; i++) {
          if (clauses[i].section == section) {
            frame.put(clauses[i], clauses[i].wantsLength, /* mayHaveDate= */ true);
          }
        }
      }
    }
  }
}
