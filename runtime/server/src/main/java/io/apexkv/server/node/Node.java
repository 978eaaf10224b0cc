package io.apexkv.server.node;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.record.EffectHash;
import io.apexkv.kernel.record.InputEncoder;
import io.apexkv.kernel.record.Recorder;
import io.apexkv.kernel.record.Recording;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.disk.AsyncDisk;
import io.apexkv.server.disk.DirectMemory;
import io.apexkv.server.disk.DiskCounters;
import io.apexkv.server.disk.FileDisk;
import io.apexkv.server.disk.FreeSpaceMonitor;
import io.apexkv.server.disk.MemoryFileSystem;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.loop.Clock;
import io.apexkv.server.loop.Ending;
import io.apexkv.server.loop.EventLoop;
import io.apexkv.server.loop.RuntimeHost;
import io.apexkv.server.meter.MeteredInputs;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.net.ClientRoutes;
import io.apexkv.server.net.NetBounds;
import io.apexkv.server.net.PeerLocations;
import io.apexkv.server.net.ServerTransport;
import io.apexkv.server.protocol.Protocols;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.MDC;

/** One server: a kernel on its data directory and its port. */
public final class Node {

  private static final Logger LOG = NodeLogger.of(Node.class);

  /** Holds the largest log batch: that of a compare-and-set of two values of 1 MiB. */
  public static final int CHUNK_BYTES = 4 << 20;

  private static final int BACKLOG = 1024;

  private final NodeSettings settings;
  private final GossipStart gossip;
  private final NetBounds bounds;
  private final DataDirectory directory;
  private final DiskCounters counters;
  private final NodeMeters meters;
  private final AuthState logins;
  private final NodeChanges changes = new NodeChanges();
  private final PeerLocations locations;
  private final ClientRoutes routes;
  private final AsyncDisk disk;
  private final EventLoop loop;
  private final @Nullable RecordingFile recordingFile;
  private final @Nullable Recorder recorder;
  private @Nullable DirectMemory memoryToRelease;

  private Node(
      GossipStart gossip,
      NetBounds bounds,
      DataDirectory directory,
      DiskCounters counters,
      NodeMeters meters,
      AuthState logins,
      ServerTransport transport,
      AsyncDisk disk,
      EventLoop loop,
      @Nullable RecordingFile recordingFile,
      @Nullable Recorder recorder) {
    this.gossip = gossip;
    this.settings = gossip.settings();
    this.bounds = bounds;
    this.directory = directory;
    this.counters = counters;
    this.meters = meters;
    this.logins = logins;
    this.locations = transport.locations();
    this.routes = transport.routes();
    this.disk = disk;
    this.loop = loop;
    this.recordingFile = recordingFile;
    this.recorder = recorder;
  }

  /**
   * Makes a node that is ready to run: its directory is locked and its port is bound.
   *
   * @throws StartRefused if something about directory, port or settings has to be changed first
   */
  public static Node open(NodeSettings settings) throws StartRefused {
    return open(settings, 0);
  }

  /**
   * The same in a process that does more than run the node.
   *
   * @param otherFiles file descriptors that the node's clients must leave free
   */
  public static Node open(NodeSettings settings, int otherFiles) throws StartRefused {
    return open(settings, UnaryOperator.identity(), otherFiles);
  }

  /** Opens a node in an application's process: {@link #run} frees the node's memory at its end. */
  public static Node openEmbedded(NodeSettings settings, int otherFiles) throws StartRefused {
    return open(settings, UnaryOperator.identity(), otherFiles, true);
  }

  /**
   * The same with something between kernel and disk.
   *
   * @param between given the disk, answers what the kernel uses in its place
   */
  static Node open(NodeSettings settings, UnaryOperator<AsyncDisk> between, int otherFiles)
      throws StartRefused {
    return open(settings, between, otherFiles, false);
  }

  private static Node open(
      NodeSettings settings, UnaryOperator<AsyncDisk> between, int otherFiles, boolean isEmbedded)
      throws StartRefused {
    DataDirectory directory =
        DataDirectory.open(settings.dataDirectory(), settings.node(), settings.cluster());
    GossipStart gossip = null;
    try {
      gossip = GossipStart.open(settings, directory.superblock());
      Setup setup = setup(gossip.settings(), directory);
      if (isEmbedded) {
        setup.memory().useArena();
      }
      Node node = open(settings, directory, setup, gossip, between, otherFiles);
      if (settings.foundsWithTransactions() && directory.superblock().awaitsFounding()) {
        node.loop.orderAtBoot(AdminOrder.FOUND_WITH_TRANSACTIONS);
      }
      node.memoryToRelease = isEmbedded ? setup.memory() : null;
      return node;
    } catch (StartRefused | RuntimeException | Error refused) {
      if (gossip != null) {
        closeQuietly(gossip);
      }
      closeQuietly(directory);
      throw refused;
    }
  }

