package io.apexkv.junit;

import io.apexkv.checker.history.ByteString;
import io.apexkv.checker.history.ByteStrings;
import io.apexkv.checker.history.History;
import io.apexkv.checker.history.HistoryBuilder;
import io.apexkv.checker.transactions.Submission;
import io.apexkv.client.UnknownOutcomeException;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.oracle.Linearizable;
import io.apexkv.sim.oracle.StrictlySerializable;
import io.apexkv.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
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

  private int[] processes = new int[64];

  Chronicle(World world, Journal.Listener listener) {
    transactions = new TransactionJournal(world);
    this.listener = listener;
  }

  History history() {
    return history.build();
  }

  /** Throws a {@link io.apexkv.sim.world.Violation} if no order explains what clients saw. */
  void verify() {
    List<Submission> submissions = transactions.submissions();
    new StrictlySerializable()
        .check(
            submissions.stream().filter(each -> transactionKeys.containsAll(each.keys())).toList());
    BitSet judged = new BitSet();
    transactionKeys.forEach(key -> judged.set(id(keys, key.getBytes(StandardCharsets.ISO_8859_1))));
    new Linearizable().check(history(), judged);
  }

  /** Writes down a request as the transaction that it means, and how it ends. */
  Completion noted(Transaction meaning, boolean isTransaction, Completion completion) {
    if (isTransaction) {
      meaning.clauses().forEach(each -> transactionKeys.add(TransactionJournal.text(each.key())));
    }
    int number = transactions.invoked(meaning);
    return outcome -> {
      transactions.ended(number, outcome);
      completion.completed(outcome);
    };
  }

  int read(int client, byte[] key) {
    int process = process(client);
    return invoked(process, history.invokeRead(process, id(keys, key)));
  }

  int write(int client, byte[] key, byte[] value) {
    int process = process(client);
    return invoked(process, history.invokeWrite(process, id(keys, key), id(values, value)));
  }

  int delete(int client, byte[] key) {
    int process = process(client);
    return invoked(process, history.invokeDelete(process, id(keys, key)));
  }

  int swap(int client, byte[] key, byte @Nullable [] expected, byte[] value) {
    int process = process(client);
    long before = expected == null ? History.ABSENT : id(values, expected);
    return invoked(process, history.invokeCas(process, id(keys, key), before, id(values, value)));
  }

  void found(int operation, Optional<byte[]> value) {
    history.okRead(operation, value.map(bytes -> (long) id(values, bytes)).orElse(History.ABSENT));
  }

  void written(int operation) {
    history.ok(operation);
  }

  void deleted(int operation, boolean found) {
    history.okDelete(operation, found);
  }

  void swapped(int operation, boolean swapped) {
    history.okCas(operation, swapped);
  }

  /** Writes down how an operation ends, before anybody else hears of it. */
  <T> CompletableFuture<T> ends(CompletableFuture<T> future, Consumer<T> ok, int operation) {
    var _ =
        future.whenComplete(
            (result, error) -> {
              if (error == null) {
                ok.accept(result);
              } else if (error instanceof UnknownOutcomeException) {
                history.info(operation);
              } else {
                history.fail(operation);
              }
              if (!(error instanceof UnknownOutcomeException)) {
                busy.clear(processes[operation]);
              }
              listener.returned(operation);
            });
    return future;
  }

  /** A process does one thing at a time, so a client has as many as it has operations under way. */
  private int process(int client) {
    int process = busy.nextClearBit(client << CLIENT_SHIFT);
    busy.set(process);
    return process;
  }

  private int invoked(int process, int operation) {
    if (operation == processes.length) {
      processes = Arrays.copyOf(processes, 2 * operation);
    }
    processes[operation] = process;
    listener.invoked(operation, process);
    return operation;
  }

  private static int id(ByteStrings.Interned strings, byte[] bytes) {
    return strings.id(ByteString.of(bytes));
  }
}
