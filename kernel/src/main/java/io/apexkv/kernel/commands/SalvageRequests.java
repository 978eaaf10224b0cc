package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.repair.QuorumBlockRepair;
import io.apexkv.kernel.repair.Salvages;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;

/** Handles SALVAGE. It is never forwarded or held, because the group's log may be blocked. */
public final class SalvageRequests implements CommandHandler {
  private static final int SALVAGE_AT = ClientFrame.HEADER_BYTES + Long.BYTES;

  private final int maxBytes;
  private final Answers answers;
  private final Routes routes;
  private final Salvages salvages;
  private final QuorumBlockRepair copies;

  public SalvageRequests(
      Limits limits, Answers answers, Routes routes, Salvages salvages, QuorumBlockRepair copies) {
    maxBytes = 2 * limits.maxValueBytes() + Limits.MAX_KEY_BYTES; // like the longest CAS
    this.answers = answers;
    this.routes = routes;
    this.salvages = salvages;
    this.copies = copies;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    if (request.command != ClientCommand.SALVAGE) {
      return false;
    }
    int bytes = length - SALVAGE_AT;
    Salvage salvage = bytes < 0 ? null : Salvage.decode(frame.slice(offset + SALVAGE_AT, bytes));
    if (salvage == null) {
      answers.error(request, "MALFORMED: SALVAGE has group, replica, and pairs of bounds");
    } else if (bytes > maxBytes) {
      answers.error(request, "TOO_LARGE: a SALVAGE has at most " + maxBytes + " bytes; split it");
    } else if (frame.getLong(offset + ClientFrame.HEADER_BYTES) == Config.LOCAL_GROUP) {
      salvage.spans().forEach(copies::giveUp);
      answers.index(request, 0);
    } else {
      GroupService group = routes.findOrRefuse(request, frame, offset);
      if (group != null && !answers.refuses(request, propose(group, salvage))) {
        answers.index(request, group.raft().view().lastIndex());
      }
    }
    return true;
  }

  /** Returns the error, or null if the entry is appended. */
  private @Nullable String propose(GroupService group, Salvage salvage) {
    if (!group.raft().isLeader() || group.raft().view().replica() != salvage.replica()) {
      return "NO_LEADER: that replica does not lead group " + group.number() + " on this node";
    }
    if (!salvages.areLost(group.number(), salvage.spans())) {
      return "REFUSED: these are not the ranges that lack an intact copy now";
    }
    return salvages.propose(group, salvage) ? null : "BUSY: the log takes no entry now";
  }
}
