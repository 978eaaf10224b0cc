package io.apexkv.etcd;

import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.etcd.gateway.Gateway;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.MemberDirectory;
import io.apexkv.etcd.member.LocalMember;
import io.apexkv.etcd.port.ClientPort;
import io.apexkv.etcd.service.EtcdServices;
import io.apexkv.kernel.base.Nullable;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A running etcd-compatible server: its event loops, services, and ports. */
public final class EtcdEndpoint implements AutoCloseable {

  /**
   * @param tls null for plain text
   * @param gateway null for none
   */
  public record Settings(
      InetSocketAddress address,
      @Nullable EndpointTls tls,
      EtcdServices.Settings services,
      @Nullable GatewayPort gateway) {}

  /**
   * A second port for JSON clients.
   *
   * @param urls the advertised URLs of all such ports; if empty, each client gets the URL it used
   */
  public record GatewayPort(InetSocketAddress address, List<String> urls) {}

  /** On a small machine one thread runs all sockets and services, which saves two thread hops. */
  private static final int CORES_PER_THREAD = 3;

  private static final int MAX_THREADS = 8;

  private final EventLoopGroup threads;
  private final EtcdServices.Settings settings;
  private final BooleanSupplier isLive;
  private final @Nullable EndpointTls tls;

  private final List<ClientPort> ports = new ArrayList<>();
  private @Nullable ClientPort gateway;

  // Null until the endpoint serves.
  private volatile @Nullable EtcdServices services;
  private @Nullable MemberDirectory members;
  private @Nullable CertificateReporter reporter;

  /**
   * Starts serving. The caller remains responsible for closing the link.
   *
   * @throws UserMistake if a port can't be bound
   */
  public EtcdEndpoint(ClusterLink link, Settings settings) {
    this(settings.services(), settings.tls(), () -> true);
    MemberDirectory directory = startServices(link, null);
    GatewayPort second = settings.gateway();
    if (second != null) {
      gateway =
          listen(new Listener("--gateway-port or --bind", second.address(), tls), second.urls());
    }
    ClientPort port = listen(new Listener("--port or --bind", settings.address(), tls), null);

    if (settings.services().urls().isEmpty()) {
      directory.join(
          tls == null ? "http://" : "https://", port.address(), CertificateReporter.hostName());
    }
    reporter = new CertificateReporter(link.seeds(), url(), tls);
  }

  /** Listens inside a node, and answers only probes until {@link #serve}. */
  EtcdEndpoint(EtcdServices.Settings settings, List<Listener> listeners, BooleanSupplier isLive) {
    this(
        settings,
        listeners.stream()
            .filter(each -> each.tls() != null)
            .findFirst()
            .orElse(listeners.getFirst())
            .tls(),
        isLive);
    listeners.forEach(each -> listen(each, null));
  }

  private EtcdEndpoint(
      EtcdServices.Settings settings, @Nullable EndpointTls tls, BooleanSupplier isLive) {
    this.settings = settings;
    this.tls = tls;
    this.isLive = isLive;
    int count =
        Math.clamp(Runtime.getRuntime().availableProcessors() / CORES_PER_THREAD, 1, MAX_THREADS);
    threads =
        new MultiThreadIoEventLoopGroup(
            count, new DefaultThreadFactory("etcd", true), NioIoHandler.newFactory());
  }

  void serve(ClusterLink link, LocalMember local) {
    startServices(link, local);
    reporter = new CertificateReporter(link.seeds(), url(), tls);
  }

  private MemberDirectory startServices(ClusterLink link, @Nullable LocalMember local) {
    members = new MemberDirectory(link);
    services =
        new EtcdServices(
            link,
            new EventLoopScheduler(threads.next()),
            settings,
            members,
            local,
            EtcdCopier::writeSnapshot);
    return members;
  }

  private ClientPort listen(Listener listener, @Nullable List<String> gatewayUrls) {
    try {
      Gateway json =
          new Gateway(
              () -> services, isLive, gatewayUrls, settings.memoryBytes() / 2, listener.policy());
      ports.add(
          new ClientPort(
              listener.address(), listener.tls(), json, threads, 2 * settings.memoryBytes()));
      return ports.getLast();
    } catch (IOException refused) {
      throw bindFailure(listener.address(), listener.option(), refused);
    }
  }

  private UserMistake bindFailure(SocketAddress address, String option, IOException refused) {
    stopThreads();
    return new UserMistake(
        "can't listen on "
            + ClientPort.textOf(address)
            + ": "
            + Objects.requireNonNullElse(
                Objects.requireNonNullElse(refused.getCause(), refused).getMessage(),
                "the host is unknown")
            + ".",
        "Choose another " + option + ".");
  }

  /** The services, for use by other transports. */
  public EtcdServices services() {
    return Objects.requireNonNull(services);
  }

  /** The URL of the client port. */
  public String url() {
    return ports.stream().filter(port -> port != gateway).findFirst().orElseThrow().url();
  }

  /** The URL of the separate gateway port, if there is one. */
  public Optional<String> gatewayUrl() {
    return Optional.ofNullable(gateway).map(ClientPort::url);
  }

  /** Closes all streams immediately, and drains other calls for a few seconds. */
  @Override
  public void close() throws InterruptedException {
    Optional.ofNullable(reporter).ifPresent(CertificateReporter::close);
    if (members != null) {
      members.close();
    }

    for (ClientPort each : ports) {
      each.refuseNewCalls();
    }
    Optional.ofNullable(services).ifPresent(EtcdServices::stop);
    long deadlineNanos = System.nanoTime() + ClientPort.DRAIN_TIMEOUT.toNanos();
    for (ClientPort each : ports) {
      each.drain(deadlineNanos);
    }
    stopThreads();
  }

  private void stopThreads() {
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
