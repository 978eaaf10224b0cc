package io.apexkv.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** Exposes the Java client's package-private TLS channel to the load generator. */
public final class LoadTls implements ByteChannel {

  private final SocketChannel socket;
  private final TlsChannel tls;

  /** Performs the handshake. The socket must be in blocking mode. */
  public LoadTls(
      ClientTls how, InetSocketAddress address, SocketChannel socket, Consumer<SSLParameters> offer)
      throws IOException {
    this.socket = socket;
    SSLEngine engine = how.engine(address.getHostString(), address.getPort());
    SSLParameters parameters = engine.getSSLParameters();
    offer.accept(parameters);
    engine.setSSLParameters(parameters);
    tls = new TlsChannel(engine, socket);
    if (!tls.handshake()) {
      throw new IOException("the socket does not block");
    }
  }

  /** If a read fills the buffer, more data may be buffered although the socket is not readable. */
  @Override
  public int read(ByteBuffer into) throws IOException {
    int begin = into.position();
    takeAll(into);
    if (into.position() == begin) {
      tls.receive();
      takeAll(into);
    }
    return into.position() - begin;
  }

  private void takeAll(ByteBuffer into) throws IOException {
    boolean hasMore = true;
    while (hasMore && into.hasRemaining()) {
      hasMore = tls.take(into);
    }
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    int begin = bytes.position();
    tls.write(bytes);
    return bytes.position() - begin;
  }

  /** Whether accepted bytes are still buffered for the next write. */
  public boolean hasUnsent() {
    return tls.hasUnsent();
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
