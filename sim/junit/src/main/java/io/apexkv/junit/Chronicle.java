package io.apexkv.junit;

import io.apexkv.checker.history.ByteString;
import io.apexkv.checker.history.ByteStrings;
import io.apexkv.checker.history.History;
import io.apexkv.checker.history.HistoryBuilder;
import io.apexkv.checker.transactions.GuidedOrder;
import io.apexkv.checker.transactions.Submission;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.QuorumAccess;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.oracle.Linearizable;
import io.apexkv.sim.oracle.StrictlySerializable;
import io.apexkv.sim.world.AppliedChange;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WorldObserver;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** What clients asked and what they were told, as a history for the checker. */
final class Chronicle {

  private static final int CLIENT_SHIFT = 8;

  private final ByteStrings.Interned keys = new ByteStrings.Interned();
  private final ByteStrings.Interned values = new ByteStrings.Interned();
  private final HistoryBuilder history = new HistoryBuilder(keys, values);
  private final Journal.Listener listener;

  /** By process: whether an operation is under way there, or was left without an answer. */
  private final BitSet busy = new BitSet();

  /** All operations once more, as transactions; only this history judges the keys of real ones. */
  private final TransactionJournal transactions;

  private final TreeSet<String> transactionKeys = new TreeSet<>();

  private final AppliedSteps applied;

  final QuorumChronicle quorum = new QuorumChronicle();

  /** What clients have used, and {@link #verify} does not check. */
  final SortedSet<String> unchecked = new TreeSet<>();

  Chronicle(World world, Journal.Listener listener, Consumer<AppliedChange> onChange) {
    applied = new AppliedSteps(world, onChange);
    transactions = new TransactionJournal(world);
    this.listener = listener;
  }

  History history() {
    return history.build();
  }

  List<Submission> transactions() {
    return transactions.submissions();
  }

  /** Must see the world from its beginning. */
  WorldObserver observer() {
    return applied;
  }

  /** See {@link SimulatedCluster#verify}. It searches only where the servers' own order fails. */
  void verify(StrictlySerializable serializable, boolean isGuided) {
    quorum.verify();
    SortedSet<String> open =
        GuidedOrder.unexplainedKeys(transactions(), isGuided ? applied.steps() : List.of());
    if (open.isEmpty()) {
      return;
    }
    List<Submission> submissions =
        transactions().stream()
            .filter(
                each -> transactionKeys.containsAll(each.keys()) && open.containsAll(each.keys()))
            .toList();
    History plain = history();
    BitSet judged = new BitSet();
    judged.set(0, plain.keyCount());
    open.stream()
        .filter(key -> !transactionKeys.contains(key))
        .forEach(key -> judged.clear(id(keys, key.getBytes(StandardCharsets.ISO_8859_1))));
    boolean isDecided = serializable.check(submissions, transactions);
    if (!new Linearizable().check(plain, judged)) {
      isDecided &= Linearizable.result(plain).undecidedKeys().stream().allMatch(judged::get);
    }
    if (!isDecided) {
      throw new AssertionError(
          "The history is undecided: it has too many possible orders to check."
              + " Let fewer requests on one key be under way at the same time.");
    }
  }

  /** Writes down a request; the returned completion writes down the outcome that the core tells. */
  Completion noted(int client, ClientRequest request, Completion completion) {
    QuorumAccess access = request.quorumAccess();
    if (access != null) {
      return quorum.noted(access, completion);
    }
    if (request.isForHistory()) {
      unchecked.add("history keyspaces");
    } else if (request.isScan()) {
      unchecked.add("scans");
    } else if (request.readFrom() == ReadFrom.STALE) {
      unchecked.add("stale reads");
    }
    Transaction meaning = request.readFrom() == ReadFrom.STALE ? null : request.meaning();
    if (meaning == null) {
      return completion; // it has no place in a linearizable history
    }
    int number = transactions.invoked(meaning);
    request.observeLateSuccess(result -> transactions.ended(number, result));
    Completion told =
        outcome -> {
          transactions.ended(number, outcome);
          completion.completed(outcome);
        };
    List<Transaction.Clause> clauses = meaning.clauses();
    if (request.isTransaction() || clauses.getFirst().kind() == ClauseKind.VERSION) {
      clauses.forEach(each -> transactionKeys.add(TransactionJournal.text(each.key())));
      return told;
    }
    // A process does one thing at a time, so a client has one for each operation under way.
    int process = busy.nextClearBit(client << CLIENT_SHIFT);
    busy.set(process);
    int operation = invoke(process, clauses);
    listener.invoked(operation, process);
    return outcome -> {
      end(operation, outcome);
      busy.set(process, outcome instanceof Outcome.Unknown);
      listener.returned(operation);
      told.completed(outcome);
    };
  }

  private int invoke(int process, List<Transaction.Clause> clauses) {
    Transaction.Clause first = clauses.getFirst();
    int key = id(keys, first.key());
    byte[] value = clauses.getLast().value();
    return switch (first.kind()) {
      case GET -> history.invokeRead(process, key);
      case PUT -> history.invokeWrite(process, key, id(values, value));
      case DEL -> history.invokeDelete(process, key);
      case ABSENT -> history.invokeCas(process, key, History.ABSENT, id(values, value));
      case VALUE -> history.invokeCas(process, key, id(values, first.value()), id(values, value));
      default -> throw new IllegalArgumentException("no plain request begins with " + first.kind());
    };
  }

  private void end(int operation, Outcome outcome) {
    switch (outcome) {
      case Outcome.Unknown _ -> history.info(operation);
      case Outcome.Failed _ -> history.fail(operation);
      case Outcome.Value found -> history.okRead(operation, id(values, found.bytes()));
      case Outcome.Item found -> history.okRead(operation, id(values, found.value()));
      default -> answered(operation, outcome instanceof Outcome.Done);
    }
  }

  private void answered(int operation, boolean isDone) {
    switch (history.action(operation)) {
      case READ -> history.okRead(operation, History.ABSENT);
      case DELETE -> history.okDelete(operation, isDone);
      case CAS -> history.okCas(operation, isDone);
      default -> history.ok(operation);
    }
  }

  private static int id(ByteStrings.Interned strings, byte[] bytes) {
    return strings.id(ByteString.of(bytes));
  }
}
