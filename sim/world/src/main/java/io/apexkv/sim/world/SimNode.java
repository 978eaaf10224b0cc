package io.apexkv.sim.world;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockFile;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.sim.disk.SimDisk;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.DatagramNetwork;
import io.apexkv.sim.network.PeerPort;
import io.apexkv.sim.network.ServerPort;
import io.apexkv.sim.plan.Program;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** A machine: a disk and a clock that outlive the processes that run on it, one at a time. */
public final class SimNode implements PeerPort, ServerPort, DatagramNetwork.Receiver {

  private static final long GONE_DIAL_NANOS = 5_000_000_000L;
  private static final int HALF = Luck.MILLION / 2;

  private final World world;
  private final int id;
  private final SimDisk disk;
  private final SimClock clock;

  private @Nullable Process process;
  @Nullable Consumer<ProcessRecording> recordings;
  private long lives;

  /** The servers that its directory was formatted with; none while it is a spare. */
  private List<Member> members = List.of();

  /** The servers of which its process knows that they are gone, a bit each. */
  private int knownGone;

  private long bootedNanos;

  private boolean hasEnded;

  private boolean lostPower;

  /** The disk before some earlier start of a process; by luck before which one. */
  private SimDisk.@Nullable Copy oldDisk;

  /** While the machine has that one in its place: the right disk. */
  private SimDisk.@Nullable Copy rightDisk;

  /** A process died on the old disk before it knew, and its next boot could pass for a new one. */
  private boolean diedUnaware;

  /** Whether the disk in place of the right one is of another cluster. */
  private boolean isStranger;

  /** Whether a kernel has found out that the disk is old. */
  boolean isAware;

  /** Somebody damaged its disk, so its kernel may have a reason to halt. */
  boolean isDamaged;

  /** Whether processes that begin here have only the memory without which none starts. */
  boolean hasLeastMemory;

  Program program = Program.CURRENT;

  /** A server needs room on its disk until its first start is over. */
  boolean needsRoom = true;

  boolean saysDiskIsFull;

  /**
   * Whether a change has ever made it the only voter of a group; an older disk may say so still.
   */
  boolean wasOnlyVoter;

  /** While in the future, the process gets no time. */
  long pausedUntilNanos;

  SimNode(World world, int id, SimDisk disk, SimClock clock) {
    this.world = world;
    this.id = id;
    this.disk = disk;
    this.clock = clock;
  }

  /** The node's id, from 1. */
  public int id() {
    return id;
  }

  /** The node's disk. */
  public SimDisk disk() {
    return disk;
  }

  SimClock clock() {
    return clock;
  }

  /** Whether a process gets no time at the moment. */
  public boolean isPaused() {
    return pausedUntilNanos > world.nowNanos();
  }

  /** How many processes have been started here. */
  public long lives() {
    return lives;
  }

  /** Whether the last process here ended with the machine's power, and not alone. */
  public boolean lostPower() {
    return lostPower;
  }

  /** The kernel of this world's cluster that runs here, or null. */
  public @Nullable Subject subject() {
    Process running = process;
    return running == null || isStranger ? null : running.subject();
  }

  @Nullable
  Process process() {
    return process;
  }

  /** Whether it has a data directory, and will run again if it is down. */
  public boolean isInService() {
    return !members.isEmpty() && !hasEnded;
  }

  /** Whether it is no founder, and has not joined yet. */
  public boolean isSpare() {
    return members.isEmpty();
  }

  /** The servers that it was formatted with. */
  public List<Member> members() {
    return members;
  }

  /** Makes its data directory. A server that joins gets the identity of the cluster's map. */
  void format(List<Member> servers, ClusterIdentity identity) {
    members = List.copyOf(servers);
    boolean founds = identity.lineage() == 0 && Needs.NEW_CLUSTER.test(world.plan());
    int level = founds || world.hasUpgrade() ? ClusterLevel.OLDEST : Compatibility.PROGRAM_LEVEL;
    ByteBuffer file =
        ByteBuffer.wrap(world.factory().format(world.config(this, world.newMemory(this)), level));
    if (founds || identity.lineage() != 0) {
      Superblock first = Objects.requireNonNull(SuperblockFile.read(file).newest());
      first = founds ? first.with(Superblock.NEW_CLUSTER) : first.with(identity);
      for (long sequence = 1; sequence <= 2; sequence++) {
        first.withSequence(sequence).encode(file, (int) Superblock.slotOffset(sequence));
      }
    }
    disk.install(Superblock.FILE, file.array());
  }