  private static Node open(
      NodeSettings settings,
      DataDirectory directory,
      Setup setup,
      GossipStart gossip,
      UnaryOperator<AsyncDisk> between,
      int otherFiles)
      throws StartRefused {
    List<ServerSocketChannel> listeners = listen(settings);
    try {
      return assemble(settings, directory, setup, listeners, gossip, between, otherFiles);
    } catch (IOException | IllegalArgumentException failed) {
      listeners.forEach(Node::closeQuietly);
      throw new StartRefused(
          "the node can't be set up: " + failed.getMessage() + ".",
          "Change the setting or the file that this names.");
    } catch (StartRefused | RuntimeException | Error refused) {
      listeners.forEach(Node::closeQuietly);
      throw refused;
    }
  }

  private static Node assemble(
      NodeSettings settings,
      DataDirectory directory,
      Setup setup,
      List<ServerSocketChannel> listeners,
      GossipStart gossip,
      UnaryOperator<AsyncDisk> between,
      int otherFiles)
      throws IOException, StartRefused {
    Config config = setup.config();
    Path record = settings.record();
    RecordingFile file = record == null ? null : RecordingFile.create(record);
    Clock clock = Clock.SYSTEM;
    NetBounds bounds =
        ClientLimit.ofProcess()
            .leaving(otherFiles)
            .withTls(settings.tls().isOn())
            .applyTo(settings.bounds(), config.members().size() - 1);
    Protocols protocols = new Protocols(config.node(), config.placement(), clock::wallMillis);
    ServerTransport transport =
        new ServerTransport(
            listeners.getFirst(),
            bounds,
            protocols,
            config.cluster(),
            config.node(),
            config.members(),
            layout(config),
            clock.nowNanos());
    for (ServerSocketChannel other : listeners.subList(1, listeners.size())) {
      transport.add(other);
    }
    transport.useKeys(settings.keys());
    transport.useAudit(settings.audit());
    transport.useTls(settings.tls(), "tls-" + config.node());
    gossip.addTo(transport);
    DiskCounters counters = new DiskCounters();
    String threadName = "disk-" + config.node();
    FileDisk files =
        new FileDisk(
            directory.path(),
            directory.mode(),
            config.limits().walSegmentBytes(),
            ClientLimit.ofProcess().openTables(),
            counters,
            threadName,
            transport::wake,
            transport::makeRoom);
    AsyncDisk disk = between.apply(files);
    NodeMeters meters = new NodeMeters(clock::nowNanos);
    files.useStages(meters.stages());
    RuntimeHost host = new RuntimeHost(transport, disk, new TraceLog(), meters);
    long seed = new SecureRandom().nextLong();
    Recorder recorder = null;
    Kernel core;
    Inputs kernel;
    if (file == null) {
      core = new Kernel(config, seed, host, EngineFactory.MEMORY);
      kernel = core;
    } else {
      recorder = new Recorder(file, Recording.head(config, seed), settings.recordBytes());
      EffectHash effects = new EffectHash(host);
      core = new Kernel(config, seed, effects, EngineFactory.MEMORY);
      kernel = new InputEncoder(core, effects, recorder);
    }
    host.follow(core::map);
    AuthState logins = new AuthState(settings.audit());
    logins.setRemoteAnonymous(ExposureCheck.remoteAnonymous(settings));

    protocols.onRedisSplit(meters::countRedisSplit);
    protocols.serveRedis(
        settings.redisAtomicity(),
        new RedisInfoSupplier(settings, bounds, core, meters, logins, clock),
        core::refusal,
        new AdminService(settings, files, meters));
    long drainNanos = TimeUnit.MILLISECONDS.toNanos(settings.drainMillis());
    Inputs metered = new MeteredInputs(kernel, meters, setup.memory()::takenBytes);
    transport.startPulse(config.timing(), clock::nowNanos, "pulse-" + config.node());
    EventLoop loop =
        new EventLoop(metered, host, transport, disk, clock, config.timing(), drainNanos);
    loop.tell(new FreeSpaceMonitor(directory.path(), threadName + "-room"));
    Node node =
        new Node(
            gossip, bounds, directory, counters, meters, logins, transport, disk, loop, file,
            recorder);
    UserTablePublisher users = new UserTablePublisher(settings, core, logins);
    transport.useLogins(
        logins,
        () -> {
          users.run();
          node.changes.publish(core, meters);
        });
    return node;
  }

  private static Layout layout(Config config) {
    int[] nodes = config.members().stream().mapToInt(Member::node).toArray();
    return config.joined()
        ? Layout.joined(config.groups(), nodes)
        : new Layout(config.groups(), nodes);
  }

