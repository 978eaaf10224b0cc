package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Serves the commands that turn a backup's snapshots into a {@linkplain io.apexkv.kernel.backup
 * consistent cut}. They are small and answered at once, so neither backpressure nor the paused
 * writes delay them.
 */
public final class CutRequests implements CommandHandler {
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final int groups;
  private final KernelClock clock;
  private final Lifecycle life;
  private final Answers answers;
  private final Routes routes;
  private final WritePause pause;
  private final ChangeCaptures captures;

  public CutRequests(
      Config config,
      KernelClock clock,
      Lifecycle life,
      Admission admission,
      Answers answers,
      Routes routes,
      WritePause pause) {
    groups = config.groups();
    this.clock = clock;
    this.life = life;
    this.answers = answers;
    this.routes = routes;
    this.pause = pause;
    captures = new ChangeCaptures(config.memory(), config.knobs(), clock, admission, answers);
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    switch (request.command) {
      case ClientCommand.CAPTURE_CHANGES -> {
        if (serves(
            request,
            length == PAYLOAD + 16 || length == PAYLOAD + 24,
            "CAPTURE_CHANGES has a payload of 16 or 24 bytes: group, index and bytes")) {
          GroupService group = routes.findOrRefuse(request, frame, offset);
          if (group != null) {
            long maxBytes = length == PAYLOAD + 24 ? frame.getLong(offset + PAYLOAD + 16) : 0;
            captures.begin(request, group, frame.getLong(offset + PAYLOAD + 8), maxBytes);
          }
        }
      }
      case ClientCommand.FETCH_CHANGES -> {
        if (serves(request, length == PAYLOAD, "FETCH_CHANGES has no payload")) {
          captures.fetch(request);
        }
      }
      case ClientCommand.PAUSE_WRITES -> {
        long millis = length == PAYLOAD + 8 ? frame.getLong(offset + PAYLOAD) : -1;
        if (serves(
            request,
            millis >= 0 && millis <= WritePause.MAX_MILLIS,
            "PAUSE_WRITES has a payload of 8 bytes: milliseconds, up to "
                + WritePause.MAX_MILLIS)) {
          pauseWrites(request, millis);
        }
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private void pauseWrites(Request request, long millis) {
    boolean begins = millis > 0 && pause.begin(clock.nowNanos(), request.connectionKey(), millis);
    if (millis == 0) {
      pause.end(request.connectionKey());
    }
    List<LeaderPosition> rows = new ArrayList<>();
    for (int number = 1; number <= groups; number++) {
      GroupService group = routes.group(number);
      if (group != null && group.raft().isLeader()) {
        if (begins) {
          group.refreshLogTime();
        } else if (millis == 0) {
          group.raft().requestReadRound();
        }
        rows.add(position(group));
      }
    }
    answers.whole(request, ClientAnswer.POSITIONS, LeaderPosition.encode(rows));
  }

  private LeaderPosition position(GroupService group) {
    Group raft = group.raft();
    long lastWriteIndex = group.gate().lastWriteIndex();
    boolean isDrained =
        raft.leadsUpToDate()
            && !routes.awaitsReservations(group.number())
            && !raft.mayJump()
            && lastWriteIndex <= group.applied()
            && !Objects.requireNonNull(group.state().txnRecords()).hasIntents();
    return new LeaderPosition(
        group.number(),
        raft.view().term(),
        isDrained ? lastWriteIndex : LeaderPosition.BUSY,
        group.state().versions().at(raft.view().lastIndex()),
        raft.lastLogTimeMillis(),
        group.version(),
        raft.sentReadRound(),
        raft.confirmedReadRound());
  }

  /** Whether this node takes the request; otherwise it has answered. */
  private boolean serves(Request request, boolean isWellFormed, String format) {
    if (!isWellFormed) {
      answers.error(request, "MALFORMED: " + format);
    } else if (!life.isServing()) {
      answers.error(request, life.refusal());
    } else {
      return true;
    }
    return false;
  }

  /** Frees what the backups of closed connections have left. */
  public void flush() {
    captures.flush();
  }

  public void audit() {
    captures.audit();
  }
}
