package io.apexkv.etcd;

import io.apexkv.admin.tls.EndpointTls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/** An SSL context that uses the latest certificates, because gRPC never replaces its context. */
final class ReloadingSslContext extends SslContext {

  /** Unlike our own clients, etcdctl 3.4 knows no TLS 1.3. */
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private static final ApplicationProtocolConfig HTTP_2 =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_2);

  private final EndpointTls tls;

  ReloadingSslContext(EndpointTls tls) {
    this.tls = tls;
  }

  private SslContext newest() {
    return new JdkSslContext(
        tls.context(),
        /* isClient= */ false,
        Http2SecurityUtil.CIPHERS,
        SupportedCipherSuiteFilter.INSTANCE,
        HTTP_2,
        tls.requiresClientCertificate() ? ClientAuth.REQUIRE : ClientAuth.NONE,
        PROTOCOLS,
        /* startTls= */ false);
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public List<String> cipherSuites() {
    return newest().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // the method is abstract
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return newest().applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers) {
    return newest().newEngine(buffers);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
    return newest().newEngine(buffers, host, port);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return newest().sessionContext();
  }
}
