package io.apexkv.server.net;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.protocol.Protocols;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * A node's port and all its connections. A batch of the event loop calls {@link #receive}, {@link
 * #deliver} and, after the kernel's flush, {@link #transmit}; only {@link #wake} may be called from
 * another thread.
 */
public final class ServerTransport implements AutoCloseable {

  private static final Logger LOG = NodeLogger.of(ServerTransport.class);
  private static final int ACCEPTS_AT_ONCE = 64;
  private static final int GATHERED = 16;

  private final Selector selector;
  private final List<SelectionKey> acceptKeys = new ArrayList<>();
  private final NetBounds bounds;
  private final long sweepNanos;
  private final Places places;
  private final BufferPool clientBuffers;
  private final BufferPool peerBuffers;
  private final Clients clients;
  private final Peers peers;
  private final PeerLocations locations = new PeerLocations();
  private final ClientRoutes routes;
  private final List<Member> configured;
  private final Consumer<SelectionKey> onReady = this::onReady;
  private final @Nullable ByteBuffer[] scratch = new @Nullable ByteBuffer[GATHERED];

  private List<Link> toDeliver = new ArrayList<>();
  private List<Link> delivering = new ArrayList<>();
  private List<Link> toWrite = new ArrayList<>();
  private List<Link> writing = new ArrayList<>();

  /** The loop is in the selector or about to be; whoever has something for it must wake it. */
  private volatile boolean sleeping;

  /** Some thread could open no file. */
  private volatile boolean outOfFiles;

  /** Somebody waits to be accepted. */
  private boolean called;

  /** Null if this node does not gossip. */
  private @Nullable GossipPort gossip;

  /** Null until {@link #startPulse}. */
  private @Nullable HeartbeatRepeater pulse;

  private ServerTls tls = ServerTls.NONE;

  private Audit audit = Audit.NONE;
  private AuthState logins = new AuthState(Audit.NONE);
  private Runnable afterFlush = () -> {};

  /** Null without TLS. */
  private @Nullable TlsHandshakeWorker handshakes;

  private long nowNanos;
  private long sweepAtNanos;

  /**
   * @param listener bound to the node's port
   * @param protocols what clients may speak
   * @param layout what other servers have to agree with
   * @param nowNanos the loop's clock
   */
  public ServerTransport(
      ServerSocketChannel listener,
      NetBounds bounds,
      Protocols protocols,
      ClusterId cluster,
      int node,
      List<Member> members,
      Layout layout,
      long nowNanos)
      throws IOException {
    this.routes = new ClientRoutes(node, members, locations);
    this.bounds = bounds;
    this.nowNanos = nowNanos;
    this.sweepNanos = bounds.sweepNanos();
    this.sweepAtNanos = nowNanos + sweepNanos;
    this.selector = Selector.open();
    this.places = new Places(bounds);
    this.clientBuffers = new BufferPool(bounds.clientBufferBytes());
    // Each peer may have a full credit and its greeting queued, and a largest frame coming in;
    // twice, since a second connection may come before the first one's end was noticed. A buffer
    // is allocated only when it is needed.
    this.peerBuffers =
        new BufferPool(
            2L
                * ClusterMap.MAX_PEERS
                * (bounds.peerCreditBytes() + 3L * BufferPool.LARGEST_FRAME_BYTES));
    this.clients = new Clients(this, bounds, protocols);
    this.configured = members;
    this.peers = new Peers(this, bounds, cluster, node, members, layout);
    add(listener);
  }

  /** Accepts at this socket too, and closes it at the end. Call it before the loop runs. */
  public void add(ServerSocketChannel listener) throws IOException {
    listener.configureBlocking(false);
    acceptKeys.add(listener.register(selector, SelectionKey.OP_ACCEPT));
  }

  /** Other servers must prove one of these keys. Call it before the loop runs. */
  public void useKeys(ClusterKeys keys) {
    peers.useKeys(keys);
  }

  /** Speaks TLS by these rules. Call it before the loop runs. */
  public void useTls(ServerTls rules, String threadName) {
    tls = rules;
    if (rules.isOn()) {
      handshakes = new TlsHandshakeWorker(this::wake, threadName);
      handshakes.start();
    }
  }

  /** Reports callers and their commands there. Call it before the loop runs. */
  public void useAudit(Audit log) {
    audit = log;
  }

  /**
   * Lets clients log in. Call it before the loop runs.
   *
   * @param follow tells them what the kernel knows of users, after each flush
   */
  public void useLogins(AuthState users, Runnable follow) {
    logins = users;
    afterFlush = follow;
  }

  /** Serves a UDP port too, and closes it at the end. Call it before the loop runs. */
  public void add(GossipPort port) throws IOException {
    port.register(selector);
    gossip = port;
  }

  /**
   * From now on heartbeats do not wait for the work of clients. Call it before the loop runs.
   *
   * @param clock the loop's, which another thread may read
   */
  public void startPulse(Timing timing, LongSupplier clock, String threadName) {
    pulse = HeartbeatRepeater.start(timing, clock, threadName);
  }

