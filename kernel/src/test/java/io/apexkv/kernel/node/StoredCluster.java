package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockSlot;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files of three founders that a release has stored, and the keys that they must have. The
 * README beside the archives has their layout.
 *
 * @param disks of each node, in the order of their ids
 * @param expected the rows of {@code expected.tsv}
 */
record StoredCluster(List<Map<FileId, byte[]>> disks, List<List<String>> expected) {

  private static final Path ARCHIVES = Path.of("../runtime/cli/src/test/releases");
  private static final Instant SOON_AFTER = Instant.parse("2027-01-10T00:00:00Z");
  private static final HexFormat HEX = HexFormat.of();
  private static final int NODES = 3;

  private static final Limits LIMITS =
      Limits.forMemory(0).but().walSegmentBytes(2_187_264).logBudgetBytes(9 << 20).build();

  /** Reads an archive such as {@code 255c56e3/format-2}. */
  static StoredCluster unpack(String name, Path directory) throws IOException {
    String archive = ARCHIVES.resolve(name + ".tar.gz").toString();
    Process tar = new ProcessBuilder("tar", "-xzf", archive, "-C", directory.toString()).start();
    assertEquals(0, tar.onExit().join().exitValue(), archive);
    List<Map<FileId, byte[]>> disks = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      disks.add(read(directory.resolve("up/node-" + node + "/data")));
    }
    List<String> rows = Files.readAllLines(directory.resolve("expected.tsv"));
    return new StoredCluster(
        disks, rows.stream().map(row -> List.of(row.split("\t", -1))).toList());
  }

  private static Map<FileId, byte[]> read(Path directory) throws IOException {
    Map<FileId, byte[]> files = new TreeMap<>();
    try (Stream<Path> paths = Files.list(directory)) {
      for (Path path : paths.toList()) {
        String[] name = path.getFileName().toString().split("-", -1);
        for (FileId.Kind kind : FileId.Kind.values()) {
          if (kind.label().equals(name[0])) {
            files.put(new FileId(kind, Long.parseLong(name[1], 16)), Files.readAllBytes(path));
          }
        }
      }
    }
    return files;
  }

  /** The copy in a slot of the first superblock file; null if it is torn. */
  static @Nullable Superblock superblock(Map<FileId, byte[]> files, int slot) {
    ByteBuffer file = ByteBuffer.wrap(Objects.requireNonNull(files.get(Superblock.FILE)).clone());
    return SuperblockSlot.decode(file, slot * Superblock.SLOT_BYTES, slot).copy();
  }

  /** Any intact copy of a node's stored superblock. */
  Superblock superblock(int node) {
    Superblock first = superblock(disks.get(node - 1), 0);
    return first == null ? Objects.requireNonNull(superblock(disks.get(node - 1), 1)) : first;
  }

  /** Servers that have begun to boot on copies of these disks, and are not connected yet. */
  MiniCluster boot(List<Map<FileId, byte[]>> onDisks) {
    MiniCluster cluster = new MiniCluster(0, 0);
    cluster.wallAheadMillis = SOON_AFTER.toEpochMilli();
    cluster.servers = new MiniServer[NODES];
    for (int node = 1; node <= NODES; node++) {
      HeapMemory memory = new HeapMemory(4 << 20, 64);
      Config config =
          new Config(
              superblock(node).cluster(),
              node,
              Configs.members(NODES),
              superblock(node).groups(),
              Timing.DEFAULT,
              LIMITS,
              memory,
              DurabilityMode.DURABLE,
              "model");
      MiniServer server = new MiniServer(cluster, config, memory, EngineFactory.MEMORY);
      onDisks.get(node - 1).forEach((file, bytes) -> server.files.put(file, bytes.clone()));
      cluster.servers[node - 1] = server;
      server.boot();
    }
    return cluster;
  }

  /** Reads each key at a server, and compares its value and version. */
  void assertWhole(MiniCluster cluster, MiniServer server) {
    MiniClient client = MiniClient.ordered(cluster, server, 1);
    List<List<String>> known =
        expected.stream().filter(row -> !row.get(0).equals("unknown")).toList();
    assertTrue(known.size() > 50, "the archive has keys");
    for (List<String> row : known) {
      ByteBuffer key = ByteBuffer.wrap(HEX.parseHex(row.get(2)));
      if (row.get(1).equals("default")) {
        client.send(ClientCommand.GET_ITEM, new Payload().u32(key.capacity()).raw(key));
        assertItem(row, client.frame());
      } else {
        Payload get = new Payload().string(row.get(1)).u8(ClientCommand.GET);
        client.send(ClientCommand.IN_KEYSPACE, get.u32(key.capacity()).raw(key));
        assertCopy(row, client.frame());
      }
    }
    client.close();
  }

  private static void assertItem(List<String> row, ByteBuffer answer) {
    if (row.get(0).equals("absent")) {
      assertEquals("NOT_FOUND", MiniClient.text(answer), row.get(2));
      return;
    }
    assertEquals(ClientAnswer.ITEM, ClientFrame.command(answer, 0), () -> MiniClient.text(answer));
    assertEndsWithValue(row, answer);
    long version = Long.parseLong(row.get(4));
    if (version != 0) {
      assertEquals(version, answer.getLong(ClientFrame.HEADER_BYTES), row.get(2));
    }
  }

  private static void assertCopy(List<String> row, ByteBuffer answer) {
    int code = ClientFrame.command(answer, 0);
    assertEquals(ClientAnswer.STAMPED, code, () -> MiniClient.text(answer));
    if (row.get(0).equals("present")) {
      assertEndsWithValue(row, answer);
    }
  }

  private static void assertEndsWithValue(List<String> row, ByteBuffer answer) {
    String sized = HEX.toHexDigits(row.get(3).length() / 2) + row.get(3);
    byte[] bytes = new byte[answer.capacity()];
    answer.get(0, bytes);
    assertTrue(HEX.formatHex(bytes).endsWith(sized), () -> "the value of " + row.get(2));
  }
}
