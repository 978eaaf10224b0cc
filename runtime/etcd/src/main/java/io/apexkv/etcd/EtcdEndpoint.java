package io.apexkv.etcd;

import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.tls.EndpointTls;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A running endpoint: its threads, its services and its port. */
public final class EtcdEndpoint implements AutoCloseable {

  /**
   * @param tls null for plain text
   */
  public record Settings(
      InetSocketAddress address, @Nullable EndpointTls tls, EtcdServices.Settings services) {}

  /**
   * On a smaller machine one thread has all sockets and the services, which saves two hand-overs.
   */
  private static final int CORES_A_THREAD = 3;

  private static final int MOST_THREADS = 8;

  private final EventLoopGroup threads;
  private final EtcdServices services;
  private final GrpcPort port;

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
    services = new EtcdServices(link, threads.next(), settings.services());
    try {
      port = new GrpcPort(settings.address(), settings.tls(), services, threads);
    } catch (IOException refused) {
      endThreads();
      throw new UserMistake(
          "can't listen on "
              + NetUtil.toSocketAddressString(settings.address())
              + ": "
              + Objects.requireNonNullElse(refused.getCause(), refused).getMessage()
              + ".",
          "Choose another --port or --bind.");
    }
  }

  /** For other ports. */
  public EtcdServices services() {
    return services;
  }

  /** Where it listens for gRPC. */
  public String url() {
    return port.url();
  }

  /** Ends all streams at once, and gives other calls a few seconds. */
  @Override
  public void close() throws InterruptedException {
    port.refuseNewCalls();
    services.stop();
    port.drain();
    endThreads();
  }

  private void endThreads() {
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
