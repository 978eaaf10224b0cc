package io.apexkv.bench.growth;

import static io.apexkv.etcd.service.ProtocolExtensions.AUTH_STATUS;
import static io.apexkv.etcd.service.ProtocolExtensions.LEASES;
import static io.apexkv.etcd.service.ProtocolExtensions.NO_PASSWORD;
import static io.apexkv.etcd.service.ProtocolExtensions.RANGE_STREAM;
import static io.apexkv.etcd.service.ProtocolExtensions.USER_OPTIONS;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.apexkv.bench.etcd.EtcdConnection;
import io.apexkv.bench.rivals.SoleMember;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A client of etcd's API. A request is a method and its message in protobuf's text format. A step's
 * requests are in flight together, up to a limit; those of a bidirectional method share a stream.
 *
 * <p>An answer lists fields: {@code kvs=100} gives a number or length, {@code hash=+} excludes 0,
 * and {@code ID>m} stores the number in {@code $m}. An error always fails. These requests are no
 * methods:
 *
 * <ul>
 *   <li>{@code Event} waits for an event of a watch, or a message of Observe.
 *   <li>{@code Enqueue} sends a Lock and does not wait. {@code Handover} waits until one is
 *       granted, unlocks it, and enqueues it again.
 *   <li>{@code Restart} kills the member, and starts it.
 * </ul>
 */
final class EtcdSession implements Session {

  static final Map<String, MethodDescriptor<?, ?>> METHODS =
      Stream.concat(
              Stream.of(RANGE_STREAM, LEASES, AUTH_STATUS),
              Stream.of(
                      KVGrpc.getServiceDescriptor(),
                      WatchGrpc.getServiceDescriptor(),
                      LeaseGrpc.getServiceDescriptor(),
                      LockGrpc.getServiceDescriptor(),
                      ElectionGrpc.getServiceDescriptor(),
                      AuthGrpc.getServiceDescriptor(),
                      ClusterGrpc.getServiceDescriptor(),
                      MaintenanceGrpc.getServiceDescriptor())
                  .flatMap(service -> service.getMethods().stream()))
          .collect(
              Collectors.toMap(
                  method -> Objects.requireNonNull(method.getBareMethodName()), method -> method));

  private static final int MAX_IN_FLIGHT = 128;

  /** An endpoint refuses a change of users while 32 are pending. */
  private static final int MAX_USER_CALLS = 16;

  private final SoleMember member;
  private final Map<String, String> variables;
  private final EtcdConnection link;
  private final Map<String, ClientCall<Message, Message>> streams = new HashMap<>();

  private final BlockingQueue<Outcome> events = new LinkedBlockingQueue<>();
  private final BlockingQueue<Outcome> locks = new LinkedBlockingQueue<>();
  private volatile BlockingQueue<Outcome> answers = new LinkedBlockingQueue<>();
  private String token = "";

  private record Outcome(String request, Status status, List<Message> messages) {}

  EtcdSession(SoleMember member, Map<String, String> variables) {
    this.member = member;
    this.variables = variables;
    link = new EtcdConnection(member.port());
  }

  @Override
  public void send(Iterator<String> requests, String expected) throws IOException {
    int inFlight = 0;
    int limit = MAX_IN_FLIGHT;
    answers = new LinkedBlockingQueue<>(); // without the late answers of a step that failed
    while (requests.hasNext() || inFlight > 0) {
      if (requests.hasNext() && inFlight < limit) {
        String[] words = requests.next().split(" ", 2);
        limit = words[0].matches("(User|Role).*") ? MAX_USER_CALLS : MAX_IN_FLIGHT;
        inFlight += begin(words[0], words.length > 1 ? words[1] : "") ? 1 : 0;
      } else {
        check(take(answers).messages(), expected);
        inFlight--;
      }
    }
  }

  /** Returns whether an answer will follow. */
  private boolean begin(String name, String text) throws IOException {
    switch (name) {
      case "Event" -> take(events);
      case "Restart" -> member.restart();
      case "Enqueue" -> call("Lock", text, locks);
      case "Observe" ->
          write(open(name, _ -> events.add(ok()), events::add), name, text).halfClose();
      case "Handover" -> {
        Outcome granted = take(locks);
        String key = ((LockResponse) granted.messages().getFirst()).getKey().toStringUtf8();
        send(List.of("Unlock key:'" + key + "'").iterator(), "revision=+");
        call("Lock", granted.request(), locks);
      }
      case "Watch", "LeaseKeepAlive" -> {
        write(
            streams.computeIfAbsent(name, _ -> open(name, this::onStream, end -> answers.add(end))),
            name,
            text);
        return true;
      }
      default -> {
        token = name.equals("Authenticate") || name.equals("AuthEnable") ? "" : token;
        call(name, text, answers);
        return true;
      }
    }
    return false;
  }

