package io.apexkv.server.loop;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A socket, and just enough of the client protocol to be nasty with. */
public final class RawSocketClient implements AutoCloseable {

  /** One answer. */
  public record Answer(int code, int sequence, byte[] payload) {
    /** The string of an ERROR. */
    public String text() {
      return new String(payload, 4, payload.length - 4, StandardCharsets.US_ASCII);
    }
  }

  private final Socket socket;
  private final DataInputStream in;

  public RawSocketClient(int port) throws IOException {
    this(port, 0);
  }

  /**
   * @param receiveBytes of the system's buffer, or 0 for the usual
   */
  RawSocketClient(int port, int receiveBytes) throws IOException {
    this(port, receiveBytes, InetAddress.getLoopbackAddress());
  }

  /** Calls from another address of the loopback network. */
  RawSocketClient(int port, int receiveBytes, InetAddress from) throws IOException {
    socket = new Socket();
    socket.bind(new InetSocketAddress(from, 0));
    if (receiveBytes > 0) {
      socket.setReceiveBufferSize(receiveBytes);
    }
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    if (socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress())) {
      socket.close();
      throw new IOException("nobody listens yet, and the socket has connected to itself");
    }
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(20_000);
    in = new DataInputStream(socket.getInputStream());
  }

  public static byte[] frame(int command, int sequence, byte[] payload) {
    return frame(command, 0, sequence, payload);
  }

  /** A request with flags, such as {@link ClientFrame#FLAG_REDIRECT}. */
  public static byte[] frame(int command, int flags, int sequence, byte[] payload) {
    ByteBuffer frame = ByteBuffer.allocate(ClientFrame.HEADER_BYTES + payload.length);
    ClientFrame.header(frame, 0, command, flags, 0, payload.length, sequence);
    return frame.put(ClientFrame.HEADER_BYTES, payload).array();
  }

  static byte[] ping(int sequence) {
    return frame(ClientCommand.PING, sequence, new byte[0]);
  }

  public void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  public Answer read() throws IOException {
    byte[] header = in.readNBytes(ClientFrame.HEADER_BYTES);
    if (header.length < ClientFrame.HEADER_BYTES) {
      throw new EOFException("the connection ended after " + header.length + " bytes");
    }
    ByteBuffer fields = ByteBuffer.wrap(header);
    byte[] payload = in.readNBytes(ClientFrame.payloadBytes(fields, 0));
    return new Answer(ClientFrame.command(fields, 0), ClientFrame.sequence(fields, 0), payload);
  }

  boolean hasBytes() throws IOException {
    return in.available() > 0;
  }

  /** True if nothing comes any more, neatly. */
  boolean ends() throws IOException {
    return in.read() < 0;
  }

  DataInputStream stream() {
    return in;
  }

  /** Closes without a farewell. */
  void reset() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