  /** A config, and its memory as the meters see it. */
  private record Setup(Config config, DirectMemory memory) {}

  private static Setup setup(NodeSettings settings, DataDirectory directory) throws StartRefused {
    Superblock superblock = directory.superblock();
    return setup(
        settings,
        superblock.cluster(),
        superblock.groups(),
        MemoryFileSystem.describe(directory.mode(), directory.path()),
        superblock.has(Superblock.JOINED),
        directory.path());
  }

  /**
   * Finds out whether a node could start with these settings, before its directory is made.
   *
   * @throws StartRefused if one of them has to be changed first
   */
  public static void rehearse(NodeSettings settings, ClusterId cluster, int groups)
      throws StartRefused {
    setup(settings, cluster, groups, "", false, null);
  }

  private static Setup setup(
      NodeSettings settings,
      ClusterId cluster,
      int groups,
      String diskMode,
      boolean joined,
      @Nullable Path folder)
      throws StartRefused {
    int members = settings.members().size();
    int leastChunks = MemoryPools.leastChunks(groups, members, settings.limits(), CHUNK_BYTES);
    // These come on top, so that all servers with the same --memory have the same pool for values.
    long peersBytes = (long) MemoryPools.chunksOfServers(members - 1) * CHUNK_BYTES;
    long leastBytes = (long) leastChunks * CHUNK_BYTES - peersBytes;
    if (settings.memoryBytes() < leastBytes) {
      throw new StartRefused(
          "--memory is too small: a node with "
              + groups
              + (groups == 1 ? " group" : " groups")
              + " in a cluster of "
              + members
              + " needs at least "
              + (leastBytes >> 20)
              + "m.",
          "Give it that or more: --memory " + (leastBytes >> 20) + "m.");
    }
    int leastSegmentBytes = Config.largestBatchBytes(settings.limits(), groups);
    if (settings.limits().walSegmentBytes() < leastSegmentBytes) {
      throw new StartRefused(
          "--segment-bytes is too small: a file of the log must hold the largest batch, of "
              + (leastSegmentBytes >> 10)
              + "k.",
          "Give it that or more. The default is 64m.");
    }
    try {
      DirectMemory memory =
          new DirectMemory(CHUNK_BYTES, settings.memoryBytes() + peersBytes, folder);
      Config config =
          new Config(
              cluster,
              settings.node(),
              settings.members(),
              groups,
              settings.timing(),
              settings.limits(),
              memory,
              settings.durability(),
              diskMode,
              joined,
              settings.compatibility(),
              settings.spilling(),
              Knobs.DEFAULT);
      return new Setup(config, memory);
    } catch (IllegalArgumentException | ArithmeticException wrong) {
      throw new StartRefused(
          "invalid settings: " + wrong.getMessage() + ".",
          "Change the option with that value. To see all options: ./apex help node");
    }
  }

  /** Binds all of a node's addresses, or none. */
  public static List<ServerSocketChannel> listen(NodeSettings settings) throws StartRefused {
    List<ServerSocketChannel> listeners = new ArrayList<>();
    try {
      listeners.add(listen(settings.bind(), settings.port()));
      for (InetSocketAddress other : settings.otherListeners()) {
        listeners.add(listen(other.getHostString(), other.getPort()));
      }
      return listeners;
    } catch (StartRefused refused) {
      listeners.forEach(Node::closeQuietly);
      throw refused;
    }
  }

  /**
   * Binds a node's port.
   *
   * @throws StartRefused if the address is not this machine's, or the port is taken
   */
  public static ServerSocketChannel listen(String bind, int port) throws StartRefused {
    InetSocketAddress address = new InetSocketAddress(bind, port);
    if (address.isUnresolved()) {
      throw StartRefused.temporary(
          "'" + bind + "' is not an address of this machine: the name is unknown.",
          "Give --bind an address of this machine, for instance 127.0.0.1.");
    }
    try {
      ServerSocketChannel listener = ServerSocketChannel.open();
      try {
        listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        return listener.bind(address, BACKLOG);
      } catch (IOException refused) {
        listener.close();
        throw refused;
      }
    } catch (IOException refused) {
      if (!isOwn(address.getAddress())) {
        throw StartRefused.temporary(
            "--bind is " + bind + ", which is not an address of this machine.",
            "Give an address of this machine, for instance 127.0.0.1.");
      }
      throw StartRefused.temporary(
          "the node can't listen on " + bind + ":" + port + ": " + refused.getMessage() + ".",
          "Free that port (something may be running there already), or choose another: --port.");
    }
  }

  /** Whether this machine has the address, as far as it tells. */
  private static boolean isOwn(InetAddress address) {
    try {
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unknowable) {
      return true;
    }
  }

