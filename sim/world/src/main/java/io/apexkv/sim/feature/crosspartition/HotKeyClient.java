package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.world.World;

/** Repeats one transaction without a pause, and counts its successes. */
final class HotKeyClient extends SimClient {

  private final CoreDriver core;
  private final Transaction transaction;
  private final Runnable onAnswer;
  private int successes;

  HotKeyClient(World world, int endpoint, Transaction transaction, Runnable onAnswer) {
    super(world);
    this.transaction = transaction;
    this.onAnswer = onAnswer;
    core = CoreDriver.withoutSessions(world, endpoint);
  }

  @Override
  public void start() {
    submit(
        core,
        ClientRequest.transact(transaction),
        outcome -> {
          successes += outcome instanceof TransactionResult ? 1 : 0;
          onAnswer.run();
          later(1, this::start);
        });
  }

  int successes() {
    return successes;
  }

  boolean waitsForServers() {
    return successes == 0 && !core.hasFrameInTransit();
  }

  void resetSuccesses() {
    successes = 0;
  }

  void close() {
    core.close();
  }
}
