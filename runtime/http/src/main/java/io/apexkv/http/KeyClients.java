package io.apexkv.http;

import io.apexkv.client.AddressTranslator;
import io.apexkv.client.ApexClient;
import io.apexkv.kernel.users.UserTable;

/**
 * The clients through which HTTP reaches the keys. They have the node's own permissions, so no
 * other node can tell that this one has missed a change of users. But a peer's frame fences such a
 * node. So its users are current once it has served a linearizable read.
 */
final class KeyClients implements AutoCloseable {

  private final ServedNode node;
  private final OnFirstUse<ApexClient> direct;
  private final OnFirstUse<ApexClient> local;

  KeyClients(ServedNode node) {
    this.node = node;
    direct = connect(node.routes());
    local = connect(at -> node.routes().translate(at).filter(node.localAddress()::equals));
  }

  private OnFirstUse<ApexClient> connect(AddressTranslator routes) {
    return new OnFirstUse<>(
        () -> node.dialer().through(routes).client(node.localAddress()).build());
  }

  /** Connects to any node. */
  ApexClient direct() {
    return direct.get();
  }

  /** With users, it connects only to this node. Authorize the request again after each answer. */
  ApexClient forReads() {
    return hasUsers() ? local.get() : direct.get();
  }

  boolean hasUsers() {
    UserTable table = node.logins().known().table();
    return table == null || table.hasLogins();
  }

  @Override
  public void close() {
    direct.ifMade(ApexClient::close);
    local.ifMade(ApexClient::close);
  }
}
