package io.apexkv.sim.page;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.run.Watcher;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * Writes down what happens in one run. Times are world time, in nanoseconds; nodes count from 1.
 */
public final class RunRecorder implements Watcher {

  /** What a node is to a group. The first two hold for the whole process. */
  enum State {
    DEAD,
    RECOVERING,
    FOLLOWER,
    PRE_CANDIDATE,
    CANDIDATE,
    LEADER,
    NO_REPLICA
  }

  /** A fault that began, and whom it struck (bit 0 is node 1). */
  record Struck(long atNanos, Fault fault, int nodes) {

    /** When it is over: what the safety phase began ends with it at the latest. */
    long endNanos(Plan plan) {
      long until = Math.max(atNanos, fault.untilNanos());
      return atNanos < plan.safetyNanos() ? Math.min(until, plan.safetyNanos()) : until;
    }
  }

  /** One line of a story that the run's owner tells. */
  public record Note(long atNanos, boolean isFault, String text) {}

  /** Unless empty, it replaces the story about Raft. */
  List<Note> story = List.of();

  /** (time, node, group, state, term): a replica changed. */
  final Rows states = new Rows(5);

  /** (time, node, group, commit index). */
  final Rows commits = new Rows(4);

  /** (time, node, group, term, candidate's node): a vote was given, perhaps in memory only. */
  final Rows votes = new Rows(5);

  /** (time, node, group, term, candidate's node): a node restarted without a vote that it gave. */
  final Rows lostVotes = new Rows(5);

  /** (time, node, group, term, last index before, last index after): a replica is back. */
  final Rows restarts = new Rows(6);

  /** (time, node): a write of the log became durable. */
  final Rows writes = new Rows(2);

  /** (invoked, returned or -1, node that was asked or answered or 0), by operation. */
  final Rows operations = new Rows(3);

  /** (time, node, 1 if the machine lost power): a process that was alive died. */
  final Rows deaths = new Rows(3);

  final List<Struck> faults = new ArrayList<>();
  final FrameLog frames = new FrameLog();
  final RequestLog requests = new RequestLog();

  /** Null in a run of kernels. */
  final @Nullable GuestLog guest;

  private @Nullable World world;
  private Replica[][] replicas = {};

  /** By group: the node of each replica that was seen. Votes name replicas. */
  private final List<TreeMap<Long, Integer>> hosts = new ArrayList<>();

  private long[] operationClients = new long[64];

  private int lastInvoked = -1;
  private long lastInvokedEvent;
  private long answerEvent = -1;
  private int answerClient;
  private int answerNode;

  /** What was last written down of a replica. */
  private static final class Replica {
    State traced = State.FOLLOWER;
    State state = State.DEAD;
    long life;
    long id;
    long term;
    long vote;
    long commit;
    long last;
  }

  /** Nothing has happened. */
  public RunRecorder() {
    this(null);
  }

  /** Nothing has happened; with a log, the run is one of guests. */
  public RunRecorder(@Nullable GuestLog guest) {
    this.guest = guest;
  }

  /** Lets the page explain a failure with these lines. */
  public void explain(List<Note> notes) {
    story = notes;
  }

  @Override
  public void begins(World begun) {
    world = begun;
    int groups = begun.plan().cluster().groups() + 1; // group 0 stores the cluster map
    replicas = new Replica[begun.size()][groups];
    for (int i = 0; i < groups; i++) {
      hosts.add(new TreeMap<>());
    }
    for (Replica[] row : replicas) {
      for (int i = 0; i < groups; i++) {
        row[i] = new Replica();
      }
    }
  }

  private World world() {
    World known = world;
    if (known == null) {
      throw new IllegalStateException("a recorder is told the world in which it records");
    }
    return known;
  }

  private long now() {
    return world().nowNanos();
  }

  @Override
  public void booted(SimNode node) {
    everyReplica(node, State.RECOVERING);
  }

  @Override
  public void died(SimNode node) {
    if (replicas[node.id() - 1][1].state != State.DEAD) {
      deaths.add(now(), node.id(), node.lostPower() ? 1 : 0);
    }
    everyReplica(node, State.DEAD);
    if (guest != null) {
      guest.died(now(), node.id());
    }
  }

  private void everyReplica(SimNode node, State state) {
    Replica[] row = replicas[node.id() - 1];
    for (int group = 0; group < row.length; group++) {
      Replica replica = row[group];
      replica.traced = State.FOLLOWER;
      if (replica.state != state) {
        becomes(node, group, replica, state, replica.term);
      }
    }
  }

  private void becomes(SimNode node, int group, Replica replica, State state, long term) {
    replica.state = state;
    replica.term = term;
    states.add(now(), node.id(), group, state.ordinal(), term);
  }

