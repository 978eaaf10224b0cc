package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.state.TransactionEntry;
import io.apexkv.kernel.state.TxnRecords;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.txn.TxnCoordinator;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.TxnDecision;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/**
 * Admits the steps of two-phase commit to a leader's log. Only PREPARE, DECIDE and FUSED need free
 * memory. The others count as deletions, so that a full node still unlocks keys.
 */
public final class TxnStepRequests implements CommandHandler {

  private final int node;
  private final int maxValueBytes;
  private final Answers answers;
  private final Routes routes;
  private final MapService maps;
  private final TxnCoordinator coordinator;
  private final TransactionEntry part;
  private final Proposal proposal = new Proposal();
  private final MemoryDemand growth = new MemoryDemand();

  /** Whether the current step needs {@link EntryCodec#SLICED}. */
  private boolean isSliced;

  public TxnStepRequests(
      Config config, Answers answers, Routes routes, MapService maps, TxnCoordinator coordinator) {
    this.answers = answers;
    this.routes = routes;
    this.maps = maps;
    this.coordinator = coordinator;
    node = config.node();
    maxValueBytes = config.limits().maxValueBytes();
    part = new TransactionEntry(config.limits());
    part.clauses().allowLinks();
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    if (request.command != ClientCommand.TXN_STEP || !request.forwarded()) {
      return false;
    }
    int entry = offset + TxnStep.ENTRY;
    int bodyBytes = length - TxnStep.ENTRY - TxnStep.BODY;
    if (!isWellFormed(request, frame, entry, bodyBytes)) {
      answers.error(request, "MALFORMED: this is no step of two-phase commit");
      return true;
    }
    GroupService group = routes.findOrRefuse(request, frame, offset);
    if (group == null
        || routes.dispatch(request, group, false, frame, offset, length) != Route.HERE) {
      return true;
    }
    int step = TxnStep.step(frame, entry);
    isSliced = TxnStep.slice(frame, entry) > 0;
    boolean isRunning = coordinator.isRunning(TxnStep.id(frame, entry));
    proposal.set(EntryCodec.COMMAND, frame, entry, TxnStep.BODY + bodyBytes);
    if (step == TxnStep.COMPLETE || step == TxnStep.RELEASE || step == TxnStep.RESOLVE) {
      proposal.markAsCleanup(); // a backup's cut need not wait for these
    }
    proposal.flags(step == TxnStep.CONFIRM ? EntryCodec.LEASES_ACROSS : 0);
    if ((step == TxnStep.DECIDE || step == TxnStep.FUSED) && !isRunning) {
      answers.error(request, "NO_LEADER: the attempt has ended");
    } else if (TxnStep.hasClauses(frame, entry)) {
      int decisionBytes = TxnStep.proposalBytes(frame, entry) - Integer.BYTES;
      int decision = offset + length - decisionBytes;
      if (prepare(request, group, frame, entry)
          && (step == TxnStep.PREPARE
              || addDecision(request, group, frame, decision, decisionBytes))
          && append(request, group, growth)) {
        group.locks().appended(KeySet.ofFrame(frame, offset, length));
      }
    } else if (step == TxnStep.DECIDE) {
      growth.none();
      if (addDecision(request, group, frame, entry + TxnStep.BODY, bodyBytes)) {
        append(request, group, growth);
      }
    } else if (step == TxnStep.RESOLVE && isRunning) {
      answers.empty(request, ClientAnswer.OK);
    } else {
      append(request, group, growth.none());
    }
    return true;
  }

  private boolean isWellFormed(Request request, ByteBuffer frame, int entry, int bodyBytes) {
    if (bodyBytes < 0
        || LogEntry.session(frame, entry) != 0
        || !LogEntry.isTxnStep(frame, entry)
        || routes.group(TxnStep.coordinator(frame, entry)) == null) {
      return false;
    }
    return switch (TxnStep.step(frame, entry)) {
      case TxnStep.PREPARE -> parseClauses(frame, entry, bodyBytes);
      case TxnStep.FUSED -> request.origin == -node && parseClauses(frame, entry, bodyBytes);
      case TxnStep.DECIDE, TxnStep.COMPLETE -> request.origin == -node;
      case TxnStep.COMMIT -> bodyBytes == 1;
      case TxnStep.RELEASE, TxnStep.RESOLVE, TxnStep.CONFIRM -> bodyBytes == 0;
      default -> false;
    };
  }

