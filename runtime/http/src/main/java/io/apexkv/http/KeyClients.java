package io.apexkv.http;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.AddressTranslator;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.Role;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.kernel.users.UserTable;
import java.nio.ByteBuffer;
import java.util.Optional;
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
  private final LeaderProbes probes;

  /** Connects only to this node, so that its stale reads need no probe. */
  private final OnFirstUse<ApexClient> local;

  private final BrieflyKept<Outcome> description;

  KeyClients(ServedNode node) {
    this.node = node;
    direct = connect(node.routes());
    local = connect(at -> node.routes().translate(at).filter(node.localAddress()::equals));
    description =
        new BrieflyKept<>(
            () -> ask(local.get(), ClientRequest.describe(node.localAddress())).join());
    NodeDialer dialer = node.dialer().through(node.routes());
    probes =
        new LeaderProbes(
            new AdminClient(dialer, node.localAddress(), ClusterClient.RESPONSE_TIMEOUT));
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
    ReadFrom source = from;
    if (from == ReadFrom.STALE && hasUsers()) {
      if (votesIn(groupOf(key))) {
        Outcome outcome = ask(local.get(), request.apply(key, from)).join();
        call.rights().requireAgain();
        return outcome;
      }
      source = ReadFrom.LEADER; // which the probe needs anyway
    }
    Outcome outcome = ask(request.apply(key, source)).join();
    if (hasUsers() && !(outcome instanceof Outcome.Failed)) {
      confirm(call, groupOf(key));
    } else {
      call.rights().requireAgain();
    }
    return outcome;
  }

  /** Authorizes a request for a key again, with users that are known to be current. */
  void confirmPermissions(HttpCall call, byte[] key) throws HttpRefusal {
    if (!hasUsers()) {
      call.rights().requireAgain();
    } else if (read(call, key, ReadFrom.LEADER, ClientRequest::getLength)
        instanceof Outcome.Failed failed) {
      throw HttpRefusal.of(failed);
    }
  }

  /**
   * Probes a group's leader, and then authorizes the request again. The group must just have
   * answered, because a probe that waits for a leader holds one of few connections.
   */
  void confirm(HttpCall call, long group) throws HttpRefusal {
    Optional<String> error = hasUsers() ? probes.probe(own().placement(), group) : Optional.empty();
    call.rights().requireAgain();
    if (error.isPresent()) {
      throw HttpRefusal.of(new Outcome.Failed(error.get()));
    }
  }

  private long groupOf(byte[] key) throws HttpRefusal {
    return own().placement().groupOf(ByteBuffer.wrap(key), 0, key.length);
  }

  /** Only a voter serves stale reads. Other nodes forward them, and answer those in order. */
  private boolean votesIn(long group) throws HttpRefusal {
    return own().groups().stream()
        .filter(status -> status.group() == group)
        .anyMatch(status -> status.role() != Role.NO_REPLICA && status.role() != Role.LEARNER);
  }

  private ClusterDescription own() throws HttpRefusal {
    Outcome outcome = description.get();
    if (!(outcome instanceof Outcome.Described(ClusterDescription described))) {
      throw HttpRefusal.of(outcome);
    }
    return described;
  }

  private boolean hasUsers() {
    UserTable table = node.logins().known().table();
    return table == null || table.hasLogins();
  }

  @Override
  public void close() {
    direct.ifMade(ApexClient::close);
    local.ifMade(ApexClient::close);
    probes.close();
  }
}
