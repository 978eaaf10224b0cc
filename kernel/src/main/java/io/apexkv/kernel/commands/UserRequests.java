package io.apexkv.kernel.commands;

import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserRules;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.ByteBuffer;

/** Reads, replaces and awaits the user table. */
public final class UserRequests implements CommandHandler {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  private final Lifecycle life;
  private final Answers answers;
  private final Routes routes;
  private final MapService maps;
  private final UserService users;
  private final UserReaders readers;
  private final int maxBytes;

  public UserRequests(
      Limits limits,
      Lifecycle life,
      Answers answers,
      Routes routes,
      MapService maps,
      UserService users,
      UserReaders readers) {
    this.life = life;
    this.answers = answers;
    this.routes = routes;
    this.maps = maps;
    this.users = users;
    this.readers = readers;
    maxBytes = limits.maxValueBytes();
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    switch (request.command) {
      case ClientCommand.GET_USERS -> report(request, length);
      case ClientCommand.SET_USERS -> change(request, frame, offset, length);
      case ClientCommand.WATCH_USERS, ClientCommand.CONFIRM_USERS ->
          await(request, frame, offset, length);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void report(Request request, int length) {
    if (length != PAYLOAD) {
      answers.error(request, Descriptions.unwantedPayload(length));
    } else if (!answers.refuses(request, refusal())) {
      readers.read(request);
      answers.whole(request, ClientAnswer.USERS, UserCodec.encode(users.report()));
    }
  }

  private void await(Request request, ByteBuffer frame, int offset, int length) {
    long waitMillis =
        length == PAYLOAD + 2 * Long.BYTES ? frame.getLong(offset + PAYLOAD + Long.BYTES) : -1;
    if (waitMillis < 0 || waitMillis > UserReaders.MAX_WAIT_MILLIS) {
      answers.error(request, "MALFORMED: the payload is a version, and a wait of at most 1000 ms");
    } else if (!answers.refuses(request, refusal())) {
      readers.await(request, frame.getLong(offset + PAYLOAD), waitMillis);
    }
  }

  private @Nullable String refusal() {
    if (!life.isServing()) {
      return life.refusal();
    }
    return maps.isReplaying() || users.isCatchingUp() ? ErrorCause.USERS_LOADING.message() : null;
  }

  private void change(Request request, ByteBuffer frame, int offset, int length) {
    int table = offset + PAYLOAD + UserCodec.VERSION_BYTES;
    int bytes = offset + length - table;
    UserTable next = bytes > maxBytes ? null : UserCodec.decode(frame, table, bytes);
    if (next == null) {
      answers.error(
          request,
          bytes > maxBytes
              ? "TOO_LARGE: all users and roles have at most " + maxBytes + " bytes; remove some"
              : "MALFORMED: SET_USERS has a version and a table of users");
      return;
    }
    GroupService leader = routes.get(ClusterMap.GROUP);
    if (answers.refuses(request, life.isServing() ? null : life.refusal())
        || routes.dispatch(request, leader, false, frame, offset, length) != Route.HERE) {
      return;
    }
    users.refresh();
    if (frame.getLong(offset + PAYLOAD) != users.version()) {
      answers.empty(request, ClientAnswer.CAS_FAILED);
      return;
    }
    UserTable reported = users.report().table(); // that of lost users may have no admin
    String problem = next.equals(reported) ? "" : UserRules.problem(reported, next);
    if (problem.isEmpty()) {
      leader.writes().add(request, users.proposal(frame, table, bytes), new MemoryDemand());
    } else {
      answers.error(request, "REFUSED: " + problem);
    }
  }
}