  /** No process starts here any more. */
  void retire() {
    hasEnded = true;
  }

  /** Its kernel has told its host that a server is gone. */
  void learnsGone(int server) {
    knownGone |= 1 << server;
  }

  /** Starts a process, unless one runs. */
  void boot() {
    if (process == null && !diedUnaware && isInService()) {
      lives++;
      knownGone = 0;
      bootedNanos = world.nowNanos();
      boolean copies = oldDisk == null || world.luck().chance(HALF, Purpose.OLD_DISK, id, lives, 0);
      if (copies) {
        copyDisk();
      }
      Process started = new Process(world, this, lives);
      process = started;
      started.start();
      Superblock found = Needs.NEW_CLUSTER.test(world.plan()) ? Witnesses.superblock(this) : null;
      if (found != null && found.awaitsFounding()) {
        started.admin(AdminOrder.FOUND_WITH_TRANSACTIONS);
      }
      world.observerOf(this).booted(this);
    }
  }

  /**
   * Whether the machine has an older copy of its disk. Its kernel has to notice when it hears
   * others, and nobody has to keep what it promises until then.
   */
  public boolean isOutdated() {
    return rightDisk != null;
  }

  /** Somebody copies the right disk, for {@link #takeOldDisk}. */
  void copyDisk() {
    if (!isOutdated()) {
      oldDisk = disk.copy();
    }
  }

  /**
   * An older copy takes the place of the disk, while no process runs.
   *
   * @param ifKnown only if every other node has heard a later start of this one
   * @return whether it did
   */
  boolean takeOldDisk(boolean ifKnown) {
    SimDisk.Copy old = oldDisk;
    if (old == null || isOutdated()) {
      return false;
    }
    SimDisk.Copy right = disk.copy();
    disk.restore(old);
    disk.losePower(); // whoever copies a disk reads what is durable
    if (ifKnown && !Witnesses.wouldRefuse(world, id)) {
      disk.restore(right);
      return false;
    }
    rightDisk = right;
    return true;
  }

  /** The disk of another cluster's node takes the place of the right one, while no process runs. */
  void takeStrangersDisk(SimDisk.Copy theirs) {
    rightDisk = disk.copy();
    disk.restore(theirs);
    isStranger = true;
  }

  /** Whether its disk was ever damaged. */
  public boolean wasDamaged() {
    return isDamaged;
  }

  /** Whether its running kernel has said that the disk is full, and not taken that back. */
  public boolean saysDiskIsFull() {
    return saysDiskIsFull;
  }

  /** What its processes run. */
  public Program program() {
    return program;
  }

  /** Whether it runs a node of another cluster. Only servers reach it, and no oracle watches it. */
  boolean isStranger() {
    return isStranger;
  }

  /** The right disk is back. */
  void takeRightDisk() {
    SimDisk.Copy right = rightDisk;
    if (right != null) {
      disk.restore(right);
      rightDisk = null;
      isStranger = false;
      diedUnaware = false;
      isAware = false;
    }
  }

  /** The process dies, if one runs; the machine goes on, or by luck loses power too. */
  public void crash() {
    if (process != null) {
      end(world.luck().chance(HALF, Purpose.CRASH_POINT, id, lives, -2));
    }
  }

  /** The process dies, if one runs; the machine goes on. */
  void kill() {
    if (process != null) {
      end(false);
    }
  }

  /** The machine loses power. */
  void losePower() {
    end(true);
  }

  /** The machine dies for good. Nobody watches a stranger, so the right node dies after it. */
  void destroy() {
    retire();
    losePower();
    if (isStranger) {
      takeRightDisk();
      losePower();
    }
  }

