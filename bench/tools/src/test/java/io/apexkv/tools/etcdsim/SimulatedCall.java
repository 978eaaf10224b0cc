package io.apexkv.tools.etcdsim;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.apexkv.etcd.service.EtcdCaller;
import io.apexkv.etcd.service.InboundStream;
import io.apexkv.etcd.service.OutboundStream;
import io.apexkv.etcd.service.ReplyParts;
import io.apexkv.kernel.base.Nullable;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

/** Both ends of one gRPC call, with latency, flow control, a deadline and cancellation. */
final class SimulatedCall<Q extends Message, R extends Message> implements OutboundStream<R> {

  private static final int MAX_LATENCY_NANOS = 2_000_000;

  /** The unread replies at which the transport stops being writable. */
  private static final int WINDOW = 8;

  final SimulatedEndpoint endpoint;

  // The client's callbacks. None runs after the end.
  Consumer<R> onReply = _ -> {};
  Consumer<Status> onEnd = _ -> {};

  /** Runs at the endpoint, when it sends a reply. */
  Consumer<R> onSend = _ -> {};

  /** How the call has ended for its client. */
  @Nullable Status status;

  private final Simulation sim;
  private final MethodDescriptor<Q, R> method;
  private final OrderedQueue toEndpoint;
  private final OrderedQueue toClient;
  private final Queue<Q> requests = new ArrayDeque<>();
  private @Nullable InboundStream<Q> inbound;
  private boolean wantsRequest;
  private long deadline = Long.MAX_VALUE;
  private int unread;
  private long unreadBytes;
  private boolean isClosed;

  SimulatedCall(
      Simulation sim,
      SimulatedEndpoint endpoint,
      MethodDescriptor<Q, R> method,
      EtcdCaller caller,
      Q first) {
    this.sim = sim;
    this.endpoint = endpoint;
    this.method = method;
    toEndpoint = new OrderedQueue(sim, MAX_LATENCY_NANOS);
    toClient = new OrderedQueue(sim, MAX_LATENCY_NANOS);
    if (endpoint.isKilled) {
      toClient.add(() -> finish(Status.UNAVAILABLE));
      return;
    }
    endpoint.calls.add(this);
    atEndpoint(() -> inbound = endpoint.services.start(method, caller, this));
    request(first);
  }

  SimulatedCall<Q, R> withDeadline(long millis) {
    deadline = sim.now() + millis;
    sim.after(millis, () -> disconnect(Status.DEADLINE_EXCEEDED));
    return this;
  }

  void request(Q request) {
    atEndpoint(
        () -> {
          requests.add(request);
          deliver();
        });
  }

  void cancel() {
    disconnect(Status.CANCELLED);
  }

  /** Delays what the client sends, including a cancellation. */
  void delayRequests(long millis) {
    toEndpoint.pause(millis);
  }

  /** The client reads nothing for a while. */
  void stall(long millis) {
    toClient.pause(millis);
  }

  Status endStatus() {
    return Objects.requireNonNull(status, "the call is still open");
  }

  boolean isOpen() {
    return status == null;
  }

  void disconnect(Status reason) {
    finish(reason);
    atEndpoint(this::close);
  }

  private void finish(Status end) {
    if (status == null) {
      status = end;
      sim.trace(end.getCode().value());
      sim.check(end.getCode() != Status.Code.INTERNAL, "no-bug", end);
      onEnd.accept(end);
    }
  }

  private void atEndpoint(Runnable action) {
    toEndpoint.add(() -> endpoint.execute(action));
  }

  private void deliver() {
    if (inbound != null && wantsRequest && !requests.isEmpty() && !isClosed) {
      wantsRequest = false;
      inbound.take(requests.remove());
    }
  }

  private void close() {
    if (inbound != null && !isClosed) {
      drain(unreadBytes);
      isClosed = true;
      endpoint.calls.remove(this);
      inbound.close();
    }
  }

  private void drain(long bytes) {
    if (inbound != null && !isClosed) {
      unreadBytes -= bytes;
      endpoint.unsentBytes -= bytes;
      inbound.drained(bytes);
      if (unread-- == WINDOW) {
        inbound.ready();
      }
    }
  }

  @Override
  public void askForRequest() {
    endpoint.execute(
        () -> {
          wantsRequest = true;
          deliver();
        });
  }

  @Override
  public boolean isReady() {
    return unread < WINDOW;
  }

  @Override
  public long millisLeft() {
    return deadline - sim.now();
  }

  @Override
  public void send(R reply) {
    onSend.accept(reply);
    transmit(
        reply.getSerializedSize(),
        () -> {
          sim.trace(Arrays.hashCode(reply.toByteArray()));
          onReply.accept(reply);
        });
  }

  /** Takes only replies without nested parts. */
  @Override
  public ReplyParts sendInParts(int totalBytes) {
    ByteString.Output whole = ByteString.newOutput();
    return new ReplyParts() {
      @Override
      public void add(Message part) {
        byte[] bytes = part.toByteArray();
        transmit(bytes.length, () -> whole.write(bytes, 0, bytes.length));
      }

      @Override
      public void open(FieldDescriptor field, int bytes) {
        throw new UnsupportedOperationException("no workload has a large Txn");
      }

      @Override
      public void close() {
        transmit(
            0,
            () -> {
              sim.check(whole.size() == totalBytes, "whole-reply", whole.size());
              onReply.accept(method.parseResponse(whole.toByteString().newInput()));
            });
      }
    };
  }

  private void transmit(int bytes, Runnable onArrival) {
    unread++;
    unreadBytes += bytes;
    endpoint.unsentBytes += bytes;
    if (inbound != null) {
      inbound.buffered(bytes);
    }
    toClient.add(
        () -> {
          endpoint.execute(() -> drain(bytes));
          if (isOpen()) {
            onArrival.run();
          }
        });
  }

  @Override
  public void abort() {
    sim.after(0, () -> finish(Status.UNAVAILABLE));
    endpoint.execute(this::close);
  }

  @Override
  public void end(Status end) {
    toClient.add(() -> disconnect(end));
  }
}
