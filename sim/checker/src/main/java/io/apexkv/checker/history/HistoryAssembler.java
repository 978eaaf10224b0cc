package io.apexkv.checker.history;

import io.apexkv.checker.history.HistoryEvent.Payload;
import io.apexkv.checker.history.HistoryEvent.Phase;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Pairs the events of a file into operations. A process whose earlier operation never returned may
 * begin another one: the earlier stays UNKNOWN.
 */
final class HistoryAssembler {
  private final ByteStrings.Interned keys = new ByteStrings.Interned();
  private final ByteStrings.Interned values = new ByteStrings.Interned();
  private final HistoryBuilder builder = new HistoryBuilder(keys, values);
  private final TreeMap<Integer, Open> openByProcess = new TreeMap<>();
  private final ProcessNumbering processes;
  private Optional<Model> model;

  /** Whether only {@code get} and {@code put} have chosen the model, which fit both. */
  private boolean isGuessed;

  private boolean hasReadNoValue;

  /** An operation under way, and how it began. */
  private record Open(int operation, int line, HistoryEvent invocation) {}

  /** With a model, all operations must be its own; without one, the operations decide. */
  HistoryAssembler(Optional<Model> model, ProcessNumbering processes) {
    this.processes = processes;
    this.model = model;
  }

  /** Takes the event of line {@code line}, counted from 1. */
  void add(int line, HistoryEvent event) throws MalformedLineException {
    Model required = chooseModel(event);
    if (!required.has(event.action())) {
      throw new MalformedLineException(
          "operation '" + event.function() + "'",
          "one of the model " + required.word() + " (" + required.actionWords() + ")");
    }
    builder.at(line);
    int process = processes.numberOf(event.process());
    if (event.phase() == Phase.INVOKE) {
      requireNew(process, event);
      openByProcess.put(process, new Open(invoke(process, event), line, event));
      return;
    }
    Open open = openByProcess.remove(process);
    if (open == null) {
      throw new MalformedLineException(
          "the return of '" + event.function() + "' by process " + event.process(),
          "its invocation before it");
    }
    requireSameOperation(open, event);
    switch (event.phase()) {
      case OK -> ok(open.operation, event);
      case FAIL -> builder.fail(open.operation);
      default -> builder.info(open.operation);
    }
  }

  private Model chooseModel(HistoryEvent event) {
    if (model.isEmpty()) {
      model = Optional.of(event.modelByVocabulary());
      isGuessed = event.modelByVocabulary() == Model.KV;
    }
    if (isGuessed && event.action() != Action.READ && event.action() != Action.WRITE) {
      model = Optional.of(event.modelByVocabulary());
      isGuessed = false;
    }
    return model.orElseThrow();
  }

  /**
   * A line that stands there twice would leave an operation open for ever that was answered: a
   * write that may take effect late explains every stale read.
   */
  private void requireNew(int process, HistoryEvent event) throws MalformedLineException {
    Open open = openByProcess.get(process);
    if (open != null && open.invocation.equals(event)) {
      throw new MalformedLineException(
          show(event) + " by process " + event.process() + " again",
          "its return, since line " + open.line + " began it (is this line a duplicate?)");
    }
  }

  History history() {
    return builder.build();
  }

  /** The model given, or that of the operations. Only a register can have no value. */
  Model model() {
    return isGuessed && hasReadNoValue ? Model.REGISTER : model.orElse(Model.REGISTER);
  }

  private int invoke(int process, HistoryEvent event) throws MalformedLineException {
    int key = keys.id(event.key());
    return switch (event.action()) {
      case READ -> builder.invokeRead(process, key);
      case DELETE -> builder.invokeDelete(process, key);
      case WRITE -> builder.invokeWrite(process, key, argument(event));
      case APPEND -> builder.invokeAppend(process, key, argument(event));
      case CAS -> {
        if (event.payload() instanceof Payload.Pair(Payload expected, Payload replacement)) {
          yield builder.invokeCas(process, key, id(expected), id(replacement));
        }
        throw new MalformedLineException(show(event.payload()), "[expected replacement] of a cas");
      }
    };
  }

  private long argument(HistoryEvent event) throws MalformedLineException {
    if (event.payload() instanceof Payload.Value) {
      return id(event.payload());
    }
    throw new MalformedLineException(show(event.payload()), "the value of the " + event.function());
  }

  private void ok(int operation, HistoryEvent event) throws MalformedLineException {
    switch (event.action()) {
      case READ -> {
        if (!(event.payload() instanceof Payload.Value
            || event.payload() instanceof Payload.Absent)) {
          throw new MalformedLineException(show(event.payload()), "the value read, or nil");
        }
        hasReadNoValue |= event.payload() instanceof Payload.Absent;
        builder.okRead(operation, id(event.payload()));
      }
      case CAS -> builder.okCas(operation, event.observation() == Observation.YES);
      case DELETE -> {
        if (event.observation() == Observation.UNSAID) {
          builder.ok(operation);
        } else {
          builder.okDelete(operation, event.observation() == Observation.YES);
        }
      }
      case WRITE, APPEND -> builder.ok(operation);
    }
  }

  private static void requireSameOperation(Open open, HistoryEvent event)
      throws MalformedLineException {
    HistoryEvent invocation = open.invocation;
    if (event.action() != invocation.action()
        || !(event.key().equals(invocation.key()) || leavesKeyOut(event))
        || contradicts(event, invocation.payload())) {
      throw new MalformedLineException(
          show(event), "the return of " + show(invocation) + " from line " + open.line);
    }
  }

  /** An independent register has its key in the value, and an error may stand in its place. */
  private static boolean leavesKeyOut(HistoryEvent event) {
    return event.phase() != Phase.OK
        && event.key().length() == 0
        && !(event.payload() instanceof Payload.Value || event.payload() instanceof Payload.Pair);
  }

  /** A return may repeat the argument of its invocation or leave it out, but not change it. */
  private static boolean contradicts(HistoryEvent event, Payload argument) {
    return switch (event.payload()) {
      case Payload.Missing(), Payload.Absent() -> false;
      case Payload.Unknown(String reason) -> event.phase() == Phase.OK;
      case Payload.Value value -> event.action() != Action.READ && !value.equals(argument);
      case Payload.Pair pair -> !pair.equals(argument);
    };
  }

  private long id(Payload payload) {
    return payload instanceof Payload.Value(ByteString bytes) ? values.id(bytes) : History.ABSENT;
  }

  private static String show(HistoryEvent event) {
    return "'"
        + event.function()
        + (event.key().length() == 0 ? "" : " of " + event.key())
        + (event.payload() instanceof Payload.Missing ? "" : " " + show(event.payload()))
        + "'";
  }

  private static String show(Payload payload) {
    return switch (payload) {
      case Payload.Missing() -> "no value";
      case Payload.Absent() -> "nil";
      case Payload.Value(ByteString bytes) -> bytes.toString();
      case Payload.Pair(Payload expected, Payload replacement) ->
          "[" + show(expected) + " " + show(replacement) + "]";
      case Payload.Unknown(String reason) -> ":" + reason;
    };
  }
}
