package io.apexkv.kernel.commands;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.Histories;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.state.ReadPage;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.txn.ReadCoordinator;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.watch.ReadSet;
import io.apexkv.kernel.watch.ReadSets;
import io.apexkv.kernel.watch.ReadSpan;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/** Admits the steps of cross-partition reads at a leader, and opens and closes their read sets. */
public final class ReadStepRequests implements CommandHandler {
  private static final String MALFORMED = "MALFORMED: this is no step of a cross-partition read";

  private final Answers answers;
  private final Routes routes;
  private final Histories histories;
  private final ReadSets sets;

  public ReadStepRequests(Answers answers, Routes routes, Histories histories) {
    this.answers = answers;
    this.routes = routes;
    this.histories = histories;
    sets = histories.readSets;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    int payload = offset + ClientFrame.HEADER_BYTES;
    int bytes = length - ClientFrame.HEADER_BYTES;
    if (request.command != ClientCommand.TXN_STEP
        || !request.forwarded()
        || !ReadStep.isAt(frame, payload, bytes)
        || !LogEntry.isTxnStep(frame, offset + TxnStep.ENTRY)) {
      return false;
    }
    ReadStep step = ReadStep.decode(frame, payload);
    if (step.code() == ReadStep.CLOSE) {
      sets.close(step.id());
      answers.empty(request, ClientAnswer.OK);
      return true;
    }
    GroupService group = routes.findOrRefuse(request, frame, offset);
    if (group == null
        || routes.dispatch(request, group, true, frame, offset, length) != Route.HERE) {
      return true;
    }
    ReadSet set = sets.find(step.id());
    if (set == null) {
      ByteBuffer text = KeySpan.copyOf(frame, payload + ReadStep.CLAUSES, bytes - ReadStep.CLAUSES);
      set = open(request, group, step, ReadStep.hasSpan(frame, payload), text);
    }
    if (set != null) {
      sets.refresh(set, step);
      if (!answers.refuses(request, problem(group, set))) {
        group.reads().addStep(request, step, set, frame, payload);
      }
    }
    return true;
  }

  /** Returns null after it has answered the request. */
  private @Nullable ReadSet open(
      Request request, GroupService group, ReadStep step, boolean hasSpan, ByteBuffer text) {
    if (step.since() != 0) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
      return null;
    }
    ReadSpan span = hasSpan ? ReadSpan.decode(text) : null;
    Clauses clauses = Clauses.forBytes(text.capacity());
    if (hasSpan
        ? span == null
        : clauses.parse(text, 0, text.capacity(), Integer.MAX_VALUE) != null
            || !clauses.isReadOnly()) {
      answers.error(request, MALFORMED);
      return null;
    }
    Engine engine = group.state().engine();
    GroupHistory history = histories.of(group.number());
    ReadSet set =
        span == null
            ? sets.open(step.id(), clauses, engine, history)
            : sets.open(step.id(), span, engine, history);
    if (set == null) {
      answers.error(request, ReadCoordinator.OVERLOADED);
    }
    return set;
  }

  private static @Nullable String problem(GroupService group, ReadSet set) {
    return group.locks().isEmpty() ? null : group.locks().errorIfBlocked(ReadPage.keysOf(set));
  }
}
