package io.apexkv.client.history;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;

/** Takes requests to a cluster, as {@code ApexClient.submit} does. */
@FunctionalInterface
public interface HistorySender {

  /** The completion hears of the request's end exactly once. */
  void submit(ClientRequest request, Completion completion);
}
