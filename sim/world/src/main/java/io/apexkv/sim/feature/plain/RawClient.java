package io.apexkv.sim.feature.plain;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.client.Journal;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.Reply;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.SimRequest;
import io.apexkv.sim.client.Values;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.marks.Exemption;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.Subject;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A client without a session. It pipelines plain commands on one connection and never sends one
 * twice. If it can't know an outcome, it counts it as UNKNOWN. Some of its requests allow
 * redirects. Others must be forwarded and answered in their order.
 *
 * <p>Besides the shared keys it uses private ones, which no other connection touches. For those,
 * the order of requests on the connection decides what every answer must be ({@link
 * ConnectionOrder}).
 */
final class RawClient extends SimClient implements ClientPort {

  private static final long MILLI = 1_000_000L;
  private static final long PATIENCE_NANOS = 1_500 * MILLI;

  /** For an ordered request: its node may wait for a leader. */
  private static final long LONG_PATIENCE_NANOS = 3_000 * MILLI;

  private static final int PRIVATE_KEY_USES = 24;

  /** Requests that may follow a request for a private key at once, in slots beyond the window. */
  private static final int MAX_BURST = 3;

  /**
   * A request under way.
   *
   * @param ordered whether it is to be answered in its turn
   * @param term of its group's leader when it was sent, 0 if there was none
   */
  private record Pending(
      int sequence, int slot, SimRequest request, int operation, boolean ordered, long term) {}

  private final Placement placement;
  private final Journal journal;
  private final ConnectionOrder order;
  private final PrivateKeys privateKeys;
  private final int client;
  private final boolean readsAtReplicas;
  private final boolean usesAllForms;
  private final RequestGenerator requests;
  private final int window;
  private final List<Pending> pending = new ArrayList<>();
  private final boolean[] idle;

  private @Nullable ClientConnection connection;
  private boolean connected;
  private boolean moving;
  private int node;
  private int nextSequence;
  private int privateKey = -1;
  private int privateKeyUses;
  private long attempts;

  /** A client with a number below all others' count, from 0. */
  RawClient(
      World world, Journal journal, ConnectionOrder order, PrivateKeys privateKeys, int client) {
    super(world);
    placement = world.plan().cluster().placement();
    this.journal = journal;
    this.order = order;
    this.privateKeys = privateKeys;
    this.client = client;
    usesAllForms =
        sendsUncommonRequests()
            && world.luck().below(2, Purpose.WORKLOAD, 100 + client, 0, 12) == 0;
    this.readsAtReplicas = world.plan().readsAtReplicas();
    this.requests = new RequestGenerator(world.plan(), world.luck(), client);
    this.window = world.plan().workload().window();
    this.idle = new boolean[window + MAX_BURST];
    this.node = 1 + client % world.size();
  }

  @Override
  public void start() {
    for (int slot = 0; slot < window; slot++) {
      idle[slot] = true;
    }
    reconnect(MILLI);
  }

  @Override
  public int pending() {
    return pending.size();
  }

