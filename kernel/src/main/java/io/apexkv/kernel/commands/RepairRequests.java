package io.apexkv.kernel.commands;

import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.DiskRoom;
import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.txn.TxnReporter;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Handles SCRUB and GET_REPAIRS. The latter also works during recovery, which finds most damage.
 */
public final class RepairRequests implements CommandHandler {

  private final Lifecycle life;
  private final Answers answers;
  private final RepairTracker repairs;
  private final LaggingPeers lags;
  private final Outbox outbox;
  private final DiskRoom disk;
  private final UnaryOperator<RepairReport> withStorage;
  private final Supplier<List<CorruptRange>> ranges;
  private final TxnReporter transactions;
  private final BooleanSupplier beginScrub;

  public RepairRequests(
      Lifecycle life,
      Answers answers,
      LaggingPeers lags,
      Outbox outbox,
      DiskRoom disk,
      RepairTracker repairs,
      UnaryOperator<RepairReport> withStorage,
      Supplier<List<CorruptRange>> ranges,
      TxnReporter transactions,
      BooleanSupplier beginScrub) {
    this.transactions = transactions;
    this.ranges = ranges;
    this.withStorage = withStorage;
    this.disk = disk;
    this.life = life;
    this.beginScrub = beginScrub;
    this.answers = answers;
    this.repairs = repairs;
    this.lags = lags;
    this.outbox = outbox;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    boolean isScrub = request.command == ClientCommand.SCRUB;
    if (!isScrub && request.command != ClientCommand.GET_REPAIRS) {
      return false;
    }
    if (length != ClientFrame.HEADER_BYTES) {
      answers.error(request, Descriptions.unwantedPayload(length));
    } else if (isScrub && !life.isServing()) {
      answers.error(request, life.refusal());
    } else {
      boolean isQueued = isScrub && !beginScrub.getAsBoolean();
      ByteBuffer report =
          withStorage
              .apply(repairs.report(lags.tooSlow(), disk.hangs(), isQueued))
              .with(transactions.reportFor(request))
              .withRanges(ranges.get())
              .withBrokenLinks(outbox.brokenLinks())
              .encode();
      answers.whole(request, ClientAnswer.REPAIRS, report);
    }
    return true;
  }
}
