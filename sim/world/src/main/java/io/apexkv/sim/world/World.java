package io.apexkv.sim.world;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.sim.disk.SimDisk;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.EventQueue;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.marks.KnobMark;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.marks.RarePath;
import io.apexkv.sim.network.ClientNetwork;
import io.apexkv.sim.network.DatagramNetwork;
import io.apexkv.sim.network.FrameListener;
import io.apexkv.sim.network.Noise;
import io.apexkv.sim.network.PeerNetwork;
import io.apexkv.sim.network.Reach;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.LuckRecord;
import io.apexkv.sim.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A world: time, a network and the nodes of one cluster, as a plan describes them. What happens in
 * it depends only on the plan and on the class files that it runs.
 */
public final class World {

  /** The cluster that every world simulates. */
  public static final ClusterId CLUSTER = new ClusterId(0x41706578L, 0x73696DL);

  private static final WorldObserver NOBODY = new WorldObserver() {};
  private static final int FIRST_PORT = 7000;
  private static final long WALL_START_MILLIS = 1_700_000_000_000L;

  private final Plan plan;
  private final ReferenceClock calendar = new ReferenceClock(this);
  private final LeaderStalls stalls;
  private final SubjectFactory factory;
  private WorldObserver observer;
  private final EventQueue queue = new EventQueue();
  private final Luck luck;
  private final TraceHash traceHash = new TraceHash();
  private final SimMemory.Pool memoryPool;

  private final SimNode[] nodes;
  private final PeerNetwork peers;
  private final DatagramNetwork datagrams;
  private final ClientNetwork clients;
  private final FaultDirector faults;
  private final ClusterMapTracker maps;
  private final Noise noise;
  private final Operator operator;
  private final CorruptionInjector wounds;
  private final long[] traces = new long[Trace.values().length];
  private final long[] rarePaths = new long[RarePath.values().length];
  private final long[] reachedKnobs = new long[KnobMark.ALL.size()];
  private final SortedMap<String, Long> marks = new TreeMap<>();
  private long limitsReached;

  /** Formats the nodes' disks and schedules their first boot and the plan's faults. */
  public World(Plan plan, SubjectFactory factory) {
    this(plan, factory, true);
  }

  /** Formats the nodes' disks; nothing happens before an {@link #operator} acts. */
  public static World idle(Plan plan, SubjectFactory factory) {
    return new World(plan, factory, false);
  }

  boolean hasUpgrade() {
    return Needs.any(FaultKind.UPGRADE).test(plan);
  }

  private World(Plan plan, SubjectFactory factory, boolean schedules) {
    this.plan = plan;
    this.stalls = new LeaderStalls(plan);
    this.factory = factory.forWorld();
    this.luck = new Luck(plan.seed());
    Cluster cluster = plan.cluster();
    this.memoryPool = new SimMemory.Pool(cluster.chunkBytes());

    this.nodes = new SimNode[cluster.nodes()];

    for (int id = 1; id <= nodes.length; id++) {
      SimDisk disk = new SimDisk(queue, luck, id, plan.shapes().disk());

      long start = luck.below(1L << 40, Purpose.PLAN, -1, id, 0);
      long wall = WALL_START_MILLIS + luck.below(2000, Purpose.PLAN, -2, id, 0);
      nodes[id - 1] = new SimNode(this, id, disk, new SimClock(start, wall - start / 1_000_000));
    }
    List<Member> founders = founders(cluster);
    for (Member founder : founders) {
      node(founder.node()).format(founders, ClusterIdentity.NONE);
    }
    Reach reach = new Reach();
    this.noise = new Noise();
    noise.declare(plan.strikes());
    this.peers = new PeerNetwork(queue, luck, plan.shapes(), reach, noise, nodes);
    this.datagrams = new DatagramNetwork(queue, luck, plan.shapes(), reach, noise, nodes);
    this.clients = new ClientNetwork(queue, luck, plan.shapes(), reach, noise, nodes);
    this.observer = new RarePathDetector(this);
    this.maps = new ClusterMapTracker(this);
    this.faults = new FaultDirector(this, reach, noise);
    this.operator = new Operator(this, reach);
    this.wounds = new CorruptionInjector(this);
    if (schedules) {
      faults.schedule();
    }
  }

