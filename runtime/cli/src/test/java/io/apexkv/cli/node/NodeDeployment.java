package io.apexkv.cli.node;

import io.apexkv.cli.ApexRun;
import io.apexkv.client.core.Address;
import io.apexkv.server.node.JoinFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Processes of {@code apex node}. */
final class NodeDeployment extends Deployment {

  NodeDeployment(Path root) {
    super(root);
  }

  @Override
  void start(Instance instance) throws Exception {
    boolean hasJoined = JoinFiles.isComplete(instance.directory);
    long id = Files.exists(instance.directory) ? idOf(instance) : founders.indexOf(instance) + 1;
    Map<Long, String> peers = new TreeMap<>();
    if (hasJoined) {
      members.stream()
          .filter(one -> idOf(one) < id)
          .forEach(one -> peers.put(idOf(one), one.address));
    } else {
      founders.forEach(one -> peers.put(peers.size() + 1L, one.address));
    }
    peers.put(id, instance.address);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "node",
                "--bootstrap",
                "--memory=256m",
                "--segment-bytes=8m",
                "--election-timeout=1000",
                "--id=" + id,
                "--data-dir=" + instance.directory,
                "--port=" + Address.parse(instance.address).port(),
                "--http=" + Address.parse(instance.http).port()));
    peers.forEach((peer, address) -> arguments.add("--peers=" + address + ":" + peer));
    spawn(instance, arguments, "/health/ready");
  }

  @Override
  void admit(Instance instance) {
    ApexRun.apex(
            "format",
            "--join=" + members.getFirst().address,
            "--address=" + instance.address,
            "" + instance.directory)
        .ended(0);
  }

  @Override
  void remove(Instance instance) {
    apex("server", "leave", "" + idOf(instance)).ended(0);
  }
}
