package io.apexkv.kernel.commands;

import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.AnswerOrder;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.ForwardLink;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.txn.StepCalls;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeatureGate;
import java.nio.ByteBuffer;

/**
 * Forwards {@linkplain ClientFrame#FLAG_DIRECTED directed} requests to the servers that they name,
 * one at a time for each connection. A lost answer closes the client's connection, so a backup
 * never continues behind a gap in its change stream.
 *
 * <p>Each connection has a stream of its own. In the place of a term, a forward says whether the
 * connection already captures changes at that server: see {@link ChangeCaptures}.
 */
public final class DirectedRequests implements CommandHandler {
  private static final int MAX_PAYLOAD_BYTES = 32;

  /** A connection that has sent a directed request. */
  private static final class Caller {
    int stream;

    /** The server that has granted it a capture; else 0. */
    int capturingServer;

    /** The request in flight, with its frame and its server. */
    @Nullable Request request;

    ByteBuffer frame = KeySpan.OPEN;
    int server;

    /** Whether the link had no space for that request. */
    boolean isUnsent;
  }

  private final Admission admission;
  private final Answers answers;
  private final AnswerOrder order;
  private final ForwardLink link;
  private final MapService maps;
  private final StepCalls calls;

  /** By connection. */
  private final LongMap<Caller> callers = new LongMap<>();

  private int lastStream;

  public DirectedRequests(
      Admission admission,
      Answers answers,
      AnswerOrder order,
      ForwardLink link,
      StepCalls calls,
      MapService maps) {
    this.admission = admission;
    this.answers = answers;
    this.order = order;
    this.link = link;
    this.maps = maps;
    this.calls = calls;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    int server = ClientFrame.sender(frame, offset);
    if (!ClientFrame.hasFlag(frame, offset, ClientFrame.FLAG_DIRECTED)
        || server == link.node()
        || request.forwarded()) {
      return false;
    }
    Caller caller = callers.get(request.origin);
    if (caller == null) {
      caller = new Caller();
      caller.stream = ++lastStream;
      callers.put(request.origin, caller);
    }
    if (!answers.refuses(request, problem(caller, request, server))) {
      caller.request = new Request();
      request.copyTo(caller.request);
      admission.admit(request);
      caller.frame = KeySpan.copyOf(frame, offset, length);
      caller.server = server;
      send(caller);
    }
    return true;
  }

  private @Nullable String problem(Caller caller, Request request, int server) {
    if (request.bytes > ClientFrame.HEADER_BYTES + MAX_PAYLOAD_BYTES) {
      return "MALFORMED: the payload of a directed request has at most 32 bytes";
    } else if (caller.request != null) {
      return "BUSY: a connection has one directed request at a time";
    } else if (caller.capturingServer != 0 && caller.capturingServer != server) {
      return "REFUSED: this connection captures the changes of server " + caller.capturingServer;
    } else if (!link.isConnected(server)) {
      return "BUSY: server " + link.node() + " has no connection to server " + server;
    }
    return admission.hasRoom(request)
        ? maps.refusal(FeatureGate.DIRECTED_REQUESTS)
        : admission.refusal();
  }

  private void send(Caller caller) {
    caller.isUnsent = false;
    long term = caller.capturingServer == 0 ? 0 : ChangeCaptures.CONTINUES;
    calls.sendTo(caller.server, caller.stream, term, caller.frame, reply -> answer(caller, reply));
  }

  private void answer(Caller caller, StepCalls.Reply reply) {
    Request request = caller.request;
    caller.isUnsent = request != null && reply.isUnsent() && link.isConnected(caller.server);
    if (request == null || caller.isUnsent) {
      return;
    }
    caller.request = null;
    admission.finish(request);
    if (reply.isUnsent() || reply.isInDoubt()) {
      order.close(request.origin);
      forget(request.origin, caller);
    } else if (!answers.refuses(request, reply.error().isEmpty() ? null : reply.error())) {
      if (request.command == ClientCommand.CAPTURE_CHANGES) {
        caller.capturingServer = caller.server;
      }
      answers.whole(request, reply.code(), reply.payload());
    }
  }

  /** Forgets closed connections, and sends what has found no space while the link was busy. */
  public void flush() {
    for (int i = callers.first(); i >= 0; i = callers.next(i)) {
      if (admission.hasLeft(callers.keyAt(i))) {
        forget(callers.keyAt(i), callers.valueAt(i));
      } else if (callers.valueAt(i).isUnsent) {
        send(callers.valueAt(i));
      }
    }
  }

  private void forget(long connection, Caller caller) {
    callers.remove(connection);
    if (caller.request != null) {
      admission.finish(caller.request);
      caller.request = null;
    }
    if (caller.capturingServer != 0) { // a fetch that continues nothing ends the captures
      caller.capturingServer = 0;
      caller.frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
      ClientFrame.header(caller.frame, 0, ClientCommand.FETCH_CHANGES, 0, 0, 0, 0);
      send(caller);
    }
  }
}
