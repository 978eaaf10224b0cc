package io.apexkv.etcd.gateway;

import com.google.protobuf.Message;
import io.apexkv.etcd.service.InboundStream;
import io.apexkv.etcd.service.OutboundStream;
import io.apexkv.etcd.service.ReplyParts;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/** Adapts one HTTP request and its response to a call of the etcd services. */
final class GatewayCall<Q extends Message, R extends Message> implements OutboundStream<R> {

  private static final String LINE_PREFIX = "{\"result\":";
  private static final String LINE_SUFFIX = "}\n";

  private final GatewayResponse answer;
  private final SharedEvents sharedEvents;
  private final boolean isStream;
  private final Queue<Q> waiting;
  private final Consumer<R> printer;

  /** Null until the service call has started. */
  private @Nullable InboundStream<Q> inbound;

  private boolean hasReplied;

  /** The last reply that was sent in parts. */
  private @Nullable JsonParts parts;

  private GatewayCall(
      GatewayRoutes route, boolean isStream, List<Q> requests, Consumer<R> printer) {
    answer = route.answer();
    sharedEvents = route.gateway().sharedEvents;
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
    Gateway gateway = route.gateway();
    GatewayResponse answer = route.answer();
    if (!gateway.calls.tryAcquire()) {
      throw GatewayErrors.refusal(Status.UNAVAILABLE, "the endpoint stops");
    }
    GatewayCall<Q, R> call =
        new GatewayCall<>(route, !method.getType().serverSendsOneMessage(), requests, printer);
    InboundStream<Q> inbound = gateway.services().start(method, route.caller(), call);
    call.inbound = inbound;
    answer.request.headers().clear(); // a stream would hold them for its whole life
    answer.onBuffered = inbound::buffered;
    answer.onDrained = inbound::drained;
    answer.onReady = () -> answer.later(inbound::ready);
    answer.onComplete =
        () -> {
          gateway.calls.release();
          call.waiting.clear();
          answer.later(inbound::close);
        };
  }

  @Override
  public void askForRequest() {
    answer.later(this::deliverRequest);
  }

  private void deliverRequest() {
    if (inbound != null && !waiting.isEmpty()) {
      inbound.take(waiting.remove());
      if (waiting.isEmpty()) {
        inbound.halfClose();
      }
    }
  }

  @Override
  public boolean isReady() {
    return answer.isReady();
  }

  @Override
  public void send(R reply) {
    if (inbound != null && SharedEvents.isShared(reply)) {
      WatchResponse response = (WatchResponse) reply;
      String head = GatewayJson.of(response.toBuilder().clearEvents().build());
      String text = LINE_PREFIX + head.substring(0, head.length() - 1);
      answer.beginLine((long) ByteBufUtil.utf8Bytes(text) + sharedEvents.sizeOf(response, inbound));
      answer.linePart(text);
      sharedEvents.send(response, answer.channel, inbound);
    } else {
      printer.accept(reply);
    }
    hasReplied = true;
  }

  /** The text around the events counts with the head, and a separator with each event. */
  @Override
  public long sizeOfPart(WatchResponse part) {
    if (part.hasHeader()) {
      return ByteBufUtil.utf8Bytes(
          LINE_PREFIX + GatewayJson.of(part) + "\"events\":[]" + LINE_SUFFIX);
    }
    return part.getEventsList().stream()
        .mapToLong(event -> 1L + GatewayJson.of(event).length())
        .sum();
  }

  @Override
  public ReplyParts sendInParts(int totalBytes) {
    if (isStream) {
      answer.beginLine(totalBytes);
      parts = new JsonParts(answer::linePart, LINE_PREFIX, LINE_SUFFIX);
    } else {
      parts = new JsonParts(answer::part, "", "");
    }
    return parts;
  }

  @Override
  public void abort() {
    answer.abort();
  }

  /** Deferred, because a rejection may come before {@link #start} has set the cleanup callback. */
  @Override
  public void end(Status status) {
    answer.later(() -> writeEnd(status));
  }

  private void writeEnd(Status status) {
    if (parts != null && !parts.isClosed()) {
      answer.abort();
    } else if (isStream) {
      if (!status.isOk()) {
        answer.line(GatewayErrors.httpStatus(status), GatewayErrors.line(status));
      }
      answer.endLines();
    } else if (parts != null) {
      answer.endLines();
    } else if (!hasReplied) {
      answer.fail(status);
    }
  }
}
