package io.apexkv.admin;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.DescriptionCodec;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceCodec;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserReport;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.GroupReport;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A blocking connection to one node, for one request at a time. */
public final class NodeConnection implements AutoCloseable {

  /**
   * What the node answered.
   *
   * @param code one of {@link ClientAnswer}
   */
  public record AnswerFrame(int code, ByteBuffer payload) {

    /** The message if this is an ERROR; else what it is. */
    public String message() {
      return code == ClientAnswer.ERROR
          ? StandardCharsets.US_ASCII.decode(payload.duplicate().position(Integer.BYTES)).toString()
          : "this version does not understand the node's answer";
    }
  }

  /** The field's offset in a description. {@link ClusterDescription} can't gain a component. */
  private static final int ELECTION_TIMEOUT_AT = 30;

  private final Socket socket;
  private int sequence;

  /** It goes before the first request. */
  private final byte[] login;

  /** The server that requests are {@linkplain ClientFrame#FLAG_DIRECTED directed} to; or 0. */
  private final int server;

  NodeConnection(Socket socket, byte[] login, int server) {
    this.server = server;
    this.login = login;
    this.socket = socket;
  }

  /** Sends a command whose payload is a row of u64, and waits for the answer. */
  public AnswerFrame ask(int command, long... fields) throws IOException {
    return askAt(server, command, fields);
  }

  /**
   * Like {@link #ask(int, long...)}, but the node forwards it to a server; 0 for the node itself.
   */
  public AnswerFrame askAt(int directedTo, int command, long... fields) throws IOException {
    ByteBuffer payload = ByteBuffer.allocate(fields.length * Long.BYTES);
    payload.asLongBuffer().put(fields);
    send(directedTo, command, payload);
    return receive();
  }

  /** Sends a command with the remaining bytes of a buffer, and waits for the answer. */
  public AnswerFrame ask(int command, ByteBuffer payload) throws IOException {
    send(command, payload);
    return receive();
  }

  /** Sends a command without waiting, so that several nodes can be asked at once. */
  public void send(int command, ByteBuffer payload) throws IOException {
    send(server, command, payload);
  }

  private void send(int directedTo, int command, ByteBuffer payload) throws IOException {
    ByteBuffer request = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payload.remaining());
    // Without a flag, a 0.3.0 node with --old-clients would give version 1 of its description.
    int flags = command == ClientCommand.DESCRIBE ? ClientFrame.FLAG_REDIRECT : 0;
    boolean isForLeader =
        command == ClientCommand.READ_INDEX
            || command == ClientCommand.SET_USERS
            || command == ClientCommand.CHANGE_MAP;
    int target = isForLeader ? 0 : directedTo;
    flags |= target == 0 ? 0 : ClientFrame.FLAG_DIRECTED;
    ClientFrame.header(request, 0, command, flags, target, payload.remaining(), ++sequence);
    request.position(ClientFrame.HEADER_BYTES).put(payload.duplicate());
    if (sequence == 1) {
      socket.getOutputStream().write(login);
    }
    socket.getOutputStream().write(request.array());
  }

  /** Sets the timeout of later responses. */
  public void setTimeout(Duration timeout) throws IOException {
    socket.setSoTimeout((int) timeout.toMillis());
  }

  /** Waits for the answer to the command that was sent. */
  public AnswerFrame receive() throws IOException {
    ByteBuffer header = read(ClientFrame.HEADER_BYTES);
    int bytes = ClientFrame.lengthOf(header, 0, header.limit());
    if (bytes < ClientFrame.HEADER_BYTES) {
      boolean isFounder =
          StandardCharsets.US_ASCII.decode(header).toString().startsWith("-LOADING ApexKV");
      throw new ProtocolException(
          isFounder
              ? "it has no data, and waits for its cluster; its log says what it needs"
              : "the program that listens there is not an ApexKV node");
    }
    int code = ClientFrame.command(header, 0);
    return new AnswerFrame(code, read(bytes - ClientFrame.HEADER_BYTES));
  }

  /** Asks what the node knows of itself and its cluster. */
  public ClusterDescription describe() throws IOException {
    return decode(ask(ClientCommand.DESCRIBE), ClientAnswer.DESCRIPTION, DescriptionCodec::decode);
  }

  /** Asks for the node's election timeout, rounded up to 100 ms. */
  public Duration electionTimeout() throws IOException {
    AnswerFrame answer = ask(ClientCommand.DESCRIBE);
    var _ = decode(answer, ClientAnswer.DESCRIPTION, DescriptionCodec::decode);
    return Duration.ofMillis(100L * answer.payload().getChar(ELECTION_TIMEOUT_AT));
  }

  /** Asks for the newest map that the node has. */
  public MapReport map() throws IOException {
    return decode(ask(ClientCommand.GET_MAP), ClientAnswer.MAP, MapCodec::decodeReport);
  }

  /** Asks what the node would say of itself in a handshake. */
  public HandshakeClaim claim() throws IOException {
    return decode(ask(ClientCommand.GET_CLAIM), ClientAnswer.CLAIM, HandshakeClaim::decode);
  }

  /** Asks what the node has of the quorum keyspaces. */
  public KeyspaceReport keyspaces() throws IOException {
    return decode(
        ask(ClientCommand.GET_KEYSPACES), ClientAnswer.KEYSPACES, KeyspaceCodec::decodeReport);
  }

  /** Asks for the newest users that the node has. */
  public UserReport users() throws IOException {
    return decode(ask(ClientCommand.GET_USERS), ClientAnswer.USERS, UserCodec::decodeReport);
  }

  /** Asks for the node's Raft state in a group; null if the node rejects the request. */
  public @Nullable GroupReport group(long group) throws IOException {
    AnswerFrame answer = ask(ClientCommand.GET_GROUP, group);
    return answer.code() == ClientAnswer.GROUP
        ? GroupReport.decode(answer.payload(), 0, answer.payload().limit())
        : null;
  }

  /** Asks about the node's damage, repairs and scrubs. */
  public RepairReport repairs() throws IOException {
    return repairsIn(ask(ClientCommand.GET_REPAIRS));
  }

  /** Requests a scrub. It has ended when the count of scrubs exceeds that of the result. */
  public RepairReport scrub() throws IOException {
    return repairsIn(ask(ClientCommand.SCRUB));
  }

  private static RepairReport repairsIn(AnswerFrame answer) throws ProtocolException {
    return decode(answer, ClientAnswer.REPAIRS, (payload, _, _) -> RepairReport.decode(payload));
  }

  private interface Decoder<T> {
    @Nullable
    T decode(ByteBuffer payload, int offset, int length);
  }

  private static <T> T decode(AnswerFrame answer, int expectedCode, Decoder<T> decoder)
      throws ProtocolException {
    ByteBuffer payload = answer.payload();
    T decoded = answer.code() == expectedCode ? decoder.decode(payload, 0, payload.limit()) : null;
    if (decoded == null) {
      throw new ProtocolException(answer.message());
    }
    return decoded;
  }

  private ByteBuffer read(int length) throws IOException {
    byte[] bytes = new byte[length];
    if (socket.getInputStream().readNBytes(bytes, 0, length) < length) {
      throw new EOFException("the program that listens there closed the connection");
    }
    return ByteBuffer.wrap(bytes);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