  /** Runs the node on this thread until it is stopped or halts. */
  public Ending run() {
    JoinedServers.repair(directory.path());
    MDC.put("node", Integer.toString(settings.node())); // in every line that this thread logs
    if (directory.mode().isFallback()) {
      LOG.atWarn()
          .addKeyValue("directory", directory.path().toString())
          .log("the file system refuses O_DIRECT; using {}", directory.mode().words());
    }
    MemoryFileSystem.of(directory.path())
        .ifPresent(
            type -> LOG.warn("the data directory is on {}: {}", type, MemoryFileSystem.WARNING));
    LOG.atInfo()
        .addKeyValue("cluster", directory.superblock().cluster().toString())
        .addKeyValue("port", settings.port())
        .addKeyValue("directory", directory.path().toString())
        .addKeyValue("disk", directory.mode().words())
        .addKeyValue("durability", settings.durability().label())
        .log("node starts");
    if (settings.durability() == DurabilityMode.UNSAFE) {
      LOG.warn("durability is unsafe: crashes can lose acknowledged writes");
    }

    if (!gossip.problem().isEmpty()) {
      LOG.warn("this node does not gossip: {}", gossip.problem());
    }
    LOG.info(
        "at most {} clients at a time; this process may open {} files ('ulimit -n')",
        bounds.connections(),
        mostFiles());
    if (recordingFile != null) {
      LOG.atInfo().addKeyValue("file", recordingFile.path().toString()).log("recording");
    }
    Ending ending = loop.run();
    endRecording(!(ending instanceof Ending.Broken));
    noteIfLeft(ending);
    releaseStorage();
    logEnding(ending);
    return ending;
  }

  /** Frees the ports, the directory and the memory if {@link #run} has thrown. Repeatable. */
  public void release() {
    loop.close();
    releaseStorage();
  }

  private void releaseStorage() {
    giveUpDirectory();
    if (memoryToRelease != null && disk instanceof FileDisk files && files.awaitTermination()) {
      memoryToRelease.release();
      memoryToRelease = null;
    }
  }

  /** Before {@link #run}: the time that this node was down shall not count for times to live. */
  public void skipDowntime() {
    loop.orderAtBoot(AdminOrder.SKIP_DOWNTIME);
  }

  /** Asks for a clean stop; from any thread. */
  public void stop() {
    loop.stop();
  }

  /** The cluster that the data directory belongs to. */
  public ClusterId cluster() {
    return directory.superblock().cluster();
  }

  /** What this node has counted; for any thread. */
  public NodeMeters meters() {
    return meters;
  }

  /** What this node publishes when it changes; for any thread. */
  public NodeChanges changes() {
    return changes;
  }

  /** Who may come in; for any thread. */
  public AuthState logins() {
    return logins;
  }

  /** Where the clients in this process connect; for any thread. */
  public ClientRoutes routes() {
    return routes;
  }

  /** Where this node dials its peers; for any thread. */
  public PeerLocations locations() {
    return locations;
  }

  /** How many files this process may open. */
  public static long mostFiles() {
    return ClientLimit.ofProcess().mostFiles();
  }

  /** Counts what made this node's bytes durable. */
  public DiskCounters diskCounters() {
    return counters;
  }

  private void noteIfLeft(Ending ending) {
    if (ending instanceof Ending.Halted halted && halted.reason() == HaltReason.REMOVED) {
      try {
        RemovalMarker.write(directory.path());
      } catch (IOException failed) {
        LOG.warn("the directory gets no note that its server has left: {}", failed.toString());
      }
    }
  }

  /** Lets others in, unless what still happens on a disk that hangs would happen to their log. */
  private void giveUpDirectory() {
    if (disk.mayStillWrite()) {
      directory.leaveToSystem();
      LOG.atError()
          .addKeyValue("directory", directory.path().toString())
          .log("the disk hangs; the directory stays locked until this process has ended");
    } else {
      closeQuietly(directory);
    }
  }

  private void endRecording(boolean orderly) {
    if (recordingFile == null || recorder == null) {
      return;
    }
    try {
      if (orderly) {
        recorder.end();
      }
      recordingFile.close();
    } catch (IOException | RuntimeException failed) {
      LOG.error("the recording is incomplete: {}", failed.toString());
    }
  }

  private static void logEnding(Ending ending) {
    switch (ending) {
      case Ending.Stopped stopped ->
          LOG.atInfo().addKeyValue("drained", stopped.drained()).log("node stopped");
      case Ending.Halted halted ->
          LOG.atError().addKeyValue("reason", halted.reason()).log(halted.message());
      case Ending.Broken broken ->
          LOG.error("the node stops: its state can't be trusted any more", broken.cause());
    }
  }

  private static void closeQuietly(Closeable resource) {
    try {
      resource.close();
    } catch (IOException failed) {
      LOG.warn("closing {} failed: {}", resource, failed.toString());
    }
  }
}
