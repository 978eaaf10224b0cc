package io.apexkv.sim.world;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.kernel.wire.TxnStep;
import io.apexkv.sim.plan.FaultTrigger;
import java.nio.ByteBuffer;

/** Recognizes the steps of subsystems in a kernel's events, peer frames and client requests. */
final class ProtocolSteps {
  private ProtocolSteps() {}

  static FaultTrigger ofEvent(Trace event) {
    return switch (event) {
      case TRUNCATED, CONFLICT -> FaultTrigger.TRUNCATING;
      case CONFIGURATION -> FaultTrigger.CONFIGURING;
      case SNAPSHOT_FETCHED -> FaultTrigger.INSTALLED;
      case MERGED -> FaultTrigger.COMPACTED;
      case SESSION_OPENED, SESSION_EXPIRED, DUPLICATE_ANSWERED -> FaultTrigger.SESSION_CHANGE;
      case HINTS_DELIVERED -> FaultTrigger.ANTI_ENTROPY;
      case TOMBSTONES_FORGOTTEN -> FaultTrigger.PURGING;
      case SERVER_SUSPECT, SERVER_DEAD, SUSPICION_REFUTED -> FaultTrigger.SUSPECTING;
      case SCRUBBED -> FaultTrigger.SCRUBBING;
      case LOG_FULL, DISK_FULL, MEMORY_FULL, SNAPSHOT_WITHOUT_ROOM -> FaultTrigger.FULL;
      default -> FaultTrigger.NONE;
    };
  }

  static FaultTrigger ofFrame(ByteBuffer frames, int offset) {
    return switch (PeerFrame.kind(frames, offset)) {
      case PeerFrame.VOTE_ANSWER -> FaultTrigger.VOTING;
      case PeerFrame.PIECE -> FaultTrigger.FETCHING;
      case PeerFrame.ASK -> FaultTrigger.COORDINATING;
      case PeerFrame.COMPARE_ANSWER, PeerFrame.EPOCH_BEGUN -> FaultTrigger.ANTI_ENTROPY;
      case PeerFrame.RANGE_WANTED, PeerFrame.WANTED_ENTRIES, PeerFrame.STATE_OFFER ->
          FaultTrigger.PATCHING;
      case PeerFrame.DIGEST -> FaultTrigger.SCRUBBING;
      case PeerFrame.FORWARD ->
          ofForwarded(frames, offset + PeerFrame.HEADER_BYTES + Forward.FIXED_BYTES);
      default -> FaultTrigger.NONE;
    };
  }

  private static FaultTrigger ofForwarded(ByteBuffer frames, int request) {
    if (ClientFrame.command(frames, request) != ClientCommand.TXN_STEP) {
      return FaultTrigger.FORWARDING;
    }
    return switch (TxnStep.step(frames, request + TxnStep.ENTRY)) {
      case TxnStep.PREPARE -> FaultTrigger.TXN_PREPARE;
      case TxnStep.COMMIT -> FaultTrigger.TXN_COMMIT;
      case ReadStep.COLLECT -> FaultTrigger.READ_COLLECT;
      case ReadStep.VALIDATE, ReadStep.VALIDATE_WRITES -> FaultTrigger.READ_VALIDATE;
      case ReadStep.CLOSE -> FaultTrigger.NONE;
      default -> FaultTrigger.TXN_CLEANUP;
    };
  }

  static FaultTrigger ofRequest(ByteBuffer request) {
    return switch (ClientFrame.command(request, 0)) {
      case ClientCommand.HISTORY_READ, ClientCommand.HISTORY_WRITE -> FaultTrigger.HISTORY_REQUEST;
      case ClientCommand.WATCH, ClientCommand.WATCH_MORE -> FaultTrigger.WATCH_REQUEST;
      case ClientCommand.SET_USERS -> FaultTrigger.USER_REQUEST;
      case ClientCommand.SAVE_SNAPSHOT,
          ClientCommand.FETCH_SNAPSHOT,
          ClientCommand.CAPTURE_CHANGES,
          ClientCommand.FETCH_CHANGES,
          ClientCommand.PAUSE_WRITES ->
          FaultTrigger.BACKUP_REQUEST;
      default -> FaultTrigger.NONE;
    };
  }
}
