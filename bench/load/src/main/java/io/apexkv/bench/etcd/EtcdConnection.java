package io.apexkv.bench.etcd;

import com.google.protobuf.ByteString;
import io.apexkv.bench.load.Target;
import io.apexkv.etcd.copy.QuietChannels;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** A gRPC connection to etcd, or to ApexKV's etcd endpoint. */
public final class EtcdConnection implements AutoCloseable {

  static final long TIMEOUT_SECONDS = 120;

  public final ManagedChannel channel;

  public EtcdConnection(Target store) throws IOException {
    this(store.address(0).getPort());
  }

  public EtcdConnection(int port) {
    channel =
        QuietChannels.to("127.0.0.1", port, InsecureChannelCredentials.create())
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /** A key below a prefix. Keys are in the order of their numbers. */
  public static ByteString key(String prefix, int number) {
    return ByteString.copyFromUtf8(prefix + (1_000_000_000 + number));
  }

  /** The exclusive range end for all keys that {@link #key} builds from a prefix. */
  static ByteString rangeEnd(String prefix) {
    return ByteString.copyFromUtf8(prefix + "~");
  }

  /** An incompressible value, determined by the seed. */
  static ByteString value(long seed, int bytes) {
    byte[] value = new byte[bytes];
    new SplittableRandom(seed).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) throws IOException {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    try {
      return ClientCalls.blockingUnaryCall(channel, method, options, request);
    } catch (StatusRuntimeException failed) {
      throw new IOException(method.getBareMethodName() + " got " + failed.getMessage(), failed);
    }
  }

  /** Returns the revision. */
  public long put(ByteString key, ByteString value) throws IOException {
    return call(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key).setValue(value).build())
        .getHeader()
        .getRevision();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
