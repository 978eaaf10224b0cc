package io.apexkv.etcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.gateway.GatewayPort;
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

/** A running endpoint: its threads, its services and its ports. */
public final class EtcdEndpoint implements AutoCloseable {

  /**
   * @param tls null for plain text
   * @param gateway null for none
   */
  public record Settings(
      InetSocketAddress address,
      @Nullable EndpointTls tls,
      EtcdServices.Settings services,
      GatewayPort.@Nullable Settings gateway) {}

  /**
   * On a smaller machine one thread has all sockets and the services, which saves two hand-overs.
   */
  private static final int CORES_A_THREAD = 3;

  private static final int MOST_THREADS = 8;

  private final EventLoopGroup threads;
  private final EtcdServices services;
  private final GrpcPort port;
  private final CertificateReporter reporter;
  private final @Nullable GatewayPort gateway;

  /**
   * Begins to serve. It does not close the link.
   *
   * @throws UserMistake if it can't listen
   */
  public EtcdEndpoint(ClusterLink link, Settings settings) {
    int count =
        Math.clamp(Runtime.getRuntime().availableProcessors() / CORES_A_THREAD, 1, MOST_THREADS);
    threads =
        new MultiThreadIoEventLoopGroup(
            count, new DefaultThreadFactory("etcd", true), NioIoHandler.newFactory());
    EventLoop thread = threads.next();
    services = new EtcdServices(link, thread, settings.services());
    gateway = openGateway(settings, thread);
    try {
      port = new GrpcPort(settings.address(), settings.tls(), services, threads);
    } catch (IOException refused) {
      throw giveUp(settings.address(), "--port", refused);
    }
    reporter = new CertificateReporter(link.seeds(), port.url(), settings.tls());
  }

  private @Nullable GatewayPort openGateway(Settings settings, EventLoop thread) {
    GatewayPort.Settings wanted = settings.gateway();
    if (wanted == null) {
      return null;
    }
    try {
      return new GatewayPort(wanted, settings.tls(), services, thread);
    } catch (IOException refused) {
      throw giveUp(wanted.address(), "--gateway-port", refused);
    }
  }

  private UserMistake giveUp(InetSocketAddress address, String option, IOException refused) {
    endThreads();
    return new UserMistake(
        "can't listen on "
            + NetUtil.toSocketAddressString(address)
            + ": "
            + Objects.requireNonNullElse(refused.getCause(), refused).getMessage()
            + ".",
        "Choose another " + option + " or --bind.");
  }

  /** For other ports. */
  public EtcdServices services() {
    return services;
  }

  /** Where it listens for gRPC. */
  public String url() {
    return port.url();
  }

  /** Where it listens for JSON; empty without a gateway. */
  public Optional<String> gatewayUrl() {
    return Optional.ofNullable(gateway).map(GatewayPort::url);
  }

  /** Ends all streams at once, and gives other calls a few seconds. */
  @Override
  public void close() throws InterruptedException {
    reporter.close();
    port.refuseNewCalls();
    services.stop();
    if (gateway != null) {
      gateway.drain();
    }
    port.drain();
    endThreads();
  }

  private void endThreads() {
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
