package io.apexkv.http;

import io.apexkv.client.AddressTranslator;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ErrorWord;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * The clients through which HTTP reaches the keys. They have the node's own permissions, so peers
 * do not refuse them when the node has missed a change of users. But any frame of a peer fences the
 * node. So a linearizable read through the node shows whether its users are current.
 */
final class KeyClients implements AutoCloseable {

  private final ServedNode node;
  private final OnFirstUse<ApexClient> direct;

  // These connect only to this node. Forwarded requests are answered in order, so each has its own.
  private final OnFirstUse<ApexClient> forConfirmations;
  private final OnFirstUse<ApexClient> forStaleReads;

  KeyClients(ServedNode node) {
    this.node = node;
    AddressTranslator local = at -> node.routes().translate(at).filter(node.localAddress()::equals);
    direct = connect(node.routes());
    forConfirmations = connect(local);
    forStaleReads = connect(local);
  }

  private OnFirstUse<ApexClient> connect(AddressTranslator routes) {
    return new OnFirstUse<>(
        () -> node.dialer().through(routes).client(node.localAddress()).build());
  }

  /** Connects to any node. */
  ApexClient direct() {
    return direct.get();
  }

  /** Sends a request to any node, without authorizing it again. */
  CompletableFuture<Outcome> ask(ClientRequest request) {
    return ask(direct(), request);
  }

  /** The client ends every request within its timeout. */
  private static CompletableFuture<Outcome> ask(ApexClient client, ClientRequest request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    client.submit(request, outcome::complete);
    return outcome;
  }

  /** Sends a read of a key, and authorizes the request again when the answer has come. */
  Outcome read(
      HttpCall call, byte[] key, ReadFrom from, BiFunction<byte[], ReadFrom, ClientRequest> request)
      throws HttpRefusal {
    boolean isStale = from == ReadFrom.STALE;
    ApexClient client = isStale && hasUsers() ? forStaleReads.get() : direct();
    Outcome outcome = ask(client, request.apply(key, from)).join();
    if (isStale || outcome instanceof Outcome.Failed) {
      call.rights().requireAgain();
    } else {
      confirm(call, ClientRequest.getLength(key, ReadFrom.LEADER));
    }
    return outcome;
  }

  /** Authorizes a request for a key again, with users that are known to be current. */
  void confirmPermissions(HttpCall call, byte[] key) throws HttpRefusal {
    if (hasUsers()) {
      requireAnswer(read(call, key, ReadFrom.LEADER, ClientRequest::getLength));
    } else {
      call.rights().requireAgain();
    }
  }

  /**
   * Sends a small linearizable read through this node, and then authorizes the request again. Its
   * group must just have answered, because a read that waits for a leader delays all later ones.
   */
  void confirm(HttpCall call, ClientRequest probe) throws HttpRefusal {
    if (hasUsers()) {
      requireAnswer(ask(forConfirmations.get(), probe).join());
    }
    call.rights().requireAgain();
  }

  /** A leader that does not support the probe is too old to fence anyone. */
  private static void requireAnswer(Outcome outcome) throws HttpRefusal {
    if (outcome instanceof Outcome.Failed(String message)
        && ErrorWord.of(message) != ErrorWord.UNSUPPORTED) {
      throw HttpRefusal.of(outcome);
    }
  }

  private boolean hasUsers() {
    UserTable table = node.logins().known().table();
    return table == null || table.hasLogins();
  }

  @Override
  public void close() {
    direct.ifMade(ApexClient::close);
    forConfirmations.ifMade(ApexClient::close);
    forStaleReads.ifMade(ApexClient::close);
  }
}
