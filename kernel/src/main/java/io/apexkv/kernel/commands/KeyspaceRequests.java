package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceCodec;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.quorum.CallListener;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.quorum.ScanPageListener;
import io.apexkv.kernel.quorum.storage.RegisterOp;
import io.apexkv.kernel.quorum.storage.Stamp;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.KeyspaceFrames;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;

/** Handles quorum keyspace commands: IN_KEYSPACE, through {@link QuorumNode}, and GET_KEYSPACES. */
public final class KeyspaceRequests implements CommandHandler, CallListener, ScanPageListener {
  static final String OTHER_OPERATION =
      "UNSUPPORTED: a quorum keyspace has only GET, PUT, DEL and SCAN, because its copies agree on"
          + " no order of writes. Use the default keyspace for CAS, transactions, sessions and"
          + " watches";

  private static final String READS_MAP = "RECOVERING: this node still reads the cluster's map";

  private final Config config;
  private final Lifecycle life;
  private final Admission admission;
  private final Answers answers;
  private final KeyspaceService keyspaces;
  private final MapService maps;
  private final Operation operation = new Operation();
  private final ScanRange range = new ScanRange();

  /** The code of the operation that was parsed last. */
  private int code;

  /** Pending requests by cookie. */
  private final ArrayList<Request> waiting = new ArrayList<>();

  private final LongQueue freeCookies = new LongQueue();

  public KeyspaceRequests(
      Config config,
      Lifecycle life,
      Admission admission,
      Answers answers,
      MapService maps,
      KeyspaceService keyspaces) {
    this.config = config;
    this.life = life;
    this.admission = admission;
    this.answers = answers;
    this.maps = maps;
    this.keyspaces = keyspaces;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    switch (request.command) {
      case ClientCommand.IN_KEYSPACE -> {
        request.wantsLength = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_LENGTH) != 0;
        inKeyspace(
            request, frame, offset + ClientFrame.HEADER_BYTES, length - ClientFrame.HEADER_BYTES);
      }
      case ClientCommand.GET_KEYSPACES -> report(request, length);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void report(Request request, int length) {
    if (length != ClientFrame.HEADER_BYTES) {
      answers.error(request, "MALFORMED: GET_KEYSPACES has no payload");
    } else if (life.state() == NodeState.RECOVERING) {
      answers.error(request, life.refusal());
    } else {
      answers.whole(request, ClientAnswer.KEYSPACES, KeyspaceCodec.encode(keyspaces.report()));
    }
  }

  private void inKeyspace(Request request, ByteBuffer frame, int payload, int length) {
    QuorumNode node = keyspaces.node();
    String refusal = problem(request, frame, payload, length);
    if (refusal == null) {
      Keyspace keyspace =
          maps.map().keyspaces().named(frame, payload + Integer.BYTES, frame.getInt(payload));
      refusal =
          keyspace == null || node == null || scansAnother(keyspace, frame, payload)
              ? noSuchKeyspace(frame, payload)
              : begin(node, keyspace, request, frame);
    }
    answers.refuses(request, refusal);
  }

  /** In place of its group, a SCAN may have the id that the keyspace must have. */
  private boolean scansAnother(Keyspace keyspace, ByteBuffer frame, int payload) {
    int parts = payload + Integer.BYTES + frame.getInt(payload) + 1;
    long id = code == ClientCommand.SCAN ? frame.getLong(parts) : 0;
    return id != 0 && id != keyspace.id();
  }

  /** The error for an IN_KEYSPACE, up to the code of its operation; null if there is none. */
  static @Nullable String problemOfName(ByteBuffer frame, int payload, int length) {
    int nameLength = length < Integer.BYTES ? -1 : frame.getInt(payload);
    return nameLength < 1 || nameLength > Math.min(KeyspaceSettings.MAX_NAME_LENGTH, length - 5)
        ? "MALFORMED: IN_KEYSPACE has a name of 1 to 32 bytes, and then an operation"
        : null;
  }

  private @Nullable String problem(Request request, ByteBuffer frame, int payload, int length) {
    String problem = problemOfName(frame, payload, length);
    if (problem != null) {
      return problem;
    }
    int parts = payload + Integer.BYTES + frame.getInt(payload) + 1;
    code = frame.get(parts - 1) & 0xFF;
    String refusal =
        code == ClientCommand.SCAN
            ? range.parse(frame, parts, payload + length - parts)
            : parseOperation(frame, parts, payload + length - parts);
    if (refusal == null && code == ClientCommand.SCAN && range.isAtomic()) {
      return "UNSUPPORTED: a quorum keyspace has no atomic scan; use a plain one";
    }
    return refusal == null ? problemOfNode(request) : refusal;
  }

  private @Nullable String parseOperation(ByteBuffer frame, int parts, int length) {
    if (code != ClientCommand.GET && code != ClientCommand.PUT && code != ClientCommand.DEL) {
      return OTHER_OPERATION;
    }
    int maxValueBytes = config.limits().maxValueBytes();
    String refusal = operation.parse(code, frame, parts, length, maxValueBytes);
    if (refusal != null) {
      return refusal;
    }
    if (operation.keyLength() > KeyspaceFrames.MAX_KEY_BYTES) {
      return "TOO_LARGE: a key of a quorum keyspace has 1 to "
          + KeyspaceFrames.MAX_KEY_BYTES
          + " bytes, this one has "
          + operation.keyLength();
    }
    return null;
  }

  private @Nullable String problemOfNode(Request request) {
    if (!life.isServing()) {
      return life.refusal();
    }
    if (maps.isReplaying()) {
      return READS_MAP;
    }
    return admission.hasRoom(request.bytes) ? null : admission.refusal();
  }

  private String noSuchKeyspace(ByteBuffer frame, int payload) {
    if (maps.isBehind()) {
      return READS_MAP;
    }
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < frame.getInt(payload); i++) {
      int c = frame.get(payload + Integer.BYTES + i);
      name.append(c > ' ' && c <= '~' ? (char) c : '?');
    }
    if (KeyspaceSettings.DEFAULT_NAME.contentEquals(name)) {
      return "REFUSED: 'default' is the linearizable keyspace; use the plain commands for it";
    }
    return "REFUSED: this node knows no quorum keyspace '" + name + "'; see 'apex keyspace list'";
  }

