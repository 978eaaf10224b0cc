package io.apexkv.etcd;

import com.google.protobuf.Message;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.EtcdReplies;
import io.apexkv.etcd.service.EtcdRequests;
import io.apexkv.etcd.service.EtcdServices;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** Joins one call of gRPC to the services. */
final class GrpcReplies<R> implements EtcdReplies<R> {

  /** A stream takes no more while so much waits for its reader. */
  private static final int MOST_WAITING_BYTES = 512 << 10;

  private final ServerCall<?, R> call;
  private boolean hasHeaders;

  private GrpcReplies(ServerCall<?, R> call) {
    this.call = call;
  }

  static <Q extends Message, R extends Message> ServerCall.Listener<Q> start(
      EtcdServices services, ServerCall<Q, R> call, EtcdCaller caller) {
    call.setOnReadyThreshold(MOST_WAITING_BYTES);
    EtcdRequests<Q> requests =
        services.start(call.getMethodDescriptor(), caller, new GrpcReplies<>(call));
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        requests.take(request);
      }

      @Override
      public void onHalfClose() {
        requests.noMore();
      }

      @Override
      public void onReady() {
        requests.ready();
      }

      @Override
      public void onCancel() {
        requests.close();
      }

      @Override
      public void onComplete() {
        requests.close();
      }
    };
  }

  @Override
  public void askForRequest() {
    call.request(1);
  }

  @Override
  public boolean isReady() {
    return call.isReady();
  }

  @Override
  public void send(R reply) {
    if (!hasHeaders) {
      hasHeaders = true;
      call.sendHeaders(new Metadata());
    }
    call.sendMessage(reply);
  }

  @Override
  public void end(Status status) {
    call.close(status, new Metadata());
  }
}
