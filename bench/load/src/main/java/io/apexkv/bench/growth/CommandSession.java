package io.apexkv.bench.growth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.cli.Main;
import io.apexkv.tools.trial.TrialChanges;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;

/**
 * Runs commands of {@code ./apex} in this process, so that they are warm. Words are URL-encoded. An
 * answer is the exit code and the output, without commas. {@code join} adds a server, and answers
 * the number of replicas of the first partition.
 */
record CommandSession(BenchmarkCluster cluster) implements Session.Serial {

  @Override
  public String ask(List<String> words) throws IOException {
    if (words.getFirst().equals("join")) {
      return "" + join();
    }
    String[] line = words.stream().map(one -> URLDecoder.decode(one, UTF_8)).toArray(String[]::new);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    int code = Main.run(line, out, out, false);
    return code + " " + bytes.toString(UTF_8).replace(",", "").replace('\n', ' ');
  }

  private int join() throws IOException {
    cluster.nodes().setNodeOptions(Map.of("http", "off"));
    TrialChanges changes = new TrialChanges(cluster.nodes());
    try {
      changes.join();
      return changes.awaitRest().partitions().getFirst().target().size();
    } catch (InterruptedException interrupted) {
      throw new IOException(interrupted);
    }
  }

  @Override
  public List<Long> pids() {
    return List.of(ProcessHandle.current().pid());
  }

  @Override
  public void close() {}
}