  private @Nullable String begin(
      QuorumNode node, Keyspace keyspace, Request request, ByteBuffer frame) {
    if (freeCookies.isEmpty()) {
      freeCookies.addLast(waiting.size());
      waiting.add(new Request());
    }
    int cookie = (int) freeCookies.last();
    String refusal =
        code == ClientCommand.SCAN
            ? node.scan(keyspace, range, this, cookie)
            : node.begin(
                keyspace, request.origin, operation, !request.wantsLength, frame, this, cookie);
    if (refusal == null) {
      freeCookies.removeLast();
      request.command = code;
      request.copyTo(waiting.get(cookie));
      admission.admit(request);
      admission.keep(request.origin, KeptFrames.memoryBytesOf(request.bytes));
      if (code == ClientCommand.PUT || code == ClientCommand.DEL) {
        admission.writesCopies(request.origin);
      }
    }
    return refusal;
  }

  @Override
  public void succeeded(int cookie, ByteBuffer op, boolean isSloppy) {
    Request request = finish(cookie);
    boolean isRead = request.command == ClientCommand.GET;
    if (isRead) {
      admission.metrics().got(request);
    } else {
      admission.metrics().put(request);
    }
    int origin = RegisterOp.origin(op, 0);
    int flags =
        (isRead && !Stamp.isTombstone(origin) ? KeyspaceFrames.FOUND : 0)
            | (isSloppy ? KeyspaceFrames.SLOPPY : 0);
    int value = RegisterOp.headBytes(op, 0);
    int valueLength = RegisterOp.bytes(op, 0) - value;
    int payloadBytes = KeyspaceFrames.VALUE_AT + valueLength;

    if (answers.begin(request, ClientFrame.HEADER_BYTES + payloadBytes)) {
      int payload = answers.offset() + ClientFrame.HEADER_BYTES;
      KeyspaceFrames.putStamped(
          answers.buffer(), payload, RegisterOp.time(op, 0), origin, flags, valueLength);
      Bytes.copy(op, value, answers.buffer(), payload + KeyspaceFrames.VALUE_AT, valueLength);
      answers.endRead(request, ClientAnswer.STAMPED, payloadBytes);
    }
  }

  @Override
  public void paged(int cookie, ByteBuffer page) {
    answers.whole(finish(cookie), ClientAnswer.PAGE, page);
  }

  @Override
  public void failed(int cookie, String error) {
    answers.error(finish(cookie), error);
  }

  private Request finish(int cookie) {
    Request request = waiting.get(cookie);
    freeCookies.addLast(cookie);
    admission.finish(request);
    admission.keep(request.origin, -KeptFrames.memoryBytesOf(request.bytes));
    return request;
  }

  /** The requests that wait for a quorum. */
  public int pending() {
    return waiting.size() - freeCookies.size();
  }
}
