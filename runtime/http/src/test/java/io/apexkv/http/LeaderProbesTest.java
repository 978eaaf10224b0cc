package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeDialer;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test plays the node, and decides when each probe is answered. */
@Timeout(60)
class LeaderProbesTest {
  private static final Placement PLACEMENT = Placement.dealt(4);

  private record Received(long group, Socket socket) {
    void answer() throws IOException {
      ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
      ClientFrame.header(frame, 0, ClientAnswer.NOT_FOUND, 0, 0, 0, 1);
      socket.getOutputStream().write(frame.array());
    }
  }

  private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();
  @AutoClose private final ServerSocket node;
  @AutoClose private final LeaderProbes probes;

  LeaderProbesTest() throws IOException {
    node = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    String address = "127.0.0.1:" + node.getLocalPort();
    probes = new LeaderProbes(new AdminClient(NodeDialer.PLAIN, address, Duration.ofMinutes(1)));
    Thread.startVirtualThread(this::accept);
  }

  private void accept() {
    try (Socket socket = node.accept()) {
      Thread.startVirtualThread(this::accept);
      byte[] frame = new byte[ClientFrame.HEADER_BYTES + Integer.BYTES + Long.BYTES];
      while (true) {
        new DataInputStream(socket.getInputStream()).readFully(frame);
        long group =
            PLACEMENT.groupOf(ByteBuffer.wrap(frame), frame.length - Long.BYTES, Long.BYTES);
        received.add(new Received(group, socket));
      }
    } catch (IOException closed) {
      // The connection or the test has ended.
    }
  }

  /** Returns when the caller waits for its probe. */
  private FutureTask<Optional<String>> probe(long group) throws InterruptedException {
    FutureTask<Optional<String>> result = new FutureTask<>(() -> probes.probe(PLACEMENT, group));
    Thread caller = Thread.ofPlatform().daemon().start(result);
    while (caller.getState() != Thread.State.WAITING && !result.isDone()) {
      Thread.sleep(1);
    }
    return result;
  }

  @Test
  void aGroupWithoutALeaderDelaysNoOtherGroup() throws Exception {
    var leaderless = probe(1);
    Received waiting = received.take();
    assertEquals(1, waiting.group());
    for (int i = 0; i < 2 * LeaderProbes.MAX_CONNECTIONS; i++) {
      var _ = probe(1);
    }

    var healthy = probe(2);
    Received other = received.take();
    assertEquals(2, other.group());
    other.answer();
    assertEquals(Optional.empty(), healthy.get());
    assertFalse(leaderless.isDone());
  }

  @Test
  void callersShareTheNextProbeButNotOneThatWasAlreadySent() throws Exception {
    var first = probe(1);
    Received early = received.take();
    var later = List.of(probe(1), probe(1));
    early.answer();
    assertEquals(Optional.empty(), first.get());

    Received shared = received.take();
    assertTrue(later.stream().noneMatch(FutureTask::isDone));
    shared.answer();
    for (var caller : later) {
      assertEquals(Optional.empty(), caller.get());
    }
    assertEquals(List.of(), List.copyOf(received));
  }

  @Test
  void aClosedConnectionIsReplaced() throws Exception {
    var result = probe(1);
    received.take().socket().close();
    received.take().answer();
    assertEquals(Optional.empty(), result.get());
  }

  @Test
  void aNodeThatIsDownConfirmsNothing() throws Exception {
    node.close();
    assertEquals(Optional.of("RECOVERING: this node does not answer"), probes.probe(PLACEMENT, 1));
  }
}
