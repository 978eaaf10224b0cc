package io.apexkv.server.node;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.loop.Ending;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A whole node on a thread of this process. */
public final class RunningNode implements AutoCloseable {

  public static final ClusterId CLUSTER = ClusterId.parse("5eed");

  /** Small segments, so that tests make little. */
  public static final Limits LIMITS =
      Limits.DEFAULT
          .but()
          .walSegmentBytes(8 << 20)
          .logBudgetBytes(64L << 20)
          .tailBytes(8L << 20)
          .build();

  public final Node node;
  private final CompletableFuture<Ending> ending = new CompletableFuture<>();

  RunningNode(NodeSettings settings, UnaryOperator<AsyncDisk> between) throws StartRefused {
    node = Node.open(settings, between, 0);
    Thread thread = new Thread(() -> ending.complete(node.run()), "node-" + settings.node());
    thread.setDaemon(true);
    thread.start();
  }

  /** Starts a node whose directory is formatted. */
  public static RunningNode start(NodeSettings settings) throws StartRefused {
    return new RunningNode(settings, UnaryOperator.identity());
  }

  Ending stop() throws Exception {
    node.stop();
    return awaitEnding();
  }

  Ending awaitEnding() throws Exception {
    return ending.get(30, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws Exception {
    stop();
  }

  public static NodeSettings settings(int node, List<Member> members, Path directory) {
    String address = members.get(node - 1).address();
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    Timing relaxed = new Timing(400_000_000, 80_000_000); // tests share two cores
    return NodeSettings.of(node, "127.0.0.1", port, members, directory)
        .withLimits(LIMITS, relaxed, 256L << 20);
  }

  /** The same, after it has made the directory. */
  public static NodeSettings formatted(Path directory, int node, List<Member> members, int groups)
      throws StartRefused {
    DataDirectory.format(directory, CLUSTER, node, groups);
    return settings(node, members, directory);
  }

  /** Servers 1 to count, on ports of 127.0.0.1 that no other test takes. */
  public static List<Member> members(int count) throws IOException {
    List<Member> members = new ArrayList<>();

    for (int node = 1; node <= count; node++) {
      members.add(new Member(node, "127.0.0.1:" + OwnPorts.next()));
    }
    return members;
  }
}