  /**
   * Waits until something is ready or the time is over, and reads everything that is ready.
   *
   * @param deadlineNanos on the loop's clock, when to return at the latest
   * @param otherWork asked last before it sleeps: true if there is something else to do
   */
  public void receive(long deadlineNanos, long clockNanos, BooleanSupplier otherWork)
      throws IOException {
    long wait = Math.min(deadlineNanos - clockNanos, sweepAtNanos - clockNanos);
    wait = Math.min(wait, peers.nextDialNanos(clockNanos));
    wait = Math.min(wait, clients.untilWakeNanos(clockNanos));
    if (wait <= 0 || !toDeliver.isEmpty() || !toWrite.isEmpty() || peers.owesCredit()) {
      selector.selectNow(onReady);
      return;
    }
    sleeping = true;
    // Looked at after the flag is up: whoever had something before that may not have seen it.
    if (outOfFiles || (handshakes != null && handshakes.hasResults()) || otherWork.getAsBoolean()) {
      selector.selectNow(onReady);
    } else {
      selector.select(onReady, (wait + 999_999) / 1_000_000);
    }
    sleeping = false;
  }

  /** Ends the loop's sleep, or lets it not begin; from any thread, after the news is visible. */
  public void wake() {
    VarHandle.fullFence();
    if (sleeping) {
      selector.wakeup();
    }
  }

  /** Closes idle clients, because the process can open no more files; from any thread. */
  public void makeRoom() {
    outOfFiles = true;
    wake();
  }

  /** Hands over what was read. */
  public void deliver(Inputs kernel, long now) {
    nowNanos = now;
    if (outOfFiles) {
      outOfFiles = false;
      places.makeRoom();
    }
    if (handshakes != null) {
      handshakes.resumeLinks();
    }
    peers.returnCredit(kernel, now);
    if (gossip != null) {
      gossip.deliver(kernel, now);
    }
    clients.beginBatch(kernel);
    List<Link> links = toDeliver;
    toDeliver = delivering;
    delivering = links;
    for (int i = 0; i < links.size(); i++) {
      links.get(i).deliver(kernel, now);
    }
    links.clear();
  }

  /** Writes what the flush has queued, then sees to peers and patience. */
  public void transmit(Inputs kernel) {
    afterFlush.run();
    if (pulse != null) {
      pulse.flushed(nowNanos);
    }
    peers.dial(kernel, nowNanos);
    clients.callWaiting(kernel);
    if (nowNanos - sweepAtNanos >= 0) {
      sweep();
    }
    List<Link> links = toWrite;
    toWrite = writing;
    writing = links;
    for (int i = 0; i < links.size(); i++) {
      links.get(i).write(scratch, nowNanos);
    }
    links.clear();
    if (called) { // last: somebody may have to go for it, who has heard and said what it could
      called = false;
      acceptKeys.forEach(this::accept);
    }
  }

  /** Effect: frames for a peer. */
  public void send(int peer, ByteBuffer frames, int offset, int length) {
    peers.send(peer, frames, offset, length, nowNanos);
  }

  /** A server has left the cluster for good: it is dialled no more. */
  public void serverGone(int server) {
    peers.gone(server);
  }

  public ClientRoutes routes() {
    return routes;
  }

  public PeerLocations locations() {
    return locations;
  }

  /** The kernel has a new map: servers may have moved. */
  public void mapChanged(ClusterMap map) {
    routes.mapChanged(map);
    for (ServerRow server : map.servers()) {
      if (server.hasMoved() || configured.contains(Member.withoutAddress(server.id()))) {
        peers.moved(server.id(), server.address());
        if (gossip != null) {
          gossip.moved(server.id(), server.address());
        }
      }
    }
  }

  /** Effect: a datagram for a peer. */
  public void datagram(int peer, ByteBuffer payload, int offset, int length) {
    if (gossip != null) {
      gossip.send(peer, payload, offset, length, nowNanos);
    }
  }

  /** Effect: an answer for a client; lost if its connection is gone. */
  public void reply(long connection, ByteBuffer frame, int offset, int length) {
    Client client = clients.get(connection);
    if (client != null) {
      client.reply(frame, offset, length);
    }
  }

  /** Effect. */
  public void pauseReading(long connection) {
    Client client = clients.get(connection);
    if (client != null) {
      client.pause();
    }
  }

  /** Effect. */
  public void resumeReading(long connection) {
    Client client = clients.get(connection);
    if (client != null) {
      client.resume();
    }
  }

  /** Effect. */
  public void closeConnection(long connection) {
    Client client = clients.get(connection);
    if (client != null) {
      client.closeWhenWritten();
    }
  }

  /** Accepts nobody any more; who is connected stays. */
  public void stopAccepting() throws IOException {
    called = false;
    for (SelectionKey key : acceptKeys) {
      key.channel().close();
    }
  }

  /** True if everything that clients were answered was given to their sockets. */
  public boolean isWritten() {
    for (SelectionKey key : selector.keys()) {
      if (key.attachment() instanceof Link link
          && link.role() instanceof Client
          && link.pendingBytes() > 0) {
        return false;
      }
    }
    return true;
  }

