package io.apexkv.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.server.loop.RawSocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node on a small disk of its own, a tmpfs; skipped where the user may not mount one. */
@Tag("full")
@Tag("long")
class FullDiskNodeTest {

  @TempDir Path disk;
  private boolean mounted;

  private static boolean runs(String... command) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      return process.waitFor() == 0;
    } catch (IOException notFound) {
      return false;
    }
  }

  private boolean mount(String options) throws InterruptedException {
    return runs("mount", "-t", "tmpfs", "-o", options, "tmpfs", disk.toString());
  }

  @AfterEach
  void unmount() throws InterruptedException {
    if (mounted) {
      runs("umount", "--lazy", disk.toString());
    }
  }

  @Test
  void aNodeOnAFullDiskServesReadsAlsoAfterARestartAndWritesOnceThereIsRoom() throws Exception {
    mounted = mount("size=20m"); // two segments of 8 MiB
    assumeTrue(mounted, "this user may not mount a tmpfs");
    Path directory = disk.resolve("node1");
    NodeSettings settings = RunningNode.formatted(directory, 1, RunningNode.members(1), 1);
    try (RunningNode node = RunningNode.start(settings);
        KeyValueClient client = KeyValueClient.await(settings.port())) {
      client.put("k", "v");
      int written = writeUntilRefused(client);
      assertTrue(written > 0 && written < 4, "values leave room for their snapshots: " + written);
      assertEquals("v", client.get("k"));
      assertTrue(node.node.diskCounters().durableWrites() > 0);
    }
    while (Files.getFileStore(disk).getUsableSpace() > 0) {
      Path other = Files.createTempFile(disk, "other", "");
      long left = Files.getFileStore(disk).getUsableSpace();
      Files.write(other, new byte[(int) Math.min(left, 1 << 20)]);
    }
    try (RunningNode node = RunningNode.start(settings);
        KeyValueClient client = KeyValueClient.await(settings.port())) {
      assertEquals("v", client.get("k"), "not a byte is free");
      assertRefused(client.put("k", 1 << 20));
      assertTrue(runs("mount", "-o", "remount,size=64m", disk.toString()));
      awaitWritable(client);
      assertEquals("v", client.get("k"));
      assertTrue(node.node.diskCounters().durableWrites() > 0);
    }
  }

  /** Snapshots cover what the log holds, so its two files are written over in turn. */
  @Test
  void aSmallDiskTakesAnyNumberOfWritesToOneKey() throws Exception {
    mounted = mount("size=20m");
    assumeTrue(mounted, "this user may not mount a tmpfs");
    Path directory = disk.resolve("node1");
    NodeSettings settings = RunningNode.formatted(directory, 1, RunningNode.members(1), 1);
    try (RunningNode node = RunningNode.start(settings);
        KeyValueClient client = KeyValueClient.await(settings.port())) {
      for (int i = 0; i < 60; i++) {
        awaitWritable(client);
      }
      assertTrue(node.node.diskCounters().durableWrites() > 60);
    }
  }

  private static int writeUntilRefused(KeyValueClient client) throws Exception {
    for (int written = 0; written < 100; written++) {
      RawSocketClient.Answer answer = client.put("large" + written, 1 << 20);
      if (answer.code() != ClientAnswer.OK) {
        assertRefused(answer);
        return written;
      }
    }
    throw new AssertionError("a disk of 20 MiB took 100 MiB");
  }

  private static void assertRefused(RawSocketClient.Answer answer) {
    assertEquals(
        "LOG_FULL: the disk of node 1 is full; reads and deletions go on, and writes do as soon as"
            + " there is room",
        answer.text());
  }

  private static void awaitWritable(KeyValueClient client) throws Exception {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    RawSocketClient.Answer answer = client.put("large", 1 << 20);
    while (answer.code() != ClientAnswer.OK && System.nanoTime() < until) {
      TimeUnit.MILLISECONDS.sleep(50);
      answer = client.put("large", 1 << 20);
    }
    assertEquals(ClientAnswer.OK, answer.code(), answer::text);
  }
}
