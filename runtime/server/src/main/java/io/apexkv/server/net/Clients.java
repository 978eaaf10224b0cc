package io.apexkv.server.net;

import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.protocol.Protocols;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/** All client connections, by the id that the kernel knows them by. */
final class Clients {

  private static final Logger LOG = NodeLogger.of(Clients.class);

  /** Of all codecs together, in one batch. */
  private static final int MOST_OWN_STEPS = 128;

  /** The clock is read again when so much of a batch's room for requests was used. */
  private static final int BETWEEN_LOOKS = 64;

  private final LongMap<Client> byId = new LongMap<>();

  /** Those whose next request the kernel does not want yet, in the order in which they get on. */
  private final Set<Client> waiting = new LinkedHashSet<>();

  /** Those whose codec naps. All naps are equally long, so the first one ends first. */
  private final ArrayDeque<Client> napping = new ArrayDeque<>();

  private final ServerTransport transport;
  private final NetBounds bounds;
  private final Protocols protocols;
  private long lastId;

  /** Of this batch. */
  private @Nullable Inputs kernel;

  /** Requests that may still be delivered in this batch. */
  private int left;

  /** What {@link #left} was when the clock was last read. */
  private int leftAtLook;

  Clients(ServerTransport transport, NetBounds bounds, Protocols protocols) {
    this.transport = transport;
    this.bounds = bounds;
    this.protocols = protocols;
  }

  void beginBatch(Inputs itsKernel) {
    kernel = itsKernel;
    left = bounds.batchRequests();
    leftAtLook = left;
  }

  /** Whether another request may be delivered in this batch. */
  boolean mayDeliver() {
    if (left > 0 && leftAtLook - left >= BETWEEN_LOOKS) {
      leftAtLook = left;
      left = transport.isBatchLong() ? 0 : left;
    }
    return left > 0;
  }

  /** Whether buffers may be used for requests that are not needed yet. */
  boolean hasSpareBuffers() {
    return transport.clientBuffers().availableBytes() > bounds.clientBufferBytes() / 4;
  }

  /** Whether the kernel wants a client's next request. If not, the client waits for its turn. */
  boolean isTaken(Client client) {
    if (isWanted(client, Objects.requireNonNull(kernel))) {
      if (!waiting.isEmpty()) {
        waiting.remove(client);
      }
      return true;
    }
    waiting.add(client);
    return false;
  }

  private static boolean isWanted(Client client, Inputs kernel) {
    return kernel.takesRequest(client.id, client.unreadBytes()) || client.isOverdue();
  }

  /** After a flush: clients whose requests the kernel wants now are first in the next batch. */
  void callWaiting(Inputs flushed) {
    while (untilWakeNanos(nowNanos()) <= 0) {
      napping.removeFirst().wake();
    }
    if (waiting.isEmpty()) {
      return;
    }
    for (Client client : waiting) {
      if (client.waitsForTurn() && isWanted(client, flushed)) {
        client.call();
      }
    }
  }

  void naps(Client client) {
    napping.addLast(client);
  }

  /** The time until the next nap ends. */
  long untilWakeNanos(long nowNanos) {
    return napping.isEmpty() ? Long.MAX_VALUE : napping.getFirst().wakeAtNanos() - nowNanos;
  }

  /** Delivers a request. */
  void request(long client, ByteBuffer frame, int offset, int length) {
    left--;
    Objects.requireNonNull(kernel).request(transport.nowNanos(), client, frame, offset, length);
  }

  /** A codec has done a step without a request, such as CONFIG GET. Some take 200 us. */
  void ownStep() {
    left -= Math.max(1, bounds.batchRequests() / MOST_OWN_STEPS);
  }

  Audit audit() {
    return transport.audit();
  }

  long nowNanos() {
    return transport.nowNanos();
  }

  /** Makes a client of a newcomer, unless it is not let in, or there are too many. */
  void admit(Link link, int firstByte, Inputs kernel, long nowNanos) {
    Codec codec = protocols.codec(firstByte);
    if (codec == null) {
      refuse(link, protocols.refuse(firstByte, link), nowNanos);
      return;
    }
    AuthContext badge = badgeOf(link);
    Optional<String> lack = transport.tls().clientRejection(link.session()).or(badge::refusal);
    if (lack.isPresent()) {
      codec.refuse(ErrorWord.REFUSED, lack.get(), link);
      refuse(link, lack.get(), nowNanos);
      return;
    }
    if (!badge.mustAuthenticate() && !seat(link)) { // a stranger displaces nobody
      codec.refuse(ErrorWord.BUSY, noPlace(), link);
      refuse(link, noPlace(), nowNanos);
      return;
    }
    link.leaveHandshakes();
    transport.tls().admitted(link.session());

    Client client = new Client(++lastId, link, codec, badge, this, bounds);
    byId.put(client.id, client);
    link.become(client);
    kernel.connectionOpened(nowNanos, client.id);
    client.deliver(kernel, nowNanos);
  }

  /** Of a connection whose handshake has ended, or that has none. */
  AuthContext badgeOf(Link link) {
    return new AuthContext(
        transport.logins(),
        transport
            .tls()
            .connectionInfo(link.caller(), AuditEvent.EntryPoint.CLIENT, link.session()));
  }

  /** Finds a client a place for its present caller; false if there is none. */
  boolean seat(Link link) {
    return transport.places().seat(link, nowNanos());
  }

  String noPlace() {
    return "this node is at its limit of "
        + bounds.connections()
        + " client connections; try another node";
  }

  /** Closes a connection that is no client and was told why. */
  void refuse(Link link, String reason, long nowNanos) {
    LOG.atInfo().addKeyValue("remote", link.remote()).log("refused a connection: {}", reason);
    audit().refusal(link.caller(), AuditEvent.EntryPoint.CLIENT, reason);
    Lingering.begin(link, bounds, nowNanos);
  }

  /** A client's connection ends before its time. */
  void logFailure(Link link, String reason) {
    LOG.atInfo()
        .addKeyValue("remote", link.remote())
        .log("closed a client's connection: {}", reason);
  }

  /** Forgets a client that closes, and tells the kernel. */
  void gone(Client client, Inputs kernel, long nowNanos) {
    byId.remove(client.id);
    waiting.remove(client);
    kernel.connectionClosed(nowNanos, client.id);
  }

  void deliverLater(Link link) {
    transport.deliverLater(link);
  }

  /** The client with this id, or null if its connection is gone. */
  @Nullable
  Client get(long id) {
    return byId.get(id);
  }
}
