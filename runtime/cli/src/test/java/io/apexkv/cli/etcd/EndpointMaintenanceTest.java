package io.apexkv.cli.etcd;

import static io.apexkv.cli.etcd.RawEtcd.eventually;
import static io.apexkv.cli.etcd.RawEtcd.range;
import static io.apexkv.cli.etcd.RawEtcd.statusOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.etcd.EtcdEndpoint;
import io.apexkv.etcd.link.ClusterLink;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What operators do with etcd: snapshots, the member list, and automatic compaction. */
@Tag("full")
@Timeout(120)
class EndpointMaintenanceTest {

  @TempDir static Path directory;
  private static NodeWithEndpoint own;
  private static RawEtcd client;

  @BeforeAll
  static void start() throws Exception {
    own = NodeWithEndpoint.plain(directory, "--auto-compaction-retention=500ms");
    client = new RawEtcd(own.endpoint.url());
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    own.close();
  }

  @Test
  void aSnapshotIsImportedUnlessItIsCorrupt() throws Exception {
    for (int i = 0; i < 20; i++) {
      client.put("s/" + i, "x".repeat(10_000 * i));
    }
    client.grant();
    long revision = client.delete("s/3", false).getHeader().getRevision();
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    MaintenanceGrpc.newBlockingStub(client.channel)
        .snapshot(SnapshotRequest.getDefaultInstance())
        .forEachRemaining(chunk -> saved.writeBytes(chunk.getBlob().toByteArray()));
    byte[] corrupt = saved.toByteArray();
    corrupt[corrupt.length / 2]++;
    load(corrupt).ended(64).said("checksum");
    load(saved.toByteArray()).ended(0).said("1 lease at revision " + revision);
    try (ClusterLink link = ClusterLink.await(List.of(own.address), "copy");
        EtcdEndpoint endpoint =
            new EtcdEndpoint(
                link, CommandLine.populateCommand(new EtcdCommand(), "--port=0").settings());
        RawEtcd copy = new RawEtcd(endpoint.url())) {
      var all = range("s/").build();
      assertTrue(client.kv.range(all).getKvsList().equals(copy.kv.range(all).getKvsList()));
      assertEquals(1, members(copy).size(), "endpoints of other keyspaces are not listed");
    }
  }

  private static ApexRun load(byte[] snapshot) throws IOException {
    Path file = Files.write(directory.resolve("saved.db"), snapshot);
    return ApexRun.apex("import", file.toString(), "--keyspace=copy", "--servers", own.address);
  }

  @Test
  void endpointsListEachOtherUntilOneIsRemoved() throws Exception {
    long id;
    try (EtcdEndpoint second = own.anotherEndpoint();
        RawEtcd other = new RawEtcd(second.url())) {
      eventually(() -> members(client).size() == 2 && members(other).size() == 2);
      assertEquals(members(client), members(other).reversed());
      assertEquals(second.url(), members(client).getLast().getClientURLs(0));
      assertEquals(status(client).getLeader(), status(other).getLeader());
      id = status(other).getHeader().getMemberId();
    }
    Runnable remove =
        () ->
            client.call(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build());
    assertEquals("OK", statusOf(remove));
    assertEquals(1, members(client).size());
    assertEquals("NOT_FOUND: etcdserver: member not found", statusOf(remove));
  }

  private static List<Member> members(RawEtcd of) {
    return of.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .getMembersList();
  }

  private static StatusResponse status(RawEtcd of) {
    return of.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  @Test
  void oldRevisionsAreCompacted() throws Exception {
    var old = range("c").setRevision(client.put("c", "1")).build();
    client.put("c", "2");
    eventually(() -> statusOf(() -> client.kv.range(old)).endsWith("has been compacted"));
    assertEquals(1, client.count("c"));
  }
}
