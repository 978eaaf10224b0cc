package io.apexkv.server.loop;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.net.NetBounds;
import io.apexkv.server.net.ServerTransport;
import io.apexkv.server.protocol.Protocols;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node with a {@link PongKernel} and no disk, on a port of 127.0.0.1. */
final class ToyNode implements AutoCloseable {

  static final ClusterId CLUSTER = new ClusterId(0xAB, 0xCD);

  static final NetBounds BOUNDS = NetBounds.DEFAULT;

  static final Timing TIMING = Timing.DEFAULT;

  /** Bounds in time that tests reach soon. */
  static final NetBounds IMPATIENT =
      new TestBounds(NetBounds.DEFAULT).withPatience(400_000_000, 400_000_000, 400_000_000);

  /**
   * The same, but whoever connects may take its time to say what it is: a test on a busy machine
   * may be kept from it for longer than 400 ms.
   */
  static final NetBounds PATIENT_UNTIL_GREETED =
      new TestBounds(NetBounds.DEFAULT)
          .withPatience(400_000_000, BOUNDS.handshakeNanos(), 400_000_000);

  final PongKernel kernel = new PongKernel();
  final int port;
  private final ServerTransport transport;
  private final EventLoop loop;
  private final CompletableFuture<Ending> ending = new CompletableFuture<>();

  ToyNode(int node, List<Member> members, ServerSocketChannel listener, NetBounds bounds)
      throws IOException {
    this(node, members, listener, bounds, Clock.SYSTEM);
  }

  ToyNode(
      int node, List<Member> members, ServerSocketChannel listener, NetBounds bounds, Clock clock)
      throws IOException {
    this(node, members, new Layout(1, ids(members)), listener, bounds, clock);
  }

  private ToyNode(
      int node,
      List<Member> members,
      Layout layout,
      ServerSocketChannel listener,
      NetBounds bounds,
      Clock clock)
      throws IOException {
    port = ((InetSocketAddress) listener.getLocalAddress()).getPort();
    transport =
        new ServerTransport(
            listener,
            bounds,
            new Protocols(node, Placement.dealt(1), clock::wallMillis),
            CLUSTER,
            node,
            members,
            layout,
            clock.nowNanos());
    AsyncDisk disk = new NoDisk();
    RuntimeHost host =
        new RuntimeHost(
            transport, disk, (event, group, first, second) -> {}, new NodeMeters(System::nanoTime));
    kernel.on(host, node);
    if (clock.equals(Clock.SYSTEM)) { // the clocks of tests are for one thread
      transport.startPulse(TIMING, clock::nowNanos, "pulse-" + node);
    }
    loop = new EventLoop(kernel, host, transport, disk, clock, TIMING, TimeUnit.SECONDS.toNanos(1));
    Thread thread = new Thread(() -> ending.complete(loop.run()), "node-" + node);
    thread.setDaemon(true);
    thread.start();
  }

  /** The last of the members, which has joined. */
  static ToyNode joined(List<Member> members, ServerSocketChannel listener) throws IOException {
    Layout layout = Layout.joined(1, ids(members));
    return new ToyNode(members.getLast().node(), members, layout, listener, BOUNDS, Clock.SYSTEM);
  }

  private static int[] ids(List<Member> members) {
    return members.stream().mapToInt(Member::node).toArray();
  }

  /** Node 1, alone. */
  static ToyNode alone(NetBounds bounds) throws IOException {
    return alone(bounds, Clock.SYSTEM);
  }

  static ToyNode alone(NetBounds bounds, Clock clock) throws IOException {
    ServerSocketChannel listener = listen();
    return new ToyNode(1, List.of(member(1, listener)), listener, bounds, clock);
  }

  static ServerSocketChannel listen() throws IOException {
    return ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  static Member member(int node, ServerSocketChannel listener) throws IOException {
    return new Member(
        node, "127.0.0.1:" + ((InetSocketAddress) listener.getLocalAddress()).getPort());
  }

  /** A port where nobody listens. */
  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** What the disk does when no file can be opened. */
  void makeRoom() {
    transport.makeRoom();
  }

  void stop() {
    loop.stop();
  }

  Ending awaitEnding() throws InterruptedException, ExecutionException, TimeoutException {
    return ending.get(20, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws Exception {
    loop.stop();
    awaitEnding();
  }

  /** For kernels that use none. */
  private static final class NoDisk implements AsyncDisk {
    @Override
    public void create(long ticket, FileId file, long sizeBytes, FileContent content) {}

    @Override
    public void write(
        long ticket,
        FileId file,
        long fileOffset,
        ByteBuffer buffer,
        int offset,
        int length,
        boolean durable) {}

    @Override
    public void read(
        long ticket, FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {}

    @Override
    public void sync(long ticket, FileId file) {}

    @Override
    public void delete(long ticket, FileId file) {}

    @Override
    public void list(long ticket, ByteBuffer buffer, int offset, int length) {}

    @Override
    public void begin() {}

    @Override
    public boolean hasCompletions() {
      return false;
    }

    @Override
    public void complete(Inputs kernel, long nowNanos) {}

    @Override
    public void close() {}

    @Override
    public boolean mayStillWrite() {
      return false;
    }
  }
}