  @Override
  public void traced(SimNode node, Trace event, long group, long first, long second) {
    State state =
        switch (event) {
          case FOLLOWER -> State.FOLLOWER;
          case PRE_CANDIDATE -> State.PRE_CANDIDATE;
          case CANDIDATE -> State.CANDIDATE;
          case LEADER -> State.LEADER;
          default -> State.DEAD;
        };
    if (state != State.DEAD) {
      replicas[node.id() - 1][(int) group].traced = state;
    }
  }

  @Override
  public void flushed(SimNode node) {
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0) {
      return;
    }
    Replica[] row = replicas[node.id() - 1];
    if (subject.firstGroup() > 0 && row[0].state != State.NO_REPLICA) {
      becomes(node, 0, row[0], State.NO_REPLICA, 0);
    }
    for (int group = subject.firstGroup(); group < row.length; group++) {
      shows(node, group, row[group], subject.replica(group));
    }
  }

  private void shows(SimNode node, int group, Replica replica, ReplicaView view) {
    long term = view.term();
    long vote = view.votedFor();
    long last = view.lastIndex();
    long id = guest == null ? view.replica() : node.id();
    boolean isSame = id != 0 && id == replica.id;
    if (!isSame) {
      replica.id = id;
      hosts.get(group).put(id, node.id());
    }
    if (replica.life != node.lives()) {
      if (isSame) {
        restarts.add(now(), node.id(), group, term, replica.last, last);
        if (replica.vote != 0
            && (term < replica.term || (term == replica.term && vote != replica.vote))) {
          lostVotes.add(now(), node.id(), group, replica.term, host(group, replica.vote));
        }
      }
      replica.vote = vote;
      replica.term = term;
      replica.life = node.lives();
      replica.commit = 0;
    }
    State state = replica.traced;
    if (id == 0) {
      state = State.NO_REPLICA;
    } else if (view.leads()) {
      state = State.LEADER;
    } else if (state == State.LEADER) {
      state = State.FOLLOWER;
    }
    if (vote != replica.vote || (term != replica.term && vote != 0)) {
      replica.vote = vote;
      if (vote != 0) {
        votes.add(now(), node.id(), group, term, host(group, vote));
      }
    }
    if (state != replica.state || term != replica.term) {
      becomes(node, group, replica, state, term);
    }
    long commit = view.commitIndex();
    if (commit != replica.commit) {
      replica.commit = commit;
      commits.add(now(), node.id(), group, commit);
    }
    replica.last = last;
  }

  private long host(int group, long replica) {
    return hosts.get(group).getOrDefault(replica, (int) replica);
  }

  @Override
  public void becameDurable(SimNode node, FileId file, long offset, int length) {
    if (file.kind() == FileId.Kind.WAL) {
      writes.add(now(), node.id());
    }
  }

  @Override
  public void struck(Fault fault, int nodes) {
    faults.add(new Struck(now(), fault, nodes));
  }

  @Override
  public void struckLate(Fault fault, int nodes) {
    struck(fault, nodes);
  }

  @Override
  public void peerFrame(int from, int to, long sentNanos, byte[] frame, Fate fate) {
    frames.add(from, to, sentNanos, now(), frame, fate);
  }

  @Override
  public void invoked(int operation, int process) {
    operations.add(now(), -1, 0);
    if (operation == operationClients.length) {
      operationClients = Arrays.copyOf(operationClients, 2 * operation);
    }
    operationClients[operation] = process >> 8;
    lastInvoked = operation;
    lastInvokedEvent = world().queue().happened();
  }

  /** A request that leaves in the event of an invocation is that operation's. */
  @Override
  public void requestSent(ClientConnection connection, byte[] frame) {
    int client = connection.client();
    int node = connection.node();
    if (guest == null) {
      requests.sent(now(), connection.serial(), client, node, frame);
    }
    if (lastInvoked >= 0
        && lastInvokedEvent == world().queue().happened()
        && operationClients[lastInvoked] == client) {
      operations.set(lastInvoked, 2, node);
    }
  }

  @Override
  public void answerArrived(ClientConnection connection, byte[] frame) {
    requests.received(now(), connection.serial(), frame);
    answerEvent = world().queue().happened();
    answerClient = connection.client();
    answerNode = connection.node();
  }

  @Override
  public void connectionClosed(ClientConnection connection) {
    requests.closed(now(), connection.serial());
  }

  /** A return in the event of an answer is due to it. */
  @Override
  public void returned(int operation) {
    operations.set(operation, 1, now());
    boolean answered =
        answerEvent == world().queue().happened() && operationClients[operation] == answerClient;
    if (answered) {
      operations.set(operation, 2, answerNode);
    }
  }
}
