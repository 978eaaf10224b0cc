package io.apexkv.kernel.commands;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LeaseStep;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/**
 * Admits {@link LeaseStep}s at a leader. If the links that a step asks for exist, it needs no log
 * entry: a deposed leader may still see a link, but that only delays a proxy's end. That a link is
 * absent is decided only in the log.
 */
public final class LeaseStepRequests implements CommandHandler {

  private static final int LINK_SLOT_BYTES =
      Items.bytes(HiddenKeys.BYTES, LeaseLink.BYTES)
          + Items.EXPIRY_SLOT_BYTES
          + Items.LEASE_SLOT_BYTES;

  private final Answers answers;
  private final Routes routes;
  private final Proposal proposal = new Proposal();
  private final MemoryDemand growth = new MemoryDemand();
  private final ValueRef link = new ValueRef();

  public LeaseStepRequests(Answers answers, Routes routes) {
    this.answers = answers;
    this.routes = routes;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    if (request.command != ClientCommand.TXN_STEP
        || !request.forwarded()
        || length < TxnStep.ENTRY + TxnStep.BODY) {
      return false;
    }
    ByteBuffer entry = frame.slice(offset + TxnStep.ENTRY, length - TxnStep.ENTRY);
    if (!isWellFormed(entry)) {
      return false;
    }
    GroupService group = routes.findOrRefuse(request, frame, offset);
    int step = TxnStep.step(entry, 0);
    if (group == null
        || routes.dispatch(request, group, false, frame, offset, length) != Route.HERE
        || isAnswered(request, group, entry)
        || answers.refuses(request, problem(group, entry))) {
      return true;
    }
    proposal.set(EntryCodec.COMMAND, entry, 0, entry.capacity());
    proposal.flags(EntryCodec.NEEDS_SYNC | EntryCodec.LEASES_ACROSS);
    if ((step == LeaseStep.LINK || step == LeaseStep.PROXY) && !has(group, TxnStep.id(entry, 0))) {
      growth.set(MemoryDemand.Kind.VALUE, LINK_SLOT_BYTES, LINK_SLOT_BYTES);
    } else {
      growth.none();
    }
    group.writes().add(request, proposal, growth);
    return true;
  }

  private static boolean isWellFormed(ByteBuffer entry) {
    int bytes = entry.capacity() - TxnStep.BODY;
    long lease = TxnStep.id(entry, 0);
    return LogEntry.session(entry, 0) == 0
        && LogEntry.isTxnStep(entry, 0)
        && switch (TxnStep.step(entry, 0)) {
          case LeaseStep.LINK -> bytes > 0 && bytes <= Items.MAX_KEY_BYTES && lease >= 0;
          case LeaseStep.PROXY ->
              bytes == LeaseLink.BYTES
                  && LeaseLink.isProxy(lease)
                  && LeaseLink.decode(entry, TxnStep.BODY).proxy() == lease;
          case LeaseStep.POLL ->
              bytes > 0 && bytes % Long.BYTES == 0 && bytes <= Long.BYTES * LeaseStep.MAX_POLLED;
          case LeaseStep.END -> bytes == 0 && LeaseLink.isProxy(lease);
          default -> false;
        };
  }

  /** Answers a step whose links all exist, and need no change. */
  private boolean isAnswered(Request request, GroupService group, ByteBuffer entry) {
    int step = TxnStep.step(entry, 0);
    if (step == LeaseStep.POLL) {
      return isPolled(request, group, entry.slice(TxnStep.BODY, entry.capacity() - TxnStep.BODY));
    }
    if (step == LeaseStep.END || !has(group, TxnStep.id(entry, 0))) {
      return false;
    }
    if (step == LeaseStep.LINK) {
      answers.results(request, LeaseLink.of(link).encode(), 0, LeaseLink.BYTES);
      return true;
    }
    boolean isCurrent = link.expiryField() == LeaseLink.decode(entry, TxnStep.BODY).proxyEnd();
    if (isCurrent) {
      answers.empty(request, ClientAnswer.OK);
    }
    return isCurrent;
  }

  private boolean isPolled(Request request, GroupService group, ByteBuffer proxies) {
    long nowMillis = group.state().sessions().logTimeMillis();
    ByteBuffer results = ByteBuffer.allocate(proxies.capacity());
    while (proxies.hasRemaining()) {
      long millis = LeaseLink.poll(group.state().engine(), proxies.getLong(), nowMillis, link);
      if (millis == 0) {
        return false;
      }
      results.putLong(millis);
    }
    answers.results(request, results, 0, results.capacity());
    return true;
  }

  private boolean has(GroupService group, long lease) {
    long nowMillis = group.state().sessions().logTimeMillis();
    return LeaseLink.find(group.state().engine(), lease, nowMillis, link);
  }

  /** During a backup's pause no proxy ends, or the backup could have the lease without its keys. */
  private static @Nullable String problem(GroupService group, ByteBuffer entry) {
    Engine engine = group.state().engine();
    if (group.gate().isPaused()) {
      return ErrorCause.TXN_CONFLICT.message();
    }
    return TxnStep.step(entry, 0) == LeaseStep.LINK
        ? LostKeys.errorOf(engine, entry, TxnStep.BODY, entry.capacity() - TxnStep.BODY)
        : null;
  }
}