  /**
   * Lets one more observer hear what happens; to be called before anything does. The one that was
   * added last hears first. So add one that records after those that judge: then it has also seen
   * the event at which they throw.
   */
  public void observe(WorldObserver another) {
    observer = new BothObservers(another, observer);
  }

  /** Writes down what luck decides; to be called before anything happens. */
  public void record(LuckRecord record) {
    noise.recordTo(record);
    faults.recordTo(record);
  }

  /** Lets somebody hear of frames too; to be called before anything happens. */
  public void observeFrames(FrameListener listener) {
    peers.listen(listener);
    clients.listen(listener);
  }

  /** The address under which a node is known to its peers and clients. */
  public static String address(int node) {
    return addressOnHostOf(node, node);
  }

  /** The address of a node that runs on another node's host. */
  public static String addressOnHostOf(int other, int node) {
    return "node" + other + ":" + (FIRST_PORT + node);
  }

  /** The servers that a cluster begins with. */
  public static List<Member> founders(Cluster cluster) {
    List<Member> founders = new ArrayList<>();
    for (int id = 1; id <= cluster.founders(); id++) {
      founders.add(new Member(id, address(id)));
    }
    return founders;
  }

  /** The node that an address names. A server that joined may have the address of a lost one. */
  public int nodeAt(String address) {
    for (int id = size(); id > plan.cluster().founders(); id--) {
      if (!node(id).isSpare() && node(id).members().getLast().address().equals(address)) {
        return id;
      }
    }
    return Integer.parseInt(address.substring(address.indexOf(':') + 1)) - FIRST_PORT;
  }

  /** Lets everything happen that happens until a moment. */
  public void runUntil(long timeNanos) {
    queue.runUntil(timeNanos);
  }

  /** Lets something happen some time from now. */
  public void after(long delayNanos, Runnable action) {
    queue.after(delayNanos, Event.of(action));
  }

  /** World time. */
  public long nowNanos() {
    return queue.nowNanos();
  }

  /** True time. */
  public ReferenceClock calendar() {
    return calendar;
  }

  public LeaderStalls stalls() {
    return stalls;
  }

  /** The plan. */
  public Plan plan() {
    return plan;
  }

  /** Luck of this world's seed. */
  public Luck luck() {
    return luck;
  }

  /** The future. */
  public EventQueue queue() {
    return queue;
  }

  /** Clients' connections. */
  public ClientNetwork clients() {
    return clients;
  }

  /** The faults of the plan. */
  public FaultDirector faults() {
    return faults;
  }

  /** Who changes the cluster. */
  public Administrator administrator() {
    return faults.administrator();
  }

  /** The newest map that any node has had. */
  public ClusterMap newestMap() {
    return maps.newestMap();
  }

  /** Its version; 0 while it is the founders'. */
  public long newestMapVersion() {
    return maps.newestVersion();
  }

  /** Whether the first leader of group 0 has given the cluster its identity. */
  public boolean hasIdentity() {
    return newestMap().incarnation() != 0;
  }

  /** Whether the administrator waits for a change, or replicas are on the move. */
  public boolean isChanging() {
    return !administrator().isIdle() || !newestMap().isSettled();
  }

  /** The index of a node's newest configuration of a group, after its last batch. */
  public long configurationIndex(SimNode node, int group) {
    return maps.configurationIndex(node, group);
  }

  /** Whether two nodes have a connection. */
  public boolean areConnected(int one, int two) {
    return peers.areConnected(one, two);
  }

  /** Acts on this world directly. */
  public Operator operator() {
    return operator;
  }

  /** Damages disks. */
  public CorruptionInjector wounds() {
    return wounds;
  }

  /** The hash of all inputs and effects so far. */
  public TraceHash traceHash() {
    return traceHash;
  }

  /** How many nodes there are. */
  public int size() {
    return nodes.length;
  }

  /** A node by id, from 1. */
  public SimNode node(int id) {
    return nodes[id - 1];
  }

  /** How often kernels have reported an event. */
  public long traced(Trace event) {
    return traces[event.ordinal()];
  }

