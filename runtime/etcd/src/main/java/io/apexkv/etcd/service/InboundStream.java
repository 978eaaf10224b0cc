package io.apexkv.etcd.service;

import com.google.protobuf.Message;
import io.apexkv.kernel.base.Nullable;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Consumer;

/** The inbound side of an etcd RPC. A transport may call it from any thread, but serially. */
public final class InboundStream<Q extends Message> implements AutoCloseable {

  /** The memory of a queued write, in addition to its bytes. */
  public static final int WRITE_OVERHEAD_BYTES = 512;

  private final EtcdCall<?> call;
  private final MethodDescriptor<Q, ?> method;

  /** Null if the call takes no more requests. */
  private @Nullable Consumer<Q> service;

  InboundStream(EtcdCall<?> call, MethodDescriptor<Q, ?> method) {
    this.call = call;
    this.method = method;
  }

  void setHandler(Consumer<Q> handler) {
    service = handler;
    call.output.askForRequest();
  }

  public void take(Q request) {
    call.enter(
        () -> {
          Consumer<Q> handler = service;
          if (handler != null && !call.hasEnded()) {
            if (method.getType().clientSendsOneMessage()) {
              service = null;
              call.memory.reserve(request.getSerializedSize());
            }
            handler.accept(request);
          }
        });
  }

  /** The caller has sent all its requests. */
  public void halfClose() {
    call.enter(
        () -> {
          if (service != null && method.getType().clientSendsOneMessage()) {
            call.end(Status.INVALID_ARGUMENT.withDescription("apexkv: the call has no request"));
          }
          call.halfClose();
        });
  }

  /** Ends the call, because the transport can't decode a request. */
  public void fail(Status status) {
    call.enter(() -> call.end(status));
  }

  /** Queues an action of the transport on the services' thread. */
  public void later(Runnable action) {
    call.later(action);
  }

  /** Reports bytes of a stream's replies that the transport holds, with their overhead. */
  public void buffered(long bytes) {
    call.enter(() -> call.output.unsent.add(bytes));
  }

  /** Reports bytes that the transport holds for this stream, and perhaps for others. */
  public void buffered(SharedBytes bytes) {
    call.enter(() -> call.output.unsent.hold(bytes));
  }

  /** Reports that this stream no longer holds the shared bytes. */
  public void drained(SharedBytes bytes) {
    call.later(() -> call.output.unsent.release(bytes));
  }

  /** Reports that {@link #buffered} bytes are written or dropped; 0 for a part of a reply. */
  public void drained(long bytes) {
    call.later(() -> call.output.drained(bytes));
  }

  /** Signals that the transport is writable again. */
  public void ready() {
    call.enter(call.output::resume);
  }

  /** All replies are written, or the client has disconnected. Only this frees the call's memory. */
  @Override
  public void close() {
    call.enter(call::close);
  }
}
