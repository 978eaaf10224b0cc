package io.apexkv.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.etcd.service.Retention;
import io.apexkv.server.node.RunningNode;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node and its endpoint run without the jars of the command line and the simulator. */
@Tag("full")
@Timeout(120)
class WithoutCommandLineTest {

  @Test
  void theEndpointServes(@TempDir Path directory) throws Exception {
    for (String absent : List.of("io.apexkv.cli.Main", "io.apexkv.sim.run.Run")) {
      assertThrows(ClassNotFoundException.class, () -> Class.forName(absent));
    }
    var members = RunningNode.members(1);
    var settings =
        new EtcdEndpoint.Settings(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            null,
            new EtcdServices.Settings(
                List.of(),
                Duration.ofSeconds(5),
                8 << 20,
                Retention.UNLIMITED,
                false,
                EtcdServices.DEFAULT_MAX_TXN_OPS,
                AuthSettings.STRICT),
            null);
    try (RunningNode _ =
            RunningNode.start(RunningNode.formatted(directory.resolve("data"), 1, members, 1));
        ClusterLink link = ClusterLink.await(List.of(members.getFirst().address()), "etcd");
        EtcdEndpoint endpoint = new EtcdEndpoint(link, settings)) {
      var address =
          new InetSocketAddress(
              InetAddress.getLoopbackAddress(), URI.create(endpoint.url()).getPort());
      var channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
      try {
        var kv = KVGrpc.newBlockingStub(channel);
        ByteString key = ByteString.copyFromUtf8("a");
        var written = kv.put(PutRequest.newBuilder().setKey(key).build());
        var read = kv.range(RangeRequest.newBuilder().setKey(key).build());
        assertEquals(written.getHeader().getRevision(), read.getKvs(0).getModRevision());
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