  private void call(String name, String text, BlockingQueue<Outcome> queue) throws IOException {
    List<Message> messages = new ArrayList<>();
    Consumer<Outcome> onClose = end -> queue.add(new Outcome(text, end.status(), messages));
    write(open(name, messages::add, onClose), name, text).halfClose();
  }

  private void onStream(Message message) {
    int count = message instanceof WatchResponse watched ? watched.getEventsCount() : 0;
    for (int i = 0; i < count; i++) {
      events.add(ok());
    }
    if (count == 0) {
      answers.add(ok(message));
    }
  }

  private static Outcome ok(Message... messages) {
    return new Outcome("", Status.OK, List.of(messages));
  }

  @SuppressWarnings("unchecked") // all methods have protobuf messages
  private static MethodDescriptor<Message, Message> method(String name) {
    return (MethodDescriptor<Message, Message>) Objects.requireNonNull(METHODS.get(name), name);
  }

  private ClientCall<Message, Message> open(
      String name, Consumer<Message> onMessage, Consumer<Outcome> onClose) {
    ClientCall<Message, Message> call = link.channel.newCall(method(name), CallOptions.DEFAULT);
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message message) {
            onMessage.accept(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            onClose.accept(new Outcome("", status, List.of()));
          }
        },
        headers);
    call.request(Integer.MAX_VALUE);
    return call;
  }

  private static ClientCall<Message, Message> write(
      ClientCall<Message, Message> call, String name, String text) throws IOException {
    var marshaller = (PrototypeMarshaller<Message>) method(name).getRequestMarshaller();
    Message.Builder request = Objects.requireNonNull(marshaller.getMessagePrototype()).toBuilder();
    TextFormat.merge(text, request);
    if (request instanceof AuthUserAddRequest.Builder user && user.getPassword().isEmpty()) {
      user.mergeUnknownFields(ProtocolExtensions.field(USER_OPTIONS, NO_PASSWORD));
    }
    call.sendMessage(request.build());
    return call;
  }

  private static Outcome take(BlockingQueue<Outcome> queue) throws IOException {
    try {
      Outcome outcome = queue.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (outcome == null || !outcome.status().isOk()) {
        throw new IOException(
            outcome == null ? "no answer in time" : outcome.status().asException().getMessage());
      }
      return outcome;
    } catch (InterruptedException interrupted) {
      throw new IOException(interrupted);
    }
  }

  private void check(List<Message> messages, String expected) throws IOException {
    Map<String, Long> fields = new HashMap<>();
    for (Message message : messages) {
      token = message instanceof AuthenticateResponse login ? login.getToken() : token;
      addFields(message, fields);
    }
    for (String word : expected.isEmpty() ? new String[0] : expected.split(" ", -1)) {
      String[] sides = word.split("[=>]", -1);
      String found = Long.toUnsignedString(fields.getOrDefault(sides[0], 0L));
      if (word.contains(">")) {
        variables.put(sides[1], found);
      } else if (sides[1].equals("+") ? found.equals("0") : !found.equals(sides[1])) {
        throw new IOException("expected " + expected + ", but got " + fields);
      }
    }
  }

  /** Keeps the first of each number, and sums lengths. It enters only a list's first element. */
  private static void addFields(Object value, Map<String, Long> fields) {
    if (value instanceof Message message) {
      for (var field : message.getAllFields().entrySet()) {
        String name = field.getKey().getName();
        switch (field.getValue()) {
          case Number number -> fields.putIfAbsent(name, number.longValue());
          case ByteString bytes -> fields.merge(name, (long) bytes.size(), Long::sum);
          case List<?> list -> fields.merge(name, (long) list.size(), Long::sum);
          default -> fields.put(name, 1L);
        }
        addFields(
            field.getValue() instanceof List<?> all ? all.getFirst() : field.getValue(), fields);
      }
    }
  }

  @Override
  public void close() {
    link.close();
  }
}
