package io.apexkv.embedded;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.MapClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.Member;
import io.apexkv.server.disk.ChecksummedTextFile;
import io.apexkv.server.node.MetadataFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class CopiedDirectoryTest {

  @TempDir private Path directory;

  @Test
  void nodesThatRanAloneDoNotServeSideBySideUnderOneList() {
    ApexNode stopped = ApexNode.start(directory.resolve("b"));
    try (ApexNode running = ApexNode.start(directory.resolve("a"))) {
      stopped.close();
      ApexNodeBuilder second = ApexNode.builder(directory.resolve("b")).address(stopped.address());
      ApexNodeTest.assertRefused(
          "belongs to member 1", second.members(running.address() + "," + stopped.address()));
      ApexNodeTest.assertRefused("can't be merged", second);
      ApexNodeTest.assertRefused(
          "runs another cluster", second.members(stopped.address() + "," + running.address()));
      ApexNodeTest.assertRefused("can't be merged", second);
    }
  }

  @Test
  @Tag("long")
  void aCopyFromBeforeTheGrowthDoesNotServeBesideTheCluster() throws Exception {
    List<String> free = freeAddresses(4);
    start("data", free.subList(0, 1)).forEach(ApexNode::close);
    copy(directory.resolve("data0"), directory.resolve("copy"));
    List<ApexNode> nodes = start("data", free.subList(0, 3));
    try {
      nodes.getFirst().close();
      String peers = "," + free.get(1) + "," + free.get(2);
      for (String at : List.of(free.get(3), free.getFirst())) {
        ApexNodeTest.assertRefused(
            "is an older copy",
            ApexNode.builder(directory.resolve("copy")).address(at).members(at + peers));
      }
      ApexNode.builder(directory.resolve("data0"))
          .address(free.getFirst())
          .members(free.getFirst() + peers)
          .start()
          .close();
    } finally {
      nodes.forEach(ApexNode::close);
    }
  }

  @Test
  @Tag("long")
  void aPartialCopyLeadsNoClientToTheMissingMember() throws Exception {
    List<String> free = freeAddresses(5);
    List<String> old = free.subList(0, 3);
    List<String> moved = free.subList(3, 5);
    List<ApexNode> first = start("data", old);
    first.getFirst().client().put("k", "original");
    first.forEach(ApexNode::close);
    // The missing member is the first, which no founder dials.
    for (int i = 0; i < 2; i++) {
      copy(directory.resolve("data" + (i + 1)), directory.resolve("copy" + i));
    }
    List<ApexNode> copies = start("copy", moved);
    for (ApexNode copy : copies) {
      while (!copy.client().describe(copy.address()).members().stream()
          .map(Member::address)
          .toList()
          .containsAll(moved)) {
        Thread.sleep(10);
      }
    }
    List<ApexNode> originals = start("data", old);
    try (ApexClient remote = ApexClient.connect(moved.getFirst())) {
      remote.put("k", "copy");
      assertEquals(
          3,
          Stream.generate(copies.getFirst()::memberCount)
              .flatMap(Optional::stream)
              .findFirst()
              .orElseThrow());
      ClusterDiscovery found =
          new ClusterDiscovery(Duration.ofSeconds(30)).askSeeds(moved.subList(0, 1)).askMembers();
      copies.forEach(ApexNode::close);
      assertAll(
          () -> assertThrows(ApexException.class, () -> remote.put("k", "stray")),
          () -> assertEquals(Optional.of("original"), originals.getFirst().client().get("k")),
          () ->
              assertEquals(
                  List.of(2, 3),
                  found.descriptions().stream().map(ClusterDescription::node).sorted().toList()),
          () -> assertEquals(old.getFirst(), found.nodes().get(1).address()));
    } finally {
      copies.forEach(ApexNode::close);
      originals.forEach(ApexNode::close);
    }
  }

  @Test
  @Tag("long")
  void aMovedNodeReachesAnUnlistedPeerThatHasStayed() throws Exception {
    List<String> free = freeAddresses(4);
    List<ApexNode> nodes = start("data", free.subList(0, 3));
    nodes.getLast().close();
    // The unlisted member is the first, which dials the others.
    try (ApexNode moved =
        ApexNode.builder(directory.resolve("data2"))
            .address(free.get(3))
            .members(free.get(1) + "," + free.get(3))
            .start()) {
      ClusterDescription peer = null;
      while (peer == null) {
        Thread.sleep(10);
        peer = moved.client().describeAsync(free.getFirst()).exceptionally(_ -> null).get();
      }
      assertEquals(1, peer.node());
    } finally {
      nodes.forEach(ApexNode::close);
    }
  }

  private List<ApexNode> start(String name, List<String> members) {
    return AdminClient.fanOut(
        members,
        at ->
            ApexNode.builder(directory.resolve(name + members.indexOf(at)))
                .address(at)
                .members(String.join(",", members))
                .start());
  }

  private static List<String> freeAddresses(int count) throws IOException {
    List<String> addresses = new ArrayList<>();
    while (addresses.size() < count) {
      try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        String address = "127.0.0.1:" + free.getLocalPort();
        if (!addresses.contains(address)) {
          addresses.add(address);
        }
      }
    }
    return addresses;
  }

  private static void copy(Path source, Path target) throws IOException {
    Files.createDirectory(target);
    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(source.relativize(file)));
      }
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs a second loopback address")
  void aCopyThatKeepsItsAddressNeverReachesTheOriginal() throws Exception {
    ApexNode stopped = ApexNode.start(directory.resolve("data"));
    stopped.client().put("k", "original");
    stopped.close();
    copy(directory.resolve("data"), directory.resolve("copy"));
    String address = stopped.address();
    try (ApexNode copy =
            ApexNode.builder(directory.resolve("copy"))
                .address(address)
                .members(address)
                .bind("127.0.0.2")
                .start();
        ApexNode original =
            ApexNode.builder(directory.resolve("data")).address(address).members(address).start();
        ApexClient remote = ApexClient.connect(address.replace("127.0.0.1", "127.0.0.2"))) {
      for (ApexClient client : List.of(copy.client(), remote)) {
        client.describe(address); // connects, as the client's search for the leader does
        client.put("k", "copy");
        assertEquals(Optional.of("original"), original.client().get("k"));
      }
    }
  }

  @Test
  @Tag("long")
  @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs a second loopback address")
  void threeCopiesThatKeepTheirAddressesStopWhenTheOriginalsReturn() throws Exception {
    List<String> addresses = freeAddresses(3);
    BiFunction<String, String, ApexNodeBuilder> member =
        (name, at) ->
            ApexNode.builder(directory.resolve(name + at))
                .address(at)
                .members(String.join(",", addresses));
    List<ApexNode> first = AdminClient.fanOut(addresses, at -> member.apply("data", at).start());
    first.getFirst().client().put("k", "v");
    first.forEach(ApexNode::close);
    try (var threads = Executors.newCachedThreadPool()) {
      List<Future<ApexNode>> copies = new ArrayList<>();
      for (String at : addresses) {
        copy(directory.resolve("data" + at), directory.resolve("copy" + at));
        copies.add(threads.submit(member.apply("copy", at).bind("127.0.0.2")::start));
        new MapClient(List.of(at.replace("127.0.0.1", "127.0.0.2")), Duration.ofMinutes(1))
            .describe();
      }
      List<Future<ApexNode>> originals = new ArrayList<>();
      for (String at : addresses) {
        originals.add(threads.submit(member.apply("data", at)::start));
        String error = assertThrows(ExecutionException.class, copies.removeFirst()::get).toString();
        assertTrue(error.contains("is running at " + at), error);
      }
      for (Future<ApexNode> original : originals) {
        assertEquals(Optional.of("v"), original.get().client().get("k"));
      }
      originals.forEach(original -> original.resultNow().close());
    }
  }

  @Test
  void aCopyStartsOnlyAfterItsOriginalHasStopped() throws Exception {
    Path data = directory.resolve("data");
    Path copy = directory.resolve("copy");
    try (ApexNode node = ApexNode.start(data)) {
      node.client().put("k", "v");
      while (ChecksummedTextFile.read(data.resolve(MetadataFiles.ADDRESS)).isEmpty()) {
        Thread.sleep(10);
      }
    }
    copy(data, copy);
    try (ApexNode original = ApexNode.start(data)) {
      ApexNodeTest.assertRefused("is running at " + original.address(), ApexNode.builder(copy));
    }
    try (ApexNode moved = ApexNode.start(copy)) {
      assertEquals(Optional.of("v"), moved.client().get("k"));
    }
  }
}
