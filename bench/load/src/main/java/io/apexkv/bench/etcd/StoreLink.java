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

/** One connection of grpc-java to etcd, or to ApexKV's endpoint. */
final class StoreLink implements AutoCloseable {

  static final long PATIENCE_SECONDS = 120;

  final ManagedChannel channel;

  StoreLink(Target store) throws IOException {
    channel =
        QuietChannels.to(
                "127.0.0.1", store.address(0).getPort(), InsecureChannelCredentials.create())
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /** A key below a prefix. Keys are in the order of their numbers. */
  static ByteString key(String prefix, int number) {
    return ByteString.copyFromUtf8(prefix + (1_000_000_000 + number));
  }

  /** Behind all such keys. */
  static ByteString end(String prefix) {
    return ByteString.copyFromUtf8(prefix + "~");
  }

  /** Bytes that depend on the seed, and that nothing can compress. */
  static ByteString value(long seed, int bytes) {
    byte[] value = new byte[bytes];
    new SplittableRandom(seed).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  <Q, A> A ask(MethodDescriptor<Q, A> method, Q request) throws IOException {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
    try {
      return ClientCalls.blockingUnaryCall(channel, method, options, request);
    } catch (StatusRuntimeException failed) {
      throw new IOException(method.getBareMethodName() + " got " + failed.getMessage(), failed);
    }
  }

  /** Returns the revision. */
  long put(ByteString key, ByteString value) throws IOException {
    return ask(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key).setValue(value).build())
        .getHeader()
        .getRevision();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
