package io.apexkv.kernel.commands;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.route.Reservations;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.state.KeySet;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.TxnStep;
import io.apexkv.kernel.wire.WindowStep;
import java.nio.ByteBuffer;

/** Serves the {@link WindowStep}s of peers. They never wait, so windows cannot deadlock. */
public final class WindowRequests implements CommandHandler {

  private final Placement placement;
  private final Answers answers;
  private final Routes routes;
  private final Reservations reservations;

  public WindowRequests(
      Placement placement, Answers answers, Routes routes, Reservations reservations) {
    this.placement = placement;
    this.answers = answers;
    this.routes = routes;
    this.reservations = reservations;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    if (request.command != ClientCommand.TXN_STEP
        || !request.forwarded()
        || !WindowStep.isAt(frame, offset, length)) {
      return false;
    }
    long window = TxnStep.id(frame, offset + TxnStep.ENTRY);
    ByteBuffer body = frame.slice(offset + WindowStep.BODY, length - WindowStep.BODY);
    if (TxnStep.step(frame, offset + TxnStep.ENTRY) == WindowStep.RESERVE) {
      answers.index(request, reserve(request, window, body));
      return true;
    }
    for (int place = body.getChar(0); place < body.getChar(Character.BYTES); place++) {
      reservations.cancel(request.origin, WindowStep.stream(window, place));
    }
    answers.index(request, 0);
    return true;
  }

  /** Returns the first place that is refused; 0 for a malformed row. */
  private int reserve(Request step, long window, ByteBuffer rows) {
    while (rows.remaining() >= WindowStep.ROW_BYTES) {
      int place = rows.getChar();
      int writtenBytes = rows.getInt();
      int keyBytes = rows.getInt();
      if (keyBytes < 1 || keyBytes > Math.min(rows.remaining(), Limits.MAX_KEY_BYTES)) {
        return 0;
      }
      ByteBuffer key = rows.slice(rows.position(), keyBytes);
      rows.position(rows.position() + keyBytes);
      GroupService group = routes.get(placement.groupOf(key, 0, keyBytes));
      // The request would follow an intent whose transaction may follow the rest of the window.
      if (!routes.mayReserve(group)
          || (!group.locks().isEmpty() && group.locks().isLocked(KeySet.ofKey(key, 0, keyBytes)))
          || !reservations.add(step, WindowStep.stream(window, place), group, key, writtenBytes)) {
        return place;
      }
    }
    return WindowStep.MAX_REQUESTS;
  }
}