  private void reconnect(long delayNanos) {
    connection = null;
    connected = false;
    moving = false;
    privateKey = -1;
    world.after(
        delayNanos,
        () -> {
          if (!isStopped()) {
            attempts++;
            connection = world.clients().connect(client, node, this);
          }
        });
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // an older connection's news are no news
  public void connected(ClientConnection made) {
    if (made == connection) {
      connected = true;
      for (int slot = 0; slot < window; slot++) {
        if (idle[slot]) {
          think(slot, 0);
        }
      }
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public void disconnected(ClientConnection lost) {
    if (lost == connection) {
      abandon();
      node = 1 + (int) below(world.size(), 1);
      reconnect(MILLI + below(30 * MILLI, 2));
    }
  }

  /** What was under way is UNKNOWN, and never sent again. */
  private void abandon() {
    for (Pending each : pending) {
      journal.unknown(each.operation);
      order.unknown(each.request.key(), each.operation);
      idle[each.slot] = true;
    }
    pending.clear();
    order.ended(client);
  }

  private void think(int slot, long moreNanos) {
    idle[slot] = false;
    long pauseNanos = moreNanos + budgetPauseNanos();
    world.after(requests.thinkNanos(world.nowNanos()) + pauseNanos, () -> issue(slot));
  }

  private void issue(int slot) {
    ClientConnection to = connection;
    if (isStopped() || !connected || moving || to == null) {
      idle[slot] = true;
      moveIfDrained();
      return;
    }
    SimRequest request =
        usesPrivateKey() ? requests.nextOn(privateKey()) : requests.next(world.nowNanos());
    send(to, slot, request);
    if (usesAllForms
        && request.key() == privateKey
        && pending.stream().allMatch(each -> each.slot < window)) {
      for (int extra = (int) below(MAX_BURST + 1, 13); extra > 0; extra--) {
        send(to, window + extra - 1, requests.nextOn(privateKey));
      }
    }
  }

  private void send(ClientConnection to, int slot, SimRequest request) {
    int sequence = nextSequence++;
    int operation = journal.invoke(client << 8 | slot, request);
    boolean ordered = isOrdered(request.key());
    long term = leaderTerm(request.key());
    pending.add(new Pending(sequence, slot, request, operation, ordered, term));
    RequestForm form = formOf(request);
    order.sent(request, operation);
    if (!ordered && request.kind() == SimRequest.Kind.GET && form.mayBeOvertaken()) {
      order.allowOvertaking(request.key(), operation);
    }
    if (ordered) {
      order.queued(client, sequence);
    }
    byte[] plain = RawFrames.request(request, sequence, ordered, readFlag(request));
    world.clients().request(to, pipelined(form.request(request, plain, placement)));
    long patienceNanos = ordered ? LONG_PATIENCE_NANOS : PATIENCE_NANOS;
    world.after(patienceNanos, () -> loseIfUnanswered(to, sequence));
  }

  /** Asks for a receipt, if the plan and the request allow that. */
  private byte[] pipelined(byte[] frame) {
    ByteBuffer header = ByteBuffer.wrap(frame.clone());
    ClientFrame.addFlag(header, 0, ClientFrame.FLAG_PIPELINED);
    boolean asks = world.plan().workload().has(ExtraWorkload.RECEIPTS);
    return asks && ClientFrame.flagsProblem(header, 0) == null ? header.array() : frame;
  }

  /**
   * Whether a request is to be answered in its turn. Between those that are and those that are not
   * there is no order, so all requests to a private key are of one kind.
   */
  private boolean isOrdered(int key) {
    long draw =
        key < world.plan().workload().keys()
            ? below(1_000_000, 4)
            : world.luck().below(1_000_000, Purpose.WORKLOAD, 100 + client, key, 9);
    return draw < world.plan().workload().forwardPerMillion();
  }

  /** Such a read has no order with others of its connection, so private keys get none. */
  private int readFlag(SimRequest request) {
    boolean atReplica =
        readsAtReplicas
            && request.kind() == SimRequest.Kind.GET
            && request.key() < world.plan().workload().keys()
            && below(2, 10) == 0;
    return atReplica ? ClientFrame.FLAG_REPLICA : 0;
  }

  private RequestForm formOf(SimRequest request) {
    if (!usesAllForms || readFlag(request) != 0) {
      return RequestForm.PLAIN;
    }
    List<RequestForm> forms = RequestForm.of(request);
    return forms.get((int) below(forms.size(), 11));
  }

  private boolean usesPrivateKey() {
    return below(3, 5) == 0;
  }

  private int privateKey() {
    if (privateKey < 0 || privateKeyUses == 0 || order.isUnsure(privateKey)) {
      privateKey = privateKeys.next();
      privateKeyUses = PRIVATE_KEY_USES;
    }
    privateKeyUses--;
    return privateKey;
  }

  @SuppressWarnings("ReferenceEquality")
  private void loseIfUnanswered(ClientConnection to, int sequence) {
    if (to == connection && find(sequence) >= 0) {
      world.clients().closeFromClient(to);
      abandon();
      node = 1 + (int) below(world.size(), 1);
      reconnect(MILLI);
    }
  }

  private int find(int sequence) {
    for (int i = 0; i < pending.size(); i++) {
      if (pending.get(i).sequence == sequence) {
        return i;
      }
    }
    return -1;
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public void received(ClientConnection from, byte[] frame) {
    if (from != connection) {
      return;
    }
    ByteBuffer answer = ByteBuffer.wrap(frame);
    int found = find(ClientFrame.sequence(answer, 0));
    if (found < 0) {
      throw new Violation("client-protocol", "an answer to no request of client " + client);
    }
    if (ClientFrame.command(answer, 0) == ClientAnswer.RECEIPT) {
      journal.receipted(pending.get(found).operation);
      return;
    }
    Pending answered = pending.remove(found);
    if (answered.ordered) {
      order.answered(client, answered.sequence);
    }
    long pause =
        answered(answered, RequestForm.plainAnswer(answer)) ? 0 : 5 * MILLI + below(20 * MILLI, 6);
    if (answered.slot < window) {
      think(answered.slot, pause);
    }
    moveIfDrained();
  }

  /** Writes down an answer; false if the request failed. */
  private boolean answered(Pending pending, ByteBuffer answer) {
    SimRequest request = pending.request;
    int operation = pending.operation;
    int key = request.key();
    Reply reply = Reply.of(answer, request, world);
    if (reply.word() == Reply.Word.REDIRECT) {
      redirected(pending, RawFrames.text(answer));
      return false;
    }
    reply.enter(journal, operation, request);
    requests.saw(request, reply);
    world.exempts(Exemption.OVERTAKEN_GET, reply.served() && order.passesGets(key, operation));
    switch (reply.word()) {
      case VALUE -> {
        order.read(key, operation, reply.value());
        if (pending.ordered && pending.term > 0 && leaderTerm(key) > pending.term) {
          world.mark(PlainFeature.READ_OUTLIVED_ITS_LEADER);
        }
      }
      case ABSENT -> {
        if (request.kind() == SimRequest.Kind.GET) {
          order.read(key, operation, SimRequest.ABSENT);
        } else {
          order.deleted(key, operation, false);
        }
      }
      case OK -> order.ok(key, operation);
      case NOT_SWAPPED -> order.casFailed(key, operation);
      default -> error(pending, reply.detail());
    }
    return reply.served();
  }

  private void redirected(Pending pending, String address) {
    if (pending.ordered) {
      order.redirected(client, pending.sequence);
    }
    node = world.nodeAt(address);
    if (leads(node, pending.request.key())) {
      journal.elsewhere(pending.operation);
    } else {
      journal.failed(pending.operation);
    }
    order.failed(pending.request.key(), pending.operation);
    moving = true;
  }

  private boolean leads(int id, int key) {
    return termLedBy(id, key) > 0;
  }

  /** The term in which a node leads a key's group, 0 if it does not. */
  private long termLedBy(int id, int key) {
    Subject subject = world.node(id).subject();
    if (subject == null || subject.bootId() == 0) {
      return 0;
    }
    ReplicaView replica = subject.replica(Values.groupOf(key, placement));
    return replica.leads() ? replica.term() : 0;
  }

  /** The latest term in which somebody leads a key's group, 0 if nobody does. */
  private long leaderTerm(int key) {
    long term = 0;
    for (int id = 1; id <= world.size(); id++) {
      term = Math.max(term, termLedBy(id, key));
    }
    return term;
  }

  private void error(Pending pending, String message) {
    ErrorWord word = RawFrames.errorWord(message);
    if (ErrorCause.LEADERSHIP_LOST.matches(message)) {
      world.mark(PlainFeature.READ_WAITED_FOR_DEPOSED_LEADER);
    }
    if (!word.failed()) {
      order.unknown(pending.request.key(), pending.operation);
      return;
    }
    order.failed(pending.request.key(), pending.operation);
    boolean elsewhere =
        word == ErrorWord.NO_LEADER || word == ErrorWord.RECOVERING || word == ErrorWord.STOPPING;
    if (elsewhere && below(2, 7) == 0) {
      node = 1 + (int) below(world.size(), 8);
      moving = true;
    }
  }

  /** A client that moves to another node first waits for what it has under way. */
  private void moveIfDrained() {
    ClientConnection from = connection;
    if (moving && pending.isEmpty() && from != null) {
      world.clients().closeFromClient(from);
      reconnect(MILLI);
    }
  }

  private long below(long bound, int what) {
    long moment = attempts << 32 | nextSequence;
    return world.luck().below(bound, Purpose.WORKLOAD, 100 + client, moment, what);
  }
}
