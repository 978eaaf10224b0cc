package io.apexkv.tools.chaos;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Asks with the Java client, which retries by itself if that is safe. It accepts the outcome
 * UNKNOWN.
 */
record SafeInvoker(ApexClient client) implements Invoker {

  @Override
  public Outcome invoke(Invocation operation) throws InterruptedException {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    client.submit(operation.request(), outcome::complete);
    try {
      return outcome.get();
    } catch (ExecutionException impossible) { // nobody completes it so
      throw new IllegalStateException(impossible);
    }
  }
}
