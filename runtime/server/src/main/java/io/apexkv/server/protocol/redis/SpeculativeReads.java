package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.server.protocol.redis.ClausePlan.Clause;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Predicts a key's state at a point in a {@link ClausePlan}, for optimistic Redis transactions.
 *
 * <p>It assumes a stored state, initially that the key is absent, and applies the plan's earlier
 * operations. The plan validates each assumption. If one is wrong, nothing changes, and the else
 * branch returns the actual state for the next plan. A TTL has no version to compare, so a key
 * whose TTL matters must be {@linkplain KeyWatches watched} first.
 */
final class SpeculativeReads {

  /** The time to live of a key that is absent or does not expire. */
  static final long NO_EXPIRY = 0;

  /** A TTL sentinel: no operation has changed the stored TTL. */
  private static final long STORED = -1;

  /** In the place of a version: a request in flight writes the key, so compare its value. */
  private static final long PREDICTED = -1;

  /** The heap overhead per key, with a margin. */
  private static final int KEY_HEAP_BYTES = 256;

  /** The last observed state of a stored key. */
  private static final class Seen {
    /** 0 if it was absent. */
    long version;

    byte @Nullable [] value;
    KeyWatches.@Nullable Watched watched;
  }

  /** What the plans of an errand share: observed states, and those that earlier plans leave. */
  static final class Known {
    private final Map<ByteBuffer, Seen> observed = new HashMap<>();
    private final Map<ByteBuffer, Seen> predicted = new HashMap<>();

    private Seen observed(RedisWords words, int key) {
      return observed.computeIfAbsent(words.slice(key), each -> new Seen());
    }

    private Seen expected(RedisWords words, int key) {
      return predicted.getOrDefault(words.slice(key), observed(words, key));
    }

    void watched(KeyWatches.Watched watched) {
      observed(watched.key(), 0).watched = watched;
    }

    void forget(boolean onlyPredictions) {
      predicted.clear();
      if (!onlyPredictions) {
        observed.clear();
      }
    }
  }

  /** A key after the clauses so far. */
  private static final class State {
    /** Null if presence depends on the stored key. */
    @Nullable Boolean isPresent;

    /** The operations not yet applied to the value and the TTL. */
    final List<Clause> pending = new ArrayList<>(1);

    boolean hasValue;
    @Nullable ByteArrayOutputStream value;
    long millis = STORED;
  }

  private enum Topic {
    PRESENCE,
    VALUE,
    MARK
  }

  private record Assumption(Topic topic, Seen seen, long version) {}

  private final ClausePlan plan;
  private final Known known;

  // The state of the current plan.
  private final Map<ByteBuffer, State> states = new HashMap<>();
  private final IdentityHashMap<Clause, Assumption> assumptions = new IdentityHashMap<>();
  private final List<RedisWords> unwatched = new ArrayList<>();
  private int notedClauses;
  private long heapBytes;

  SpeculativeReads(ClausePlan plan, Known known) {
    this.plan = plan;
    this.known = known;
  }

  /** Restarts the plan, keeping the observed states. */
  void beginPlan() {
    plan.begin(this);
    states.clear();
    assumptions.clear();
    unwatched.clear();
    notedClauses = 0;
  }

  boolean isPresent(RedisWords words, int key) {
    State state = stateOf(words, key);
    if (state.isPresent == null) {
      long version = known.expected(words, key).version;
      state.isPresent = version != 0;
      plan.ifPresent(words, key, version != 0);
      Assumption assumption = new Assumption(Topic.PRESENCE, known.observed(words, key), version);
      assumptions.put(plan.otherwise(ClauseKind.TTL, words, key), assumption);
    }
    return state.isPresent;
  }

  /** Null if the key is absent. */
  byte @Nullable [] value(RedisWords words, int key) {
    State state = replayed(words, key);
    ByteArrayOutputStream value = valueOf(state, words, key);
    heapBytes += value == null ? 0 : 2L * value.size();
    return value == null ? null : value.toByteArray();
  }

  /** The TTL of a present key in milliseconds, or {@link #NO_EXPIRY}. */
  long timeToLive(RedisWords words, int key) {
    return millisOf(replayed(words, key), words, key);
  }

  private State stateOf(RedisWords words, int key) {
    for (; notedClauses < plan.count(); notedClauses++) {
      Clause clause = plan.get(notedClauses);
      note(clause, state(clause.keys, clause.key));
    }
    return state(words, key);
  }

  private State state(RedisWords words, int key) {
    int before = states.size();
    State state = states.computeIfAbsent(words.slice(key), each -> new State());
    heapBytes += (long) (states.size() - before) * KEY_HEAP_BYTES;
    return state;
  }

  private static void note(Clause clause, State state) {
    if (clause.section == Clauses.IF && state.isPresent == null) {
      state.isPresent = clause.kind != ClauseKind.ABSENT;
    } else if (clause.kind.writes()) {
      switch (clause.kind) {
        case PUT, PUT_KEEP_TTL, INCR, APPEND -> state.isPresent = true;
        case DEL -> state.isPresent = false;
        default -> {} // only the time to live changes
      }
      if (clause.kind == ClauseKind.PUT || clause.kind == ClauseKind.DEL) {
        state.pending.clear();
      }
      state.pending.add(clause);
    }
  }

  private State replayed(RedisWords words, int key) {
    State state = stateOf(words, key);
    state.pending.forEach(clause -> replay(clause, state));
    state.pending.clear();
    return state;
  }

