package io.apexkv.client.history;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;

/** Submits requests to a cluster, as {@code ApexClient.submit} does. */
@FunctionalInterface
public interface HistorySender {

  /** Submits a request. The completion is called exactly once. */
  void submit(ClientRequest request, Completion completion);
}
