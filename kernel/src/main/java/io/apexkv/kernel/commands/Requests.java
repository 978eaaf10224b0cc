package io.apexkv.kernel.commands;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.peer.PeerReceiver;
import io.apexkv.kernel.replica.UserFence;
import io.apexkv.kernel.route.Forwards;
import io.apexkv.kernel.route.ReplicaReads;
import io.apexkv.kernel.route.Retry;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.txn.StepCalls;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Dispatches client requests, direct or forwarded by a peer. It records the origin, consults the
 * {@link Authorizer}, and passes each request to its {@link CommandHandler}.
 */
public final class Requests implements PeerReceiver, Retry {

  private final KernelClock clock;
  private final Lifecycle life;
  private final Admission admission;
  private final Answers answers;
  private final Forwards forwards;
  private final ReplicaReads replicaReads;
  private final StepCalls steps;
  private final UserFence fence;
  private final Authorizer authorizer;
  private final KeyRequests keys;
  private final List<CommandHandler> others;
  private final Request request = new Request();

  /** By peer: the highest forward number seen. Numbers up to it are duplicates. */
  private final LongLongMap lastForwards = new LongLongMap(0);

  /** The number of requests so far. */
  private long arrivals;

  public Requests(
      KernelClock clock,
      Lifecycle life,
      Admission admission,
      Answers answers,
      Forwards forwards,
      ReplicaReads replicaReads,
      StepCalls steps,
      UserFence fence,
      Authorizer authorizer,
      KeyRequests keys,
      List<CommandHandler> others) {
    this.clock = clock;
    this.life = life;
    this.admission = admission;
    this.answers = answers;
    this.forwards = forwards;
    this.replicaReads = replicaReads;
    this.steps = steps;
    this.fence = fence;
    this.authorizer = authorizer;
    this.keys = keys;
    this.others = others;
  }

  /** A frame from a client's own connection. */
  public void fromClient(long origin, ByteBuffer frame, int offset, int length) {
    Connection connection = admission.connection(origin);
    if (connection == null) {
      return; // closed in this same batch: nobody is left to answer
    }
    boolean anyOrder = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_REDIRECT) != 0;
    connection.isOfLibrary = anyOrder;
    long answerNumber = anyOrder ? 0 : ++connection.orderedRequests;
    request.begin(clock.nowNanos(), origin, answerNumber, frame, offset, length);
    if (answers.refuses(request, ClientFrame.flagsProblem(frame, offset))) {
      return;
    }
    if (connection.permissions.isUnlimited()) {
      handle(frame, offset, length);
    } else if (!answers.refuses(request, authorizer.refusal(connection, frame, offset, length))) {
      handleLimited(frame, offset, length);
    }
  }

  /** The flag or the owner has to be in the frame, because that may be forwarded or held. */
  private void handleLimited(ByteBuffer frame, int offset, int length) {
    ByteBuffer owned = authorizer.withOwner(offset);
    if (owned != null) {
      handle(owned, 0, length);
    } else if (authorizer.reachesLease()) {
      ByteBuffer copy = KeySpan.copyOf(frame, offset, length);
      ClientFrame.addFlag(copy, 0, ClientFrame.FLAG_NAMES_LEASES);
      handle(copy, 0, length);
    } else {
      handle(frame, offset, length);
    }
  }

  /** A client's frame that a peer forwarded to this node, or the answer to one of this node's. */
  @Override
  public @Nullable FrameError accept(
      long nowNanos, int peer, ByteBuffer buffer, int offset, int length) {
    int body = offset + PeerFrame.HEADER_BYTES;
    int frame = body + Forward.FIXED_BYTES;
    int frameBytes = offset + length - frame;
    if (frameBytes < ClientFrame.HEADER_BYTES) {
      return FrameError.BODY;
    }
    if (ClientFrame.lengthOf(buffer, frame, frameBytes) == frameBytes) {
      long forward = Forward.forward(buffer, body);
      if (PeerFrame.kind(buffer, offset) == PeerFrame.FORWARD_ANSWER) {
        if (!replicaReads.answered(peer, forward, buffer, frame, frameBytes)
            && !steps.answered(peer, forward, buffer, frame, frameBytes)) {
          forwards.answered(peer, forward, buffer, frame, frameBytes);
        }
      } else if (isNew(peer, forward, Forward.receiverBoot(buffer, body))
          && admission.connection(-peer) != null) {
        request.begin(clock.nowNanos(), -peer, forward, buffer, frame, frameBytes);
        request.term = PeerFrame.term(buffer, offset);
        request.stream = Forward.stream(buffer, body);
        if (!answers.refuses(request, fencingError(PeerFrame.usersIndex(buffer, offset)))) {
          handle(buffer, frame, frameBytes);
        }
      }
    }
    return null;
  }

  /**
   * The error for a request that an outdated user table has authorized, or null. A transaction's
   * steps are exempt, because its locks must be released.
   */
  private @Nullable String fencingError(long usersIndex) {
    return fence.rejects(usersIndex) && request.command != ClientCommand.TXN_STEP
        ? "BUSY: this node had missed a change of the users; send the request again"
        : null;
  }

  /** Whether a peer's frame was sent to this boot of the node, and comes for the first time. */
  private boolean isNew(int peer, long forward, long receiverBoot) {
    if (receiverBoot != life.bootCounter() || forward <= lastForwards.get(peer)) {
      return false;
    }
    lastForwards.put(peer, forward);
    return true;
  }

  @Override
  public void again(Request waited, ByteBuffer frame, int length) {
    if (!admission.hasLeft(waited.origin)) {
      waited.copyTo(request);
      request.hasWaited = true;
      handle(frame, 0, length);
    }
  }

  private void handle(ByteBuffer frame, int offset, int length) {
    request.arrival = ++arrivals;
    if (keys.handle(request, frame, offset, length)) {
      return;
    }
    for (int i = 0; i < others.size(); i++) {
      if (others.get(i).handle(request, frame, offset, length)) {
        return;
      }
    }
    String code = Integer.toHexString(request.command);
    answers.error(request, "UNSUPPORTED: no command has code 0x" + code);
  }
}
