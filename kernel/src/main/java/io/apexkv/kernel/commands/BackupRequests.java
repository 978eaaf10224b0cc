package io.apexkv.kernel.commands;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.TableTransfers;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;

/**
 * Serves this node's snapshots to backup clients, even as a follower: a snapshot holds only
 * committed entries, and the client names the entry that it must include. The node keeps no memory
 * for a client between requests.
 */
public final class BackupRequests implements CommandHandler {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final KernelClock clock;
  private final Lifecycle life;
  private final Routes routes;
  private final MapService maps;
  private final Snapshots snapshots;
  private final Answers answers;
  private final Transfers transfers;
  private final TableTransfers tables;
  private final Admission admission;

  /** The {@link Principal#quotaKey} of each waiting fetch, oldest first. */
  private final ArrayDeque<Integer> waitingQuotaKeys = new ArrayDeque<>();

  public BackupRequests(
      KernelClock clock,
      Lifecycle life,
      Admission admission,
      Answers answers,
      Routes routes,
      MapService maps,
      Snapshots snapshots,
      TableTransfers tables,
      Transfers transfers) {
    this.tables = tables;
    this.clock = clock;
    this.life = life;
    this.admission = admission;
    this.answers = answers;
    this.routes = routes;
    this.maps = maps;
    this.snapshots = snapshots;
    this.transfers = transfers;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    switch (request.command) {
      case ClientCommand.SAVE_SNAPSHOT -> saveSnapshot(request, frame, offset, length);
      case ClientCommand.FETCH_SNAPSHOT -> fetchSnapshot(request, frame, offset, length);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void saveSnapshot(Request request, ByteBuffer frame, int offset, int length) {
    long client = length == PAYLOAD + 24 ? frame.getLong(offset + PAYLOAD + 16) : 0;
    if ((client != SnapshotOffer.TAKES_TABLES && client != SnapshotOffer.POINT_IN_TIME)
        || frame.getLong(offset + PAYLOAD + 8) < 1) {
      answers.error(
          request,
          "MALFORMED: SAVE_SNAPSHOT has a payload of 24 bytes: group, index from 1, and 1 or 3");
      return;
    }
    GroupService group = routes.findOrRefuse(request, frame, offset);
    if (group != null && !answers.refuses(request, tearingProblem(client))) {
      save(request, group, frame.getLong(offset + PAYLOAD + 8));
    }
  }

  /** {@code apex backup} retries every error but NOT_ALLOWED until its timeout. */
  private @Nullable String tearingProblem(long client) {
    return client != SnapshotOffer.POINT_IN_TIME && maps.map().spansPartitions()
        ? ErrorCause.NOT_ALLOWED.message(
            "cross-partition transactions are on, and this backup would tear them, whatever"
                + " the user; use 'apex backup' of the servers' version, without --max-pause 0")
        : null;
  }

  private void fetchSnapshot(Request request, ByteBuffer frame, int offset, int length) {
    if (!Transfers.isValidFetch(frame, offset + PAYLOAD, length - PAYLOAD)) {
      answers.error(
          request,
          "MALFORMED: FETCH_SNAPSHOT has a payload of 32 bytes: group, snapshot, offset (a multiple"
              + " of 3968), and bytes (from 1)");
    } else if (routes.findOrRefuse(request, frame, offset) != null) {
      fetch(request, frame, offset + PAYLOAD);
    }
  }

  /** Offers the newest snapshot if it includes an entry; otherwise asks for a newer one. */
  private void save(Request request, GroupService service, long version) {
    if (!serves(request)
        || answers.refuses(request, LostKeys.errorOfAny(service.state().engine()))) {
      return;
    }
    long group = service.number();
    SnapshotHeader newest = snapshots.newest(group);
    boolean isSaved =
        newest != null && newest.version() >= version && !snapshots.files().isDamaged(group);
    if (isSaved) {
      offer(request, group);
    } else if (service.raft().view().replica() == 0) {
      answers.error(request, "BUSY: this node has no replica of group " + group);
    } else if (service.version() < version) {
      answers.error(request, "BUSY: this node has not applied entry " + version + " yet");
    } else if (snapshots.request(clock.nowNanos(), group)) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
    } else {
      answers.error(request, "BUSY: this node loads a snapshot, or has no disk space for one");
    }
  }

  private void offer(Request request, long group) {
    snapshots.keep(clock.nowNanos(), group, 0);
    tables.hold(group);
    answers.encoded(
        request,
        ClientAnswer.SNAPSHOT,
        SnapshotOffer.SNAPSHOT_BYTES,
        (buffer, at) -> transfers.putSnapshot(group, buffer, at));
  }

  /** Answers with a piece when it was read; the body is a valid FETCH of a group that is here. */
  private void fetch(Request request, ByteBuffer frame, int body) {
    if (!serves(request)) {
      return;
    }
    Request waiting = new Request();
    request.copyTo(waiting);
    int share = admission.quotaKeyOf(request);
    int free = Transfers.MOST_CLIENTS_WAITING - waitingQuotaKeys.size();
    if (Principal.isQuotaReached(share, Collections.frequency(waitingQuotaKeys, share), free)) {
      answers.error(request, "BUSY: too many fetches of this caller wait for pieces of snapshots");
    } else if (transfers.fetchForClient(
        frame, body, (sectors, bytes) -> send(waiting, sectors, bytes))) {
      waitingQuotaKeys.addLast(share);
    } else {
      answers.error(request, "BUSY: too many clients wait for pieces of snapshots");
    }
  }

  private boolean send(Request to, ByteBuffer sectors, int bytes) {
    waitingQuotaKeys.removeFirst();
    int answer = bytes == 0 ? ClientAnswer.NOT_FOUND : ClientAnswer.PIECE;
    answers.encoded(to, answer, bytes, (buffer, at) -> Sectors.gather(sectors, bytes, buffer, at));
    return true;
  }

  /** Whether this node takes the request; otherwise it has answered. */
  private boolean serves(Request request) {
    return !answers.refuses(request, life.isServing() ? null : life.refusal());
  }
}