  private void end(boolean losesPower) {
    Process dying = process;
    diedUnaware = isOutdated() && !isAware;
    if (dying != null && !isStranger) {
      world.observer().dying(this, dying.subject(), losesPower);
    }
    process = null;
    lostPower = losesPower;
    pausedUntilNanos = 0;
    if (dying != null) {
      dying.end();
    }
    if (losesPower) {
      disk.losePower();
    } else {
      disk.crash();
    }
    world.processEnded(this);
  }

  @Override
  public long bootId() {
    Process running = process;
    return running == null || running.isPaused() ? 0 : running.subject().bootId();
  }

  /** Of two founders the lower id dials. A server that joined dials all lower ids that it knows. */
  @Override
  public boolean connectsTo(int peer) {
    int founders = world.plan().cluster().founders();
    boolean dials = id > founders ? peer < id : peer > id && peer <= founders;
    return !dials || (isMember(peer) && ((knownGone & 1 << peer) == 0 || dialsGoneServers()));
  }

  /** As the runtime does, after its start and then every 5 s: one that runs again must hear it. */
  private boolean dialsGoneServers() {
    return (world.nowNanos() - bootedNanos) % GONE_DIAL_NANOS < GONE_DIAL_NANOS / 25;
  }

  private boolean isMember(int server) {
    for (Member member : members) {
      if (member.node() == server) {
        return true;
      }
    }
    return false;
  }

  @Override
  public @Nullable HandshakeClaim claim() {
    Process running = process;
    return running == null ? null : running.subject().inputs().claim();
  }

  @Override
  public void peerUp(int peer, long bootId) {
    Process running = process;
    if (running != null) {
      running.arrived(Input.PEER_UP, peer, bootId, Input.NO_BYTES);
    }
  }

  @Override
  public void greeted(HandshakeClaim peer, boolean isUp) {
    Process running = process;
    if (running != null) {
      int code = isUp ? Input.PEER_UP : Input.GREETED;
      running.arrived(code, peer.node(), peer.bootId(), peer.encode());
    }
  }

  @Override
  public void peerDown(int peer) {
    Process running = process;
    if (running != null) {
      running.arrived(Input.PEER_DOWN, peer, 0, Input.NO_BYTES);
    }
  }

  @Override
  public void sendSpace(int peer, int bytes) {
    Process running = process;
    if (running != null) {
      running.arrived(Input.SEND_SPACE, peer, bytes, Input.NO_BYTES);
    }
  }

  @Override
  public void receiving(int peer, long nanos) {
    Process running = process;
    if (running != null) {
      running.arrived(Input.RECEIVING, peer, nanos, Input.NO_BYTES);
    }
  }

  @Override
  public void message(int peer, byte[] frame) {
    Process running = process;
    if (running != null) {
      running.arrived(Input.MESSAGE, peer, 0, frame);
    }
  }

  @Override
  public void datagram(int peer, byte[] payload) {
    Process running = process;
    if (running != null) {
      running.arrived(Input.DATAGRAM, peer, 0, payload);
    }
  }

  @Override
  public boolean listens() {
    return process != null && !isStranger;
  }

  @Override
  public long nextConnection() {
    Process running = process;
    return running == null ? 0 : running.nextConnection();
  }

  @Override
  public void connectionOpened(ClientConnection connection) {
    Process running = process;
    if (running != null) {
      running.connectionOpened(connection);
    }
  }

  @Override
  public void connectionClosed(ClientConnection connection) {
    Process running = process;
    if (running != null) {
      running.connectionClosed(connection);
    }
  }

  @Override
  public void request(ClientConnection connection, byte[] frame) {
    Process running = process;
    if (running != null) {
      running.request(connection, frame);
    }
  }

  /** What its monotonic clock shows now. */
  public long clockNanos() {
    return clock().monotonicNanos(world.nowNanos());
  }

  /** What its wall clock shows now. */
  public long clockMillis() {
    return clock().wallMillis(world.nowNanos());
  }

  /** Records each process that boots from now on. */
  public void recordProcesses(Consumer<ProcessRecording> listener) {
    recordings = listener;
  }
}
