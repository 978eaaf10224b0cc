package io.apexkv.tools.chaos;

import io.apexkv.client.core.Outcome;

/** A way of asking the cluster: waits for the outcome. */
interface Invoker {
  Outcome invoke(Invocation operation) throws InterruptedException;
}
