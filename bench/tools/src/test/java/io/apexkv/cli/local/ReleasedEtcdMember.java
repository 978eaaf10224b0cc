package io.apexkv.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.Main;
import io.apexkv.cli.process.NodeStarter;
import io.apexkv.console.shell.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code apex as-etcd} on the directory {@code member} of an unpacked archive. */
final class ReleasedEtcdMember implements AutoCloseable {

  private final Path log;
  private final String clientUrl;
  private final Process process;

  ReleasedEtcdMember(Path archive) throws IOException {
    Process lookup = new ProcessBuilder("sh", "-c", "command -v etcdctl").start();
    assumeTrue(lookup.onExit().join().exitValue() == 0, "it needs etcdctl");
    List<Integer> ports = Ports.someFree(2).ports();
    String peerUrl = "http://127.0.0.1:" + ports.getFirst();
    clientUrl = "http://127.0.0.1:" + ports.getLast();
    log = archive.resolve("member.log");
    List<String> command = new ArrayList<>(List.of(Subprocess.JAVA));
    command.addAll(List.of(System.getProperty(NodeStarter.NODE_OPTIONS).split(" ")));
    command.addAll(NodeStarter.classOptions());
    command.addAll(
        List.of(
            Main.class.getName(),
            "as-etcd",
            "--data-dir=" + archive.resolve("member"),
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=default=" + peerUrl));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("APEX_NODE_SEGMENT_BYTES", "2187264");
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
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
      return new ApexRun(etcdctl.onExit().join().exitValue(), output, Files.readString(log));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
