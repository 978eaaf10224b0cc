package io.apexkv.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.apexkv.etcd.link.ClusterLink;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;

/**
 * The calls with which an endpoint is trained for the JVM's ahead-of-time cache: each common one,
 * alone and in batches, through gRPC and JSON.
 */
public final class EtcdTrainingLoad {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int KEYS = 5_000;
  private static final int BATCH = 48;
  private static final int[] VALUE_BYTES = {16, 256, 256, 1000, 4096};

  private int calls;

  private EtcdTrainingLoad() {}

  /**
   * @param port of an endpoint on loopback that is starting; the caller limits the wait
   * @throws IOException if a call fails
   */
  public static void run(int port, int rounds) throws IOException, InterruptedException {
    EtcdTrainingLoad load = new EtcdTrainingLoad();
    load.awaitEndpoint(port);
    try (Socket json = connect(port);
        Socket binary = connect(port)) {
      InputStream responses = new BufferedInputStream(json.getInputStream());
      TrainingConnection grpc = new TrainingConnection(binary);
      grpc.call("Maintenance/Status", StatusRequest.getDefaultInstance());
      grpc.call("Cluster/MemberList", MemberListRequest.getDefaultInstance());
      grpc.call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(60).build());
      grpc.open("Watch/Watch", watchOf("/training/1"));
      for (int round = 0; round < rounds; round++) {
        load.useGrpc(grpc, VALUE_BYTES[round % VALUE_BYTES.length]);
        load.useJson(json, responses);
      }
    }
  }

  private void awaitEndpoint(int port) throws InterruptedException {
    while (true) {
      try (Socket socket = connect(port)) {
        useJson(socket, new BufferedInputStream(socket.getInputStream()));
        return;
      } catch (IOException notYet) {
        Thread.sleep(ClusterLink.POLL_INTERVAL);
      }
    }
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  private static Message watchOf(String prefix) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + "0"))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "2")))
        .build();
  }

  /** The next key, which may be new or already written. */
  private ByteString key() {
    return ByteString.copyFromUtf8(
        "/training/" + Long.remainderUnsigned(++calls * 0x9E3779B97F4A7C15L, KEYS));
  }

  private void useGrpc(TrainingConnection grpc, int valueBytes) throws IOException {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    for (int i = 0; i < BATCH; i++) {
      grpc.call("KV/Put", PutRequest.newBuilder().setKey(key()).setValue(value).build());
    }
    grpc.awaitAll();
    for (int i = 0; i < BATCH; i++) {
      grpc.call("KV/Range", RangeRequest.newBuilder().setKey(key()).build());
    }
    grpc.awaitAll();
    for (int i = 0; i < BATCH / 3; i++) {
      grpc.call("KV/Txn", createOrGet(key(), value));
    }
    ByteString end = ByteString.copyFromUtf8("/training0");
    grpc.call(
        "KV/Range", RangeRequest.newBuilder().setKey(key()).setRangeEnd(end).setLimit(5).build());
    grpc.call("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(key()).build());
    grpc.awaitAll();
  }

  /** As Kubernetes writes. */
  private static Message createOrGet(ByteString key, ByteString value) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setModRevision(0))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build();
  }

  private void useJson(Socket socket, InputStream responses) throws IOException {
    Base64.Encoder base64 = Base64.getEncoder();
    String key = "{\"key\":\"" + base64.encodeToString(key().toByteArray()) + "\"";
    String value = ",\"value\":\"" + base64.encodeToString(new byte[1000]) + "\"";
    post(socket, responses, "/v3/kv/put", key + value + "}");
    post(socket, responses, "/v3/kv/put", key + value + "}");
    post(socket, responses, "/v3/kv/range", key + "}");
  }

  private static void post(Socket socket, InputStream responses, String path, String body)
      throws IOException {
    String request =
        "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(path, body.length(), body);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    String status = line(responses);
    if (!status.startsWith("HTTP/1.1 200")) {
      throw new IOException(path + " has failed: " + status);
    }
    String name = "content-length: ";
    int bodyBytes = 0;
    for (String header = line(responses); !header.isEmpty(); header = line(responses)) {
      if (header.regionMatches(true, 0, name, 0, name.length())) {
        bodyBytes = Integer.parseInt(header.substring(name.length()));
      }
    }
    responses.skipNBytes(bodyBytes);
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      line.append((char) next);
    }
    return line.toString().strip();
  }
}
