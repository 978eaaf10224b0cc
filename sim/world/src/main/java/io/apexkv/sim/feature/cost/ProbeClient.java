package io.apexkv.sim.feature.cost;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.world.AdministratorLink;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A client of a fault-free cluster, where every failed request is a violation. */
record ProbeClient(World world, CoreDriver core) {

  static final long TIMEOUT_NANOS = 60_000_000_000L;

  static void await(World world, BooleanSupplier isDone) {
    long deadlineNanos = world.nowNanos() + TIMEOUT_NANOS;
    while (!isDone.getAsBoolean()) {
      if (!world.queue().stepUntil(deadlineNanos)) {
        throw failed("it timed out");
      }
    }
  }

  static void expect(long expected, long found) {
    if (found != expected) {
      throw failed("it found " + found + ", expected " + expected);
    }
  }

  void send(ClientRequest request, Runnable then) {
    core.submit(
        request,
        outcome -> {
          requireSuccess(outcome);
          then.run();
        });
  }

  /** Runs the simulation until the answer arrives. */
  Outcome call(ClientRequest request) {
    List<Outcome> outcomes = new ArrayList<>();
    core.submit(request, outcomes::add);
    await(world, () -> !outcomes.isEmpty());
    requireSuccess(outcomes.getFirst());
    return outcomes.getFirst();
  }

  TransactionResult transact(Transaction transaction) {
    return (TransactionResult) call(ClientRequest.transact(transaction));
  }

  /** Sends a command that only the Redis port uses, with the meaning of a transaction. */
  TransactionResult transactAs(int command, byte[] payload) {
    core.sendInstead(command, payload);
    TransactionResult result = transact(new Transaction().ifAbsent("any"));
    core.sendAsItIs();
    return result;
  }

  /** Repeats a request that only the Redis port uses, until it gets an INDEX. */
  long pollNumber(int command, int flags, ByteBuffer payload) {
    List<ByteBuffer> answers = new ArrayList<>();
    new AdministratorLink(world)
        .withFlags(flags)
        .askUntil(
            command,
            payload,
            answer -> ClientFrame.command(answer, 0) == ClientAnswer.INDEX,
            answers::add);
    await(world, () -> !answers.isEmpty());
    return answers.getFirst().getLong(ClientFrame.HEADER_BYTES);
  }

  <T> T callMvcc(Consumer<HistoryCallback<T>> call) {
    List<T> results = new ArrayList<>();
    call.accept(callback(results::add));
    await(world, () -> !results.isEmpty());
    return results.getFirst();
  }

  static <T> HistoryCallback<T> callback(Consumer<T> then) {
    return HistoryCallback.of(
        then,
        failure -> {
          throw failed(failure);
        });
  }

  private static void requireSuccess(Outcome outcome) {
    if (outcome instanceof Outcome.Failed || outcome instanceof Outcome.Unknown) {
      throw failed(outcome);
    }
  }

  private static Violation failed(Object why) {
    return new Violation(CostFeature.NAME, "a probe's request failed without any fault: " + why);
  }
}
