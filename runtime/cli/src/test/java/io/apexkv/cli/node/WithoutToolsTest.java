package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.cli.local.Ports;
import io.apexkv.kernel.ClusterId;
import io.apexkv.server.node.DataDirectory;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The servers' commands run without the simulator's jars, and a node also without gRPC. */
@Tag("full")
@Timeout(120)
class WithoutToolsTest {

  @Test
  void aNodeAndItsEndpointStart(@TempDir Path directory) throws Exception {
    for (String absent : List.of("io.apexkv.sim.run.Run", "io.apexkv.checker.history.History")) {
      assertThrows(ClassNotFoundException.class, () -> Class.forName(absent));
    }
    String classPath = System.getProperty("java.class.path");
    String withoutGrpc =
        Stream.of(classPath.split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*/(etcd/target/|grpc-|netty-|jetcd-)[^/]*"))
            .collect(Collectors.joining(File.pathSeparator));
    String data = directory.resolve("data").toString();
    String port = Ports.someFree(1).ports().getFirst().toString();
    String address = "127.0.0.1:" + port;
    DataDirectory.format(Path.of(data), ClusterId.parse("7a"), 1, 1);
    List<String> nodeArguments =
        List.of(
            "node", "--id=1", "--port", port, "--memory=256m", "--http=off", "--data-dir", data);
    try (SpawnedNode node = SpawnedNode.start(directory, withoutGrpc, nodeArguments);
        SpawnedNode endpoint =
            SpawnedNode.start(
                directory, classPath, List.of("etcd", "--port=0", "--servers", address))) {
      while (!endpoint.output().contains("serves the keyspace")) {
        assertTrue(node.isAlive() && endpoint.isAlive(), node.errors() + endpoint.errors());
        Thread.sleep(50);
      }
      ApexRun.apex("keyspace", "list", "--servers", address).ended(0).said("etcd history");
    }
  }
}
