package io.apexkv.etcd.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.apexkv.cli.local.Ports;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One real etcd on loopback. */
final class LoneEtcd implements AutoCloseable {

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  final int port;
  final KVGrpc.KVBlockingStub keys;
  final LeaseGrpc.LeaseBlockingStub leases;

  private final Process process;
  private final ManagedChannel channel;

  /** Starts one with a new data directory, from a snapshot if there is one. */
  LoneEtcd(Path data, @Nullable Path snapshot) throws Exception {
    List<Integer> ports = Ports.someFree(2).ports();
    port = ports.getFirst();
    String client = "http://127.0.0.1:" + port;
    String peer = "http://127.0.0.1:" + ports.getLast();
    if (snapshot != null) {
      String tool = isOnPath("etcdutl") ? "etcdutl" : "etcdctl";
      int code = start(data, peer, tool, "snapshot", "restore", snapshot.toString()).waitFor();
      assertEquals(0, code, Files.readString(Path.of(data + ".log")));
    }
    process =
        start(
            data,
            peer,
            "etcd",
            "--listen-peer-urls=" + peer,
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--max-request-bytes=3000000");
    channel =
        QuietChannels.to("127.0.0.1", port, InsecureChannelCredentials.create())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    keys = KVGrpc.newBlockingStub(channel).withWaitForReady();
    leases = LeaseGrpc.newBlockingStub(channel).withWaitForReady();
  }

  static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  private static Process start(Path data, String peer, String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(
        List.of(
            "--data-dir=" + data,
            "--initial-cluster=default=" + peer,
            "--initial-advertise-peer-urls=" + peer));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(new File(data + ".log"))
        .start();
  }

  static PutRequest putOf(String key, int bytes, long lease) {
    byte[] value = new byte[bytes];
    new Random(key.hashCode()).nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(value))
        .setLease(lease)
        .build();
  }

  long put(String key, int bytes, long lease) {
    return keys.put(putOf(key, bytes, lease)).getHeader().getRevision();
  }

  void delete(String key) {
    keys.deleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  void grant(long id, long seconds) {
    leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
  }

  void revoke(long id) {
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  long leaseSeconds(long id) {
    return leases
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build())
        .getGrantedTTL();
  }

  void compact(long revision) {
    keys.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /** The first events of a watch of all keys, or its cancellation. */
  WatchResponse watch(long revision) {
    CompletableFuture<WatchResponse> first = new CompletableFuture<>();
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(ZERO).setRangeEnd(ZERO).setStartRevision(revision);
    WatchGrpc.newStub(channel)
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse response) {
                if (!response.getCreated()) {
                  first.complete(response);
                }
              }

              @Override
              public void onError(Throwable failed) {
                first.completeExceptionally(failed);
              }

              @Override
              public void onCompleted() {}
            })
        .onNext(request.build());
    return first.join();
  }

  RangeResponse all() {
    return keys.range(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    process.destroyForcibly().onExit().join();
  }
}
