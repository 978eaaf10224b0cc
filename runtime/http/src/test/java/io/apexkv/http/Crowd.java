package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Connections that stay open. */
final class Crowd implements AutoCloseable {

  final List<Socket> sockets = new ArrayList<>();
  private final int port;
  private final InetAddress from;

  Crowd(HttpFront front) {
    this(front, "127.0.0.1");
  }

  /** They call from this address. */
  Crowd(HttpFront front, String from) {
    port = front.port();
    this.from = InetAddress.ofLiteral(from);
  }

  /** Opens one more, which takes little of an answer before it is read. */
  Socket add(String sent) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout(30_000);
    socket.bind(new InetSocketAddress(from, 0));
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    send(socket, sent);
    return socket;
  }

  static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  /** Reads up to and with these bytes, or to the end. */
  static String readUntil(Socket socket, String last) throws IOException {
    InputStream in = socket.getInputStream();
    byte[] some = new byte[512];
    String text = "";
    for (int count = 0; count >= 0 && !text.contains(last); ) {
      count = in.read(some);
      text += new String(some, 0, Math.max(0, count), ISO_8859_1);
    }
    return text;
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