  /** Simulates a clause. If it fails in the kernel, the whole plan has no effect. */
  private void replay(Clause clause, State state) {
    ClauseKind kind = clause.kind;
    if (kind == ClauseKind.PUT || kind == ClauseKind.DEL) {
      setValue(state, kind == ClauseKind.DEL ? null : clause.values.bytes(clause.value));
      state.millis = clause.number;
      return;
    }
    ByteArrayOutputStream old = valueOf(state, clause.keys, clause.key);
    if (kind == ClauseKind.PUT_KEEP_TTL || (kind == ClauseKind.APPEND && old == null)) {
      setValue(state, clause.values.bytes(clause.value));
    } else if (kind == ClauseKind.INCR) {
      setValue(state, Long.toString(numberIn(old) + clause.number).getBytes(ISO_8859_1));
    } else if (old == null) {
      state.millis = NO_EXPIRY;
    } else if (kind == ClauseKind.APPEND) {
      old.writeBytes(clause.values.bytes(clause.value));
    } else if (kind == ClauseKind.EXPIRE_IF) {
      state.millis = afterExpireIf(clause.number, millisOf(state, clause.keys, clause.key));
    } else {
      state.millis = clause.number;
    }
  }

  private static long numberIn(@Nullable ByteArrayOutputStream value) {
    try {
      return value == null ? 0 : RedisWords.of(value.toByteArray()).number(0);
    } catch (RedisError noNumber) {
      return 0;
    }
  }

  private static long afterExpireIf(long condition, long oldMillis) {
    long newMillis = ExpiryCondition.timeToLiveMillis(condition);
    int keysCase =
        ExpiryCondition.caseOf(oldMillis == NO_EXPIRY ? Long.MAX_VALUE : oldMillis, newMillis);
    return (ExpiryCondition.cases(condition) & keysCase) == 0 ? oldMillis : newMillis;
  }

  private static void setValue(State state, byte @Nullable [] value) {
    state.hasValue = true;
    state.value = null;
    if (value != null) {
      state.value = new ByteArrayOutputStream(value.length);
      state.value.writeBytes(value);
    }
  }

  private @Nullable ByteArrayOutputStream valueOf(State state, RedisWords words, int key) {
    if (!state.hasValue) {
      Seen seen = known.expected(words, key);
      long version = seen.value == null ? 0 : seen.version;
      if (seen.value != null && version == PREDICTED) {
        plan.ifValue(words, key, seen.value);
      } else {
        plan.ifVersion(words, key, version);
      }
      Assumption assumption = new Assumption(Topic.VALUE, known.observed(words, key), version);
      assumptions.put(plan.otherwise(ClauseKind.GET, words, key), assumption);
      setValue(state, seen.value);
      state.millis = seen.value == null ? NO_EXPIRY : STORED;
    }
    return state.value;
  }

  private long millisOf(State state, RedisWords words, int key) {
    valueOf(state, words, key);
    if (state.millis != STORED) {
      return state.millis;
    }
    Seen seen = known.expected(words, key);
    KeyWatches.Watched watched = seen.watched;
    if (watched == null) {
      unwatched.add(RedisWords.of(words.bytes(key)));
    } else if (watched.mark() != null) {
      plan.ifVersion(watched.mark(), 0, watched.markVersion());
      Assumption assumption = new Assumption(Topic.MARK, seen, watched.markVersion());
      assumptions.put(plan.otherwise(ClauseKind.TTL, watched.mark(), 0), assumption);
    }
    state.millis = watched == null ? NO_EXPIRY : Math.max(NO_EXPIRY, watched.millis());
    return state.millis;
  }

  /** The keys to watch before replanning. While there are any, the plan must not run. */
  List<RedisWords> unwatched() {
    return List.copyOf(unwatched);
  }

  boolean hasAssumptions() {
    return !assumptions.isEmpty();
  }

  /** Lets later plans expect the states that this one leaves. Call it once its request is built. */
  void predict() {
    for (Clause clause : List.copyOf(plan.clauses())) {
      if (clause.kind.writes()) {
        Seen after = new Seen();
        after.version = isPresent(clause.keys, clause.key) ? PREDICTED : 0;
        after.value = value(clause.keys, clause.key);
        known.predicted.put(clause.keys.slice(clause.key), after);
      }
    }
  }

  /** Accounts for the memory of a value that a command has computed. */
  void count(byte[] value) {
    heapBytes += value.length;
  }

  /** The heap that the plan has taken here since the last call. */
  long takeHeapBytes() {
    long bytes = heapBytes;
    heapBytes = 0;
    return bytes;
  }

  /** Reads the else-branch results of these clauses; true if an assumption was wrong. */
  boolean learn(List<Clause> clauses, AnswerReader results) {
    boolean wasWrong = false;
    for (Clause clause : clauses) {
      Assumption assumption = assumptions.get(clause);
      if (assumption != null && results.next()) {
        wasWrong |= learn(assumption, results);
      }
    }
    return wasWrong;
  }

  private static boolean learn(Assumption assumption, AnswerReader result) {
    Seen seen = assumption.seen;
    long version = result.isFound() ? result.version() : 0;
    if (assumption.topic == Topic.MARK) {
      seen.watched = version == assumption.version ? seen.watched : null;
      return version != assumption.version;
    }
    if (version != seen.version) {
      seen.version = version;
      seen.value = null;
      seen.watched = null;
    }
    if (assumption.topic == Topic.PRESENCE) {
      return (version == 0) != (assumption.version == 0);
    }
    seen.value = version == 0 ? null : result.value();
    return version != assumption.version;
  }
}
