package io.apexkv.etcd;

import com.google.protobuf.Message;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.etcd.service.InboundStream;
import io.apexkv.etcd.service.OutboundStream;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** Adapts one gRPC call to the transport-independent etcd services. */
final class GrpcCallAdapter<R> implements OutboundStream<R> {

  /** The buffered response bytes at which a stream stops being writable. */
  private static final int MAX_WAITING_BYTES = 512 << 10;

  private final ServerCall<?, R> call;
  private boolean hasHeaders;

  private GrpcCallAdapter(ServerCall<?, R> call) {
    this.call = call;
  }

  static <Q extends Message, R extends Message> ServerCall.Listener<Q> start(
      EtcdServices services, ServerCall<Q, R> call, EtcdCaller caller) {
    call.setOnReadyThreshold(MAX_WAITING_BYTES);
    InboundStream<Q> requests =
        services.start(call.getMethodDescriptor(), caller, new GrpcCallAdapter<>(call));
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        requests.take(request);
      }

      @Override
      public void onHalfClose() {
        requests.halfClose();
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
