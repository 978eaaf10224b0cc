package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.net.ClusterKeys;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes, and others that have their cluster's id. */
@Tag("full")
@Tag("long")
class StrangerNodeTest {

  private static final ClusterKeys KEYS = ClusterKeys.parse(ClusterKeys.generate());

  @TempDir Path temporary;

  private NodeSettings settings(String name, int node, List<Member> members) throws StartRefused {
    return RunningNode.formatted(temporary.resolve(name), node, members, 1).withKeys(KEYS);
  }

  private Path file(String name) {
    return temporary.resolve(name).resolve(FileNames.of(Superblock.FILE));
  }

  private Superblock await(String name, Predicate<Superblock> condition) throws Exception {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (true) {
      Superblock found = SuperblockPaths.read(temporary.resolve(name)).newest();
      if (found != null && condition.test(found)) {
        return found;
      }
      assertTrue(System.nanoTime() < until, () -> String.valueOf(found));
      Thread.sleep(10);
    }
  }

  @Test
  void strangersAreRefusedAndAnOlderCopyIsStopped() throws Exception {
    List<Member> members = RunningNode.members(3);
    NodeSettings first = settings("first", 1, members);
    NodeSettings second = settings("second", 2, members);
    ClusterKeys otherKeys = ClusterKeys.parse(ClusterKeys.generate());
    try (RunningNode _ = RunningNode.start(first);
        RunningNode _ = RunningNode.start(settings("stray", 3, members).withKeys(otherKeys))) {
      try (RunningNode _ = RunningNode.start(second);
          KeyValueClient client = KeyValueClient.await(first.port())) {
        await("second", found -> found.lineage() != 0);
        client.put("k", "v");
      }
      assertEquals(0, await("first", _ -> true).voters().get(2).heardBootId());

      byte[] older = Files.readAllBytes(file("second"));
      Files.createDirectory(temporary.resolve("copy"));
      try (var files = Files.list(temporary.resolve("second"))) {
        for (Path each : files.toList()) {
          Files.copy(each, temporary.resolve("copy").resolve(each.getFileName()));
        }
      }
      long heard = await("first", _ -> true).voters().get(1).heardBootId();
      try (RunningNode _ = RunningNode.start(second)) {
        await("first", found -> found.voters().get(1).heardBootId() != heard);
      }
      assertTrue(SuperblockEdits.readmit(temporary.resolve("copy")).isEmpty());
      assertEquals(ByteBuffer.wrap(older), ByteBuffer.wrap(Files.readAllBytes(file("copy"))));

      NodeSettings copy =
          RunningNode.settings(2, members, temporary.resolve("copy")).withKeys(KEYS);
      for (int attempt = 0; attempt < 2; attempt++) {
        String ending = RunningNode.start(copy).awaitEnding().toString();
        assertTrue(ending.contains("runs on an older copy"), ending);
        assertTrue(SuperblockEdits.readmit(temporary.resolve("copy")).isPresent());
      }
    }
  }
}
