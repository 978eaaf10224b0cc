package io.apexkv.http;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.RangeDeletion;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ScanRange;
import java.io.IOException;

/** One request {@code DELETE /v1/kv?prefix=}. */
final class RangeDeletionEndpoint {

  private final KeyClients clients;
  private final HttpCall call;
  private @Nullable HttpRefusal denial;

  RangeDeletionEndpoint(KeyClients clients, HttpCall call) {
    this.clients = clients;
    this.call = call;
  }

  void answer() throws IOException, HttpRefusal {
    if (QueryString.namesQuorumKeyspace(call)) {
      throw HttpRefusal.onlyInDefaultKeyspace("range deletions");
    }
    QueryString query = new QueryString(call, "prefix", "from", "to");
    byte[] prefix = query.key("prefix");
    byte[] from = query.key("from");
    byte[] to = query.key("to");
    boolean isPrefix = prefix.length > 0 && !query.has("from") && !query.has("to");
    if (!isPrefix && (query.has("prefix") || from.length == 0 || to.length == 0)) {
      throw HttpRefusal.malformed(
          "To delete a range, give either prefix, or both from and to. None may be empty.");
    }
    if (call.header("If-Match") != null || call.header("If-None-Match") != null) {
      throw HttpRefusal.malformed("A range has no ETag. Leave out If-Match and If-None-Match.");
    }
    call.rights().requireDeletion(ScanRange.of(prefix, from, to));
    RangeDeletion deletion =
        isPrefix ? RangeDeletion.ofPrefix(prefix) : RangeDeletion.ofRange(from, to);
    switch (deletion.run(this::ask)) {
      case Outcome.Done() ->
          call.send(200, HttpCall.JSON.createObjectNode().put("deleted", deletion.count()));
      case Outcome.Unknown(String message) ->
          throw HttpRefusal.told(504, message, "Repeat the request to delete the rest.");
      case Outcome failed -> throw denial == null ? HttpRefusal.of(failed) : denial;
    }
  }

  /** A deletion may take long, so each page authorizes it again, before its keys are deleted. */
  private Outcome ask(ClientRequest request) {
    Outcome outcome = clients.ask(request).join();
    try {
      if (outcome instanceof Page page && !page.items().isEmpty()) {
        clients.confirmPermissions(call, page.items().getFirst().key());
      }
      return outcome;
    } catch (HttpRefusal refusal) {
      denial = refusal;
      return new Outcome.Failed("REFUSED: " + refusal.getMessage());
    }
  }
}