  long nowNanos() {
    return nowNanos;
  }

  /** Whether this batch has lasted so long that the next heartbeat is due. */
  boolean isBatchLong() {
    return pulse != null && pulse.isDueSince(nowNanos);
  }

  /** What repeats heartbeats on a peer's connection; null if nothing does. */
  @Nullable
  HeartbeatChannel pulseLine(SocketChannel channel, @Nullable TlsStream stream) {
    return pulse == null ? null : pulse.add(channel, stream);
  }

  ServerTls tls() {
    return tls;
  }

  Audit audit() {
    return audit;
  }

  AuthState logins() {
    return logins;
  }

  TlsHandshakeWorker handshakes() {
    return Objects.requireNonNull(handshakes, "only a node with TLS has handshakes");
  }

  BufferPool clientBuffers() {
    return clientBuffers;
  }

  Places places() {
    return places;
  }

  BufferPool peerBuffers() {
    return peerBuffers;
  }

  void deliverLater(Link link) {
    if (!link.queuedToDeliver) {
      link.queuedToDeliver = true;
      toDeliver.add(link);
    }
  }

  void writeLater(Link link) {
    if (!link.queuedToWrite) {
      link.queuedToWrite = true;
      toWrite.add(link);
    }
  }

  /** Begins a connection; null if it can't even begin. */
  @Nullable
  Link connect(PeerAddress address) {
    InetSocketAddress to = address.current();
    if (to == null) {
      return null;
    }
    try {
      SocketChannel channel = SocketChannel.open();
      try {
        channel.configureBlocking(false);
        SocketOptions.ofPeer(channel);
        channel.connect(to);
        return register(channel, SelectionKey.OP_CONNECT, peerBuffers, to.getAddress());
      } catch (IOException refused) {
        channel.close();
        return null;
      }
    } catch (IOException noMoreFiles) {
      outOfFiles = true;
      return null;
    }
  }

  private Link register(SocketChannel channel, int interest, BufferPool pool, InetAddress other)
      throws IOException {
    SelectionKey key = channel.register(selector, interest);
    Link link = new Link(this, channel, key, pool, other, nowNanos);
    key.attach(link);
    return link;
  }

  private void onReady(SelectionKey key) {
    sleeping = false; // this batch sees all news, so nobody needs to wake the selector
    if (key.attachment() instanceof GossipPort port) {
      port.read();
      return;
    }
    if (!(key.attachment() instanceof Link link)) {
      called = true;
      return;
    }
    if (key.isValid() && key.isConnectable()) {
      finishConnecting(link);
    }
    if (key.isValid() && key.isReadable()) {
      link.read();
    }
    if (key.isValid() && key.isWritable()) {
      writeLater(link);
    }
  }

  private void finishConnecting(Link link) {
    try {
      if (link.channel.finishConnect() && link.role() instanceof PeerLink role) {
        role.connected(nowNanos);
      }
    } catch (IOException refused) {
      link.fail(String.valueOf(refused.getMessage()));
    }
    link.updateInterest();
  }

  private void accept(SelectionKey acceptKey) {
    for (int i = Math.min(ACCEPTS_AT_ONCE, places.makeAcceptable()); i > 0; i--) {
      try {
        SocketChannel channel = ((ServerSocketChannel) acceptKey.channel()).accept();
        if (channel == null) {
          return;
        }
        welcome(channel);
      } catch (IOException noMoreFiles) {
        LOG.warn("a connection can't be accepted, pausing: {}", noMoreFiles.toString());
        outOfFiles = true;
        acceptKey.interestOps(0); // else this would be tried without end; the next sweep resumes
        return;
      }
    }
  }

  private void welcome(SocketChannel channel) throws IOException {
    try {
      channel.configureBlocking(false);
      SocketOptions.ofNewcomer(channel);
      InetAddress other = ((InetSocketAddress) channel.getRemoteAddress()).getAddress();
      Link link = register(channel, SelectionKey.OP_READ, clientBuffers, other);
      link.become(new Newcomer(link, clients, peers, tls, bounds, nowNanos));
      places.arrive(link);
    } catch (IOException gone) {
      channel.close();
    }
  }

  private void sweep() {
    sweepAtNanos = nowNanos + sweepNanos;
    for (SelectionKey key : selector.keys()) {
      if (key.attachment() instanceof Link link && !link.isClosed()) {
        link.role().sweep(nowNanos);
        link.updateInterest();
        if (key.isValid() && (key.interestOps() & SelectionKey.OP_WRITE) != 0) {
          writeLater(link); // Linux reports free space only when it is a third of the buffer
        }
      }
    }
    for (SelectionKey key : acceptKeys) {
      if (key.isValid()) {
        key.interestOps(SelectionKey.OP_ACCEPT);
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (pulse != null) {
      pulse.stop();
    }
    if (handshakes != null) {
      handshakes.stop();
    }
    for (SelectionKey key : selector.keys()) {
      if (key.attachment() instanceof Link link) {
        link.close();
      }
    }
    if (gossip != null) {
      gossip.close();
    }
    stopAccepting();
    selector.close();
  }
}
