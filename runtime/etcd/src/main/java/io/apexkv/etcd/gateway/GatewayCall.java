package io.apexkv.etcd.gateway;

import com.google.protobuf.Message;
import io.apexkv.etcd.service.EtcdReplies;
import io.apexkv.etcd.service.EtcdRequests;
import io.apexkv.kernel.base.Nullable;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/** Joins one request and its answer to a call of the services. */
final class GatewayCall<Q extends Message, R extends Message> implements EtcdReplies<R> {

  private final GatewayAnswer answer;
  private final boolean isStream;
  private final Queue<Q> waiting;
  private final Consumer<R> printer;

  /** Null before the start has returned. */
  private @Nullable EtcdRequests<Q> taker;

  private boolean hasReplied;

  private GatewayCall(
      GatewayAnswer answer, boolean isStream, List<Q> requests, Consumer<R> printer) {
    this.answer = answer;
    this.isStream = isStream;
    this.waiting = new ArrayDeque<>(requests);
    this.printer = printer;
  }

  /**
   * @param requests at least one
   * @param printer writes a reply to the answer
   */
  static <Q extends Message, R extends Message> void start(
      GatewayRoutes route, MethodDescriptor<Q, R> method, List<Q> requests, Consumer<R> printer) {
    GatewayPort port = route.port();
    GatewayAnswer answer = route.answer();
    if (!port.calls.tryAcquire()) {
      throw GatewayErrors.refusal(Status.UNAVAILABLE, "the endpoint stops");
    }
    GatewayCall<Q, R> call =
        new GatewayCall<>(answer, !method.getType().serverSendsOneMessage(), requests, printer);
    EtcdRequests<Q> taker = port.services.start(method, route.caller(), call);
    call.taker = taker;
    answer.onReady = () -> answer.later(taker::ready);
    answer.onOver =
        () -> {
          port.calls.release();
          call.waiting.clear();
          answer.later(taker::close);
        };
  }

  @Override
  public void askForRequest() {
    answer.later(this::giveRequest);
  }

  private void giveRequest() {
    if (taker != null && !waiting.isEmpty()) {
      taker.take(waiting.remove());
      if (waiting.isEmpty()) {
        taker.noMore();
      }
    }
  }

  @Override
  public boolean isReady() {
    return answer.isReady();
  }

  @Override
  public void send(R reply) {
    printer.accept(reply);
    hasReplied = true;
  }

  /** A refusal may come before {@link #start} has told the answer what to free. */
  @Override
  public void end(Status status) {
    answer.later(() -> writeEnd(status));
  }

  private void writeEnd(Status status) {
    if (isStream) {
      if (!status.isOk()) {
        answer.line(GatewayErrors.httpStatus(status), GatewayErrors.line(status));
      }
      answer.endLines();
    } else if (!hasReplied) {
      answer.fail(status);
    }
  }
}
