package io.apexkv.cli.etcd;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.TimeUnit;

/** A stream of watches that reads only when a test asks. */
final class RawWatches implements AutoCloseable {

  private final BlockingClientCall<WatchRequest, WatchResponse> call;

  RawWatches(Channel channel) {
    call =
        ClientCalls.blockingBidiStreamingCall(
            channel, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
  }

  void create(WatchCreateRequest.Builder request) throws Exception {
    call.write(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  void cancel(long id) throws Exception {
    call.write(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  void requestProgress() throws Exception {
    call.write(
        WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.newBuilder()).build());
  }

  WatchResponse next() throws Exception {
    return call.read(60, TimeUnit.SECONDS);
  }

  /** The error with which it ends next. */
  String error() {
    return String.valueOf(assertThrows(StatusException.class, this::next).getMessage());
  }

  @Override
  public void close() {
    call.cancel("the test is done", null);
  }
}
