package io.apexkv.etcd.service;

import com.google.protobuf.Message;
import io.apexkv.kernel.base.Nullable;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Consumer;

/** The way from a port into one call. For any thread, but one at a time. */
public final class EtcdRequests<Q extends Message> implements AutoCloseable {

  private final EtcdCall<?> call;
  private final MethodDescriptor<Q, ?> method;

  /** Null if the call takes no more requests. */
  private @Nullable Consumer<Q> service;

  EtcdRequests(EtcdCall<?> call, MethodDescriptor<Q, ?> method) {
    this.call = call;
    this.method = method;
  }

  void giveTo(Consumer<Q> taker) {
    service = taker;
    call.askForRequest();
  }

  public void take(Q request) {
    call.enter(
        () -> {
          Consumer<Q> taker = service;
          if (taker != null && !call.hasEnded()) {
            if (method.getType().clientSendsOneMessage()) {
              service = null;
              call.hold(request.getSerializedSize());
            }
            taker.accept(request);
          }
        });
  }

  /** The caller has sent all its requests. */
  public void noMore() {
    call.enter(
        () -> {
          if (service != null && method.getType().clientSendsOneMessage()) {
            call.end(Status.INVALID_ARGUMENT.withDescription("apexkv: the call has no request"));
          }
          call.onLastRequest.run();
        });
  }

  /** The caller takes replies again. */
  public void ready() {
    call.enter(call::resume);
  }

  /** All replies are written, or the caller has left. Only this frees the call's memory. */
  @Override
  public void close() {
    call.enter(call::close);
  }
}
