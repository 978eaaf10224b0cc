package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Placement;
import java.util.Arrays;

/**
 * The clauses of one request, in any order of sections. All connections share one.
 *
 * <p>A command that runs <em>alone</em> makes its conditions, as in SETNX, comparisons of the
 * transaction. The commands of an EXEC can't: the others run also if one's condition does not hold.
 * There the plan <em>guesses</em> whether a key is present, and compares the guess. If a guess was
 * wrong, nothing changes, and the else-operations tell the truth for the next attempt.
 */
final class ClausePlan {

  /** In the place of a value's word. */
  static final int NO_VALUE = -1;

  private static final RedisWords NONE = new RedisWords();

  private final Placement placement;
  private final RedisWords[] commands = new RedisWords[Clauses.MOST];
  private final ClauseKind[] kinds = new ClauseKind[Clauses.MOST];
  private final int[] sections = new int[Clauses.MOST];
  private final int[] keys = new int[Clauses.MOST];
  private final int[] values = new int[Clauses.MOST];
  private final long[] numbers = new long[Clauses.MOST];
  private int count;
  private int operations;
  private boolean hasTooMany;
  private boolean isAlone;

  /** Bit i is set if guess i says "present". */
  private long guessed;

  private int guesses;

  ClausePlan(Placement placement) {
    this.placement = placement;
  }

  /** Begins the plan of a command that runs alone. */
  void beginAlone() {
    beginMany(0);
    isAlone = true;
  }

  /**
   * Begins the plan of an EXEC.
   *
   * @param presentKeys bit i is set if the key of guess i shall be taken as present
   */
  void beginMany(long presentKeys) {
    Arrays.fill(commands, 0, count, NONE);
    count = 0;
    operations = 0;
    guesses = 0;
    hasTooMany = false;
    isAlone = false;
    guessed = presentKeys;
  }

  boolean isAlone() {
    return isAlone;
  }

  /** Adds an operation without a number and a value. */
  void then(ClauseKind kind, RedisWords words, int key) {
    then(kind, words, key, 0, NO_VALUE);
  }

  /** Adds an operation; key and value are words. */
  void then(ClauseKind kind, RedisWords words, int key, long number, int value) {
    add(Clauses.THEN, kind, words, key, number, value);
    operations++;
  }

  /** Adds a GET that also runs if the command's condition does not hold. */
  void getInAnyCase(RedisWords words, int key) {
    then(ClauseKind.GET, words, key);
    if (isAlone) {
      add(Clauses.ELSE, ClauseKind.GET, words, key, 0, NO_VALUE);
    }
  }

  /** Lets everything depend on a key's version; 0 stands for an absent key. */
  void ifVersion(RedisWords words, int key, long version) {
    ClauseKind kind = version == 0 ? ClauseKind.ABSENT : ClauseKind.VERSION;
    add(Clauses.IF, kind, words, key, version, NO_VALUE);
  }

  /**
   * Makes it a condition of the present command that a key is present, or absent.
   *
   * @return whether the command shall add its operations
   */
  boolean require(RedisWords words, int key, boolean present) {
    if (isAlone) {
      compare(words, key, present);
    }
    return isAlone || isPresent(words, key) == present;
  }

  private void compare(RedisWords words, int key, boolean present) {
    add(Clauses.IF, present ? ClauseKind.PRESENT : ClauseKind.ABSENT, words, key, 0, NO_VALUE);
  }

  /** After the operations so far. */
  private boolean isPresent(RedisWords words, int key) {
    for (int i = count - 1; i >= 0; i--) {
      if (words.isSame(key, commands[i], keys[i])) {
        switch (kinds[i]) {
          case PUT, PUT_KEEP_TTL, INCR, APPEND, PRESENT, VERSION, VALUE -> {
            return true;
          }
          case DEL, ABSENT -> {
            return false;
          }
          default -> {} // it neither tells nor changes that
        }
      }
    }
    boolean guess = (guessed >>> guesses++ & 1) != 0;
    compare(words, key, guess);
    add(Clauses.ELSE, ClauseKind.TTL, words, key, 0, NO_VALUE);
    return guess;
  }

  private void add(
      int section, ClauseKind kind, RedisWords words, int key, long number, int value) {
    if (count == Clauses.MOST) {
      hasTooMany = true;
      return;
    }
    commands[count] = words;
    kinds[count] = kind;
    sections[count] = section;
    keys[count] = key;
    values[count] = value;
    numbers[count++] = number;
  }

  /** The then-operations so far. Each will have a result. */
  int operations() {
    return operations;
  }

  boolean hasTooMany() {
    return hasTooMany;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Whether the kernel may answer BUSY only because a value has grown meanwhile. */
  boolean mayBeOutgrown() {
    for (int i = 0; i < count; i++) {
      if (kinds[i].stores() && kinds[i].keepsValue()) {
        return true;
      }
    }
    return false;
  }

  /** Whether one transaction can have so many clauses, and these keys. */
  boolean isOneTransaction() {
    return !hasTooMany && isInOneGroup();
  }

  private boolean isInOneGroup() {
    for (int i = 1; i < count && placement.partitions() > 1; i++) {
      if (groupOf(i) != groupOf(0)) {
        return false;
      }
    }
    return true;
  }

  private long groupOf(int clause) {
    RedisWords words = commands[clause];
    int key = keys[clause];
    return placement.groupOf(words.buffer(), words.offset(key), words.length(key));
  }

  /**
   * Builds the request: GET, PUT or DEL if that says it all, else TXN. The plan is not empty.
   *
   * @throws RedisError if no request can have these clauses
   */
  void build(RequestFrame frame) {
    requireOneRequest();
    if (count == 1 && kinds[0] == ClauseKind.GET) {
      frame.begin(ClientCommand.GET).putString(commands[0], keys[0]);
    } else if (count == 1 && kinds[0] == ClauseKind.DEL) {
      frame.begin(ClientCommand.DEL).putString(commands[0], keys[0]);
    } else if (count == 1 && kinds[0] == ClauseKind.PUT && numbers[0] == 0) {
      frame.begin(ClientCommand.PUT).putString(commands[0], keys[0]);
      frame.putString(commands[0], values[0]);
    } else {
      frame.begin(ClientCommand.TXN);
      for (int section = Clauses.IF; section <= Clauses.ELSE; section++) {
        putClauses(section, frame);
      }
    }
  }

  private void requireOneRequest() {
    if (hasTooMany) {
      throw tooMany();
    }
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      RequestFrame.requireKey(commands[i].length(keys[i]));
      bytes += Clauses.FIXED_BYTES + commands[i].length(keys[i]);
      bytes += values[i] == NO_VALUE ? 0 : commands[i].length(values[i]);
    }
    if (bytes > RequestFrame.MOST_PAYLOAD_BYTES) {
      throw RedisError.failed("TOO_LARGE: the keys and values have " + bytes + " bytes; split it");
    }
    if (!isInOneGroup()) {
      throw new RedisError("CROSSSLOT Keys in request don't hash to the same slot");
    }
  }

  static RedisError tooMany() {
    return RedisError.failed(
        "TOO_LARGE: one atomic step has at most 64 comparisons and operations; split it");
  }

  private void putClauses(int section, RequestFrame frame) {
    for (int i = 0; i < count; i++) {
      if (sections[i] == section) {
        frame.putString(commands[i], keys[i]);
        frame.putByte(section).putByte(kinds[i].code()).putLong(numbers[i]);
        if (values[i] == NO_VALUE) {
          frame.putInt(0);
        } else {
          frame.putString(commands[i], values[i]);
        }
      }
    }
  }
}
