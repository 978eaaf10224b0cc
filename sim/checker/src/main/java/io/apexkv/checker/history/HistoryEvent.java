package io.apexkv.checker.history;

/**
 * One event as a line tells it, before an invocation and its return are paired.
 *
 * @param process who: a number or a name
 * @param phase begin or end
 * @param function the word for the action in this format
 * @param action what that word means
 * @param key on which key; empty in formats of a single register
 * @param payload what follows: the argument, or the answer
 * @param observation the yes or no of a conditional operation, where the line says it
 * @param isBareFailure whether it is Jepsen's {@code :fail} without an error beside it
 */
record HistoryEvent(
    String process,
    Phase phase,
    String function,
    Action action,
    ByteString key,
    Payload payload,
    Observation observation,
    boolean isBareFailure) {

  /** How its operation ends if {@code :fail} has the {@link FailMeaning#STRICT} meaning. */
  HistoryEvent strict() {
    if (phase == Phase.FAIL && payload instanceof Payload.Unknown) {
      return ending(Phase.INFO, observation);
    }
    return isBareFailure && action == Action.CAS ? ending(Phase.OK, Observation.NO) : this;
  }

  private HistoryEvent ending(Phase newPhase, Observation newObservation) {
    return new HistoryEvent(
        process, newPhase, function, action, key, payload, newObservation, false);
  }

  static boolean isOperation(String word) {
    try {
      action(word);
      return true;
    } catch (MalformedLineException unknown) {
      return false;
    }
  }

  /** Whether an event begins an operation or ends it, and how. */
  enum Phase {
    INVOKE,
    OK,
    FAIL,
    INFO;

    static Phase of(String word) throws MalformedLineException {
      return switch (word) {
        case "invoke" -> INVOKE;
        case "ok" -> OK;
        case "fail" -> FAIL;
        case "info" -> INFO;
        default ->
            throw new MalformedLineException("type '" + word + "'", "invoke, ok, fail or info");
      };
    }
  }

  /** The argument or answer in a line. */
  sealed interface Payload {
    /** The line has none. */
    record Missing() implements Payload {}

    /** There is no value at the key; where an event needs no value, the same as none given. */
    record Absent() implements Payload {}

    /** A value. */
    record Value(ByteString bytes) implements Payload {}

    /** Expected value and replacement of a cas, each a {@link Value} or {@link Absent}. */
    record Pair(Payload expected, Payload replacement) implements Payload {}

    /** A word in the place of a value that says what went wrong: {@code timed-out}. */
    record Unknown(String reason) implements Payload {}
  }

  /** The action that a word stands for in any format. */
  static Action action(String word) throws MalformedLineException {
    return switch (word) {
      case "read", "get" -> Action.READ;
      case "write", "put" -> Action.WRITE;
      case "cas" -> Action.CAS;
      case "delete" -> Action.DELETE;
      case "append" -> Action.APPEND;
      default ->
          throw new MalformedLineException(
              "operation '" + word + "'", "read, write, cas, delete, get, put or append");
    };
  }

  /** The model whose vocabulary the word belongs to. */
  Model modelByVocabulary() {
    return switch (function) {
      case "get", "put", "append" -> Model.KV;
      default -> Model.REGISTER;
    };
  }
}
