package io.apexkv.cli.node;

import io.apexkv.admin.bootstrap.Bootstrap;
import io.apexkv.cli.ApexRun;
import io.apexkv.client.core.Address;
import io.apexkv.server.node.JoinFiles;
import io.apexkv.server.node.SuperblockPaths;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Processes of {@code apex node}. */
final class NodeDeployment extends Deployment {

  /** Whether nodes that have a directory start with {@code --cluster}. */
  private boolean isPinned;

  NodeDeployment(Path root) {
    super(root, new Vocabulary("--port", "--peers has", "apex server replace"));
  }

  @Override
  void start(Instance instance) throws Exception {
    boolean hasJoined = JoinFiles.isComplete(instance.directory);
    boolean isEmpty = Bootstrap.isNeeded(instance.directory);
    long id = isEmpty ? members.indexOf(instance) + 1 : idOf(instance);
    boolean hasFoundersOptions = founders.contains(instance) || !hasJoined;
    Map<Long, String> peers = new TreeMap<>();
    if (hasFoundersOptions) {
      founders.forEach(one -> peers.put(peers.size() + 1L, one.address));
    }
    for (Instance other : members) {
      if (!peers.containsValue(other.address)
          && (hasJoined ? idOf(other) < id : isEmpty && JoinFiles.isComplete(other.directory))) {
        peers.put(idOf(other), other.address);
      }
    }
    id = founders.contains(instance) ? founders.indexOf(instance) + 1 : id;
    peers.put(id, instance.address);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "node",
                "--bootstrap",
                "--election-timeout=" + ELECTION_TIMEOUT_MILLIS,
                "--id=" + id,
                "--data-dir=" + instance.directory,
                "--port=" + Address.parse(instance.address).port(),
                "--http=" + Address.parse(instance.http).port()));
    peers.forEach((peer, address) -> arguments.add("--peers=" + address + ":" + peer));
    SuperblockPaths.peek(instance.directory)
        .filter(_ -> isPinned)
        .ifPresent(stored -> arguments.add("--cluster=" + stored.cluster()));
    if (Collections.frequency(members, instance) > 1) {
      arguments.add(arguments.getLast());
    }
    spawn(instance, arguments);
  }

  @Override
  void startEmptied(Instance instance) throws Exception {
    spawn(
        instance,
        List.of(
            "node",
            "--id=1",
            "--data-dir=" + instance.directory,
            "--port=" + Address.parse(instance.address).port()));
  }

  @Override
  boolean isReady(Instance instance) throws InterruptedException {
    return HttpText.of("http://" + instance.http + "/health/ready", "").startsWith("200 ");
  }

  @Override
  void admit(Instance instance) throws Exception {
    // A founder's successor keeps its options, and joins by itself. A release can't move it then.
    founders.replaceAll(one -> !isOld && one.address.equals(instance.address) ? instance : one);
    if (founders.contains(instance)) {
      return;
    }
    isPinned = true;
    List<String> format =
        List.of(
            "format",
            "--join=" + members.getFirst().address,
            "--address=" + instance.address,
            "" + instance.directory);
    ApexRun join = ApexRun.of(format);
    if (join.exitCode() != 0) {
      join.ended(64).complained("--cluster");
      stop(members);
      startAll(members);
      ApexRun.of(format).ended(0);
    }
  }

  @Override
  void remove(Instance instance) {
    apex("server", "leave", "" + idOf(instance)).ended(0);
  }
}
