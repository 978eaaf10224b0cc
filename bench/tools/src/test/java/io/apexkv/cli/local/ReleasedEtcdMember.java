package io.apexkv.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.node.SpawnedNode;
import io.apexkv.cli.process.NodeStarter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code apex as-etcd} on the directory {@code member} of an unpacked archive. */
final class ReleasedEtcdMember implements AutoCloseable {

  private final String clientUrl;
  private final SpawnedNode member;

  ReleasedEtcdMember(Path archive) throws IOException {
    Process lookup = new ProcessBuilder("sh", "-c", "command -v etcdctl").start();
    assumeTrue(lookup.onExit().join().exitValue() == 0, "it needs etcdctl");
    List<Integer> ports = Ports.someFree(2).ports();
    String peerUrl = "http://127.0.0.1:" + ports.getFirst();
    clientUrl = "http://127.0.0.1:" + ports.getLast();
    member =
        SpawnedNode.startWithVariables(
            List.of("APEX_NODE_SEGMENT_BYTES=2187264"),
            archive,
            NodeStarter.classOptions(),
            List.of(
                "as-etcd",
                "--data-dir=" + archive.resolve("member"),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl));
  }

  /**
   * Runs a command line of etcdctl, which waits for the member. The result has the member's log.
   */
  ApexRun etcdctl(List<String> words) {
    List<String> command = new ArrayList<>(words);
    command.addAll(
        List.of("--endpoints=" + clientUrl, "--dial-timeout=2m", "--command-timeout=2m"));
    try {
      Process etcdctl = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(etcdctl.getInputStream().readAllBytes(), UTF_8);
      return new ApexRun(
          etcdctl.onExit().join().exitValue(), output, member.output() + member.errors());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() throws InterruptedException {
    member.close();
  }
}