  private boolean parseClauses(ByteBuffer frame, int entry, int bodyBytes) {
    int proposalBytes = TxnStep.proposalBytes(frame, entry);
    String problem = part.parse(frame, entry + TxnStep.BODY, bodyBytes - proposalBytes);
    part.attach(proposalBytes);
    return problem == null && part.clauses().indexOf(ClauseKind.REVOKE) < 0;
  }

  /** Sets the proposal and the growth of the parsed clauses, or answers with an error. */
  private boolean prepare(Request request, GroupService group, ByteBuffer frame, int entry) {
    Engine engine = group.state().engine();
    int maxBytes = TxnRecords.maxBytes(maxValueBytes, maps.allows(FeatureGate.SLICES));
    if (part.intentBytes() > maxBytes) {
      if (ErrorCause.MAP_LOADING.message().equals(maps.refusal(FeatureGate.SLICES))) {
        answers.error(request, ErrorCause.MAP_LOADING.message()); // the limit may have risen
        return false;
      }
      answers.error(
          request,
          "TOO_LARGE: a cross-partition transaction has at most "
              + maxBytes
              + " bytes for one key, or before level 5 for one partition, this one "
              + part.intentBytes()
              + "; split it");
      return false;
    }
    part.countKeysOnce(maps.allows(FeatureGate.SLICES));
    if (answers.refuses(request, LostKeys.errorOf(engine, part.clauses()))
        || answers.refuses(request, part.bound(engine, true))) {
      return false;
    }
    part.propose(frame, entry, proposal);
    if (maps.allows(FeatureGate.LEASES_ACROSS) || part.clauses().usesLeaseOrLock()) {
      int flags = ClientFrame.flags(frame, entry - TxnStep.ENTRY);
      boolean namesLeases = (flags & ClientFrame.FLAG_NAMES_LEASES) != 0;
      proposal.flags(EntryCodec.LEASES_ACROSS | (namesLeases ? EntryCodec.NAMES_LEASES : 0));
    }
    part.growth(growth);
    int intentBytes = Items.bytes(HiddenKeys.BYTES, part.intentBytes());
    // A read leaves nothing behind, so it works in a full memory.
    MemoryDemand.Kind kind = part.clauses().isReadOnly() ? MemoryDemand.Kind.UPKEEP : growth.kind();
    growth.set(
        kind, Math.max(growth.bytes(), intentBytes), Math.max(growth.slotBytes(), intentBytes));
    return true;
  }

  /** Adds what a decision's session will keep to the growth, or answers with an error. */
  private boolean addDecision(
      Request request, GroupService group, ByteBuffer frame, int offset, int length) {
    TxnDecision decision = TxnDecision.decode(frame, offset, length);
    isSliced = decision.isWide();
    long session = decision.command().session();
    long number = decision.command().number();
    long lowest = decision.command().lowestUnanswered();
    int slotBytes = session == 0 ? 0 : KeptResults.slotBytes(decision.resultBytes());
    growth.set(
        slotBytes == 0 ? growth.kind() : MemoryDemand.Kind.VALUE,
        growth.bytes() + slotBytes,
        Math.max(growth.slotBytes(), slotBytes));
    growth.andSession(group.state().sessions().growthBytes(session, number, lowest));
    return session == 0
        || !answers.refuses(
            request, group.resultQuota().admit(session, number, lowest, decision.resultBytes()));
  }

  private boolean append(Request request, GroupService group, MemoryDemand demand) {
    proposal.flags(proposal.flags() | EntryCodec.NEEDS_SYNC | (isSliced ? EntryCodec.SLICED : 0));
    return group.writes().add(request, proposal, demand);
  }
}
