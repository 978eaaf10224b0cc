package io.apexkv.etcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.gateway.GatewayServer;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A running etcd-compatible server: its event loops, services, gRPC port and JSON gateway. */
public final class EtcdEndpoint implements AutoCloseable {

  /**
   * @param tls null for plain text
   * @param gateway null for none
   */
  public record Settings(
      InetSocketAddress address,
      @Nullable EndpointTls tls,
      EtcdServices.Settings services,
      GatewayServer.@Nullable Settings gateway) {}

  /** On a small machine one thread runs all sockets and services, which saves two thread hops. */
  private static final int CORES_PER_THREAD = 3;

  private static final int MAX_THREADS = 8;

  private final EventLoopGroup threads;
  private final EtcdServices services;
  private final GrpcServer port;
  private final CertificateReporter reporter;
  private final @Nullable GatewayServer gateway;

  /**
   * Starts serving. The caller remains responsible for closing the link.
   *
   * @throws UserMistake if a port can't be bound
   */
  public EtcdEndpoint(ClusterLink link, Settings settings) {
    int count =
        Math.clamp(Runtime.getRuntime().availableProcessors() / CORES_PER_THREAD, 1, MAX_THREADS);
    threads =
        new MultiThreadIoEventLoopGroup(
            count, new DefaultThreadFactory("etcd", true), NioIoHandler.newFactory());
    EventLoop thread = threads.next();
    services = new EtcdServices(link, thread, settings.services());
    gateway = openGateway(settings, thread);
    try {
      port = new GrpcServer(settings.address(), settings.tls(), services, threads);
    } catch (IOException refused) {
      throw bindFailure(settings.address(), "--port", refused);
    }
    reporter = new CertificateReporter(link.seeds(), port.url(), settings.tls());
  }

  private @Nullable GatewayServer openGateway(Settings settings, EventLoop thread) {
    GatewayServer.Settings wanted = settings.gateway();
    if (wanted == null) {
      return null;
    }
    try {
      return new GatewayServer(wanted, settings.tls(), services, thread);
    } catch (IOException refused) {
      throw bindFailure(wanted.address(), "--gateway-port", refused);
    }
  }

  private UserMistake bindFailure(InetSocketAddress address, String option, IOException refused) {
    stopThreads();
    return new UserMistake(
        "can't listen on "
            + NetUtil.toSocketAddressString(address)
            + ": "
            + Objects.requireNonNullElse(refused.getCause(), refused).getMessage()
            + ".",
        "Choose another " + option + " or --bind.");
  }

  /** The services, for use by other transports. */
  public EtcdServices services() {
    return services;
  }

  /** Where it listens for gRPC. */
  public String url() {
    return port.url();
  }

  /** Where it listens for JSON; empty without a gateway. */
  public Optional<String> gatewayUrl() {
    return Optional.ofNullable(gateway).map(GatewayServer::url);
  }

  /** Closes all streams immediately, and drains other calls for a few seconds. */
  @Override
  public void close() throws InterruptedException {
    reporter.close();
    port.refuseNewCalls();
    services.stop();
    if (gateway != null) {
      gateway.drain();
    }
    port.drain();
    stopThreads();
  }

  private void stopThreads() {
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
