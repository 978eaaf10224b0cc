package io.apexkv.sim.network;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.event.Event;

/** One TCP connection from a client to a node, from the attempt to its end. */
public final class ClientConnection {

  final ClientNetwork network;
  final int client;
  final int node;
  final ClientPort port;
  private @Nullable Principal principal;

  /** Identifies the connection's luck: it counts the connections of a client. */
  final long number;

  /** The node's number for it, once accepted. */
  long id;

  boolean clientOpen;
  boolean serverOpen;

  /** A frame was lost: nothing that was sent later arrives either, and both sides hear of it. */
  boolean broken;

  final Wire upload;
  final Wire download;
  long lastAtServerNanos;
  long lastAtClientNanos;
  long frames;

  ClientConnection(
      ClientNetwork network, int client, int node, long number, ClientPort port, int bandwidth) {
    upload = new Wire(bandwidth);
    download = new Wire(bandwidth);
    this.network = network;
    this.client = client;
    this.node = node;
    this.number = number;
    this.port = port;
    principal = port.principal();
  }

  /** See {@link ClientPort#principal}. */
  public @Nullable Principal principal() {
    return principal;
  }

  /** Changes the principal from the next request on. No request may be in flight. */
  public void logIn(Principal next) {
    principal = next;
  }

  /** The node at the other end. */
  public int node() {
    return node;
  }

  /** The client's network endpoint, from 0. */
  public int client() {
    return client;
  }

  /** A number that is unique among all client connections of a run. */
  public long serial() {
    return number * Reach.MOST_CLIENTS + client;
  }

  /** The node's number of this connection. */
  public long id() {
    return id;
  }

  /** What happens to a connection. */
  enum Step {
    ACCEPT,
    CONNECTED,
    REQUEST,
    REPLY,
    REQUEST_SEGMENT,
    REPLY_SEGMENT,
    CLIENT_LOSES,
    SERVER_LOSES
  }

  /** A step on its way. */
  static final class Travel extends Event {
    static final byte[] NOTHING = {};

    final ClientConnection connection;
    final Step step;
    final byte[] frame;

    Travel(ClientConnection connection, Step step, byte[] frame) {
      this.connection = connection;
      this.step = step;
      this.frame = frame;
    }

    @Override
    protected void happen() {
      connection.network.arrive(this);
    }
  }

  /** When the last frame that either end has sent arrives. */
  public long lastArrivalNanos() {
    return Math.max(lastAtServerNanos, lastAtClientNanos);
  }
}