  /** By label: the marks that were hit, and how often. Each event that kernels report is one. */
  public SortedMap<String, Long> marks() {
    SortedMap<String, Long> hits = new TreeMap<>(marks);
    for (KnobMark mark : KnobMark.ALL) {
      long count = timesReached(mark.knob());
      if (count > 0) {
        hits.put(mark.label(), count);
      }
    }
    for (RarePath path : RarePath.values()) {
      if (rarePaths[path.ordinal()] > 0) {
        hits.put(path.label(), rarePaths[path.ordinal()]);
      }
    }
    for (Trace event : Trace.values()) {
      if (traced(event) > 0) {
        hits.put(Mark.labelOf(event), traced(event));
      }
    }
    return hits;
  }

  /** Counts somebody who goes a rare path. */
  public void mark(Mark mark) {
    if (mark instanceof RarePath path) {
      rarePaths[path.ordinal()]++; // some are hit in every other batch
    } else {
      marks.merge(mark.label(), 1L, Long::sum);
    }
  }

  /** Counts an exemption if its condition holds, and returns that condition. */
  public boolean exempts(Exemption exemption, boolean condition) {
    if (condition) {
      mark(exemption);
    }
    return condition;
  }

  PeerNetwork peers() {
    return peers;
  }

  DatagramNetwork datagrams() {
    return datagrams;
  }

  /** Makes its kernels. */
  public SubjectFactory factory() {
    return factory;
  }

  ClusterMapTracker maps() {
    return maps;
  }

  WorldObserver observer() {
    return observer;
  }

  /** Who hears what a node does. */
  WorldObserver observerOf(SimNode node) {
    return node.isStranger() ? NOBODY : observer;
  }

  boolean hasStranger() {
    for (SimNode node : nodes) {
      if (node.isStranger()) {
        return true;
      }
    }
    return false;
  }

  /** As on a real node, messages for more servers than the founders take nothing from values. */
  SimMemory newMemory(SimNode node) {
    int more = Math.max(0, node.members().size() - plan.cluster().founders());
    int chunks = plan.cluster().memoryChunks() + MemoryPools.chunksOfServers(more);
    return new SimMemory(memoryPool, chunks);
  }

  /** The least that a kernel starts with. */
  SimMemory leastMemory() {
    return new SimMemory(memoryPool, plan.cluster().leastChunks());
  }

  Config config(SimNode node, SimMemory memory) {
    Cluster cluster = plan.cluster();
    return new Config(
        CLUSTER,
        node.id(),
        node.members(),
        cluster.groups(),
        cluster.timing(),
        cluster.limits(),
        memory,
        cluster.durability(),
        "simulated",
        node.id() > cluster.founders(),
        node.program().compatibility(),
        cluster.spilling(),
        cluster.knobsOf(node.id()).onReached(this::reached));
  }

  private void reached(Knob knob) {
    reachedKnobs[knob.ordinal()]++;
    limitsReached++;
  }

  /** Only lowered knobs count, because stored scenario traces list their marks. */
  public long timesReached(Knob knob) {
    return plan.cluster().lowers(knob) ? reachedKnobs[knob.ordinal()] : 0;
  }

  /** How often kernels have reached the limit of any knob. */
  long limitsReached() {
    return limitsReached;
  }

  void traced(SimNode node, Trace event, long group, long first, long second) {
    if (node.isStranger()) {
      return;
    }
    traces[event.ordinal()]++;
    node.needsRoom &= event != Trace.RECOVERED;
    if (event == Trace.DISK_FULL || event == Trace.DISK_HAS_ROOM) {
      node.saysDiskIsFull = event == Trace.DISK_FULL;
    }
    if (event == Trace.SERVER_GONE) {
      node.learnsGone((int) first);
    }
    observer.traced(node, event, group, first, second);
    calendar.traced(node, event);
    faults.traced(node, event, group);
  }

  void processEnded(SimNode node) {
    node.saysDiskIsFull = false;
    peers.processEnded(node.id());
    clients.processEnded(node.id());
    observerOf(node).died(node);
  }

  /** The most chunks that any kernel has held beyond its budget. */
  public int mostOverflowChunks() {
    return memoryPool.mostOverflowChunks;
  }
}
