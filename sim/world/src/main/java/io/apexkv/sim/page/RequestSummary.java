package io.apexkv.sim.page;

import static io.apexkv.sim.page.WireText.string;
import static io.apexkv.sim.page.WireText.value;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** What a page shows of a request frame: its API, its keys and a line of text. */
final class RequestSummary {

  /** The part of the client protocol that a request uses. A client has a lane for each. */
  enum Api {
    KEYS,
    TXN,
    SCAN,
    WATCH,
    QUORUM,
    HISTORY
  }

  private static final int SESSION_HEADER_BYTES = 4 * Long.BYTES;

  /** Indexed by the bit mask of LESS, EQUAL and GREATER. */
  private static final List<String> OPERATORS =
      List.of(" never ", " < ", " = ", " <= ", " > ", " != ", " >= ", " always ");

  /** The keys that the request names, each prefixed with its keyspace. */
  final List<String> keys = new ArrayList<>(1);

  Api api = Api.KEYS;
  boolean isWrite;
  String text = "";
  private String keyspace = "";

  private RequestSummary() {}

  /** Returns null for a malformed frame, and for a command that accesses no data, such as PING. */
  static @Nullable RequestSummary of(byte[] frame) {
    ByteBuffer buffer = ByteBuffer.wrap(frame);
    RequestSummary summary = new RequestSummary();
    try {
      int command = ClientFrame.command(buffer, 0);
      String text = summary.command(command, skip(buffer, ClientFrame.HEADER_BYTES));
      summary.text = WireText.truncate(summary.keyspace + text);
      return text.isEmpty() ? null : summary;
    } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
      return null;
    }
  }

  private static ByteBuffer skip(ByteBuffer payload, int bytes) {
    return payload.slice(payload.position() + bytes, payload.remaining() - bytes);
  }

  private String command(int command, ByteBuffer payload) {
    isWrite = Operation.isWrite(command);
    return switch (command) {
      case ClientCommand.COMMAND -> nested(skip(payload, SESSION_HEADER_BYTES));
      case ClientCommand.GET, ClientCommand.GET_ITEM -> "get " + key(string(payload));
      case ClientCommand.PUT -> "put " + key(string(payload)) + " " + value(string(payload));
      case ClientCommand.DEL -> "del " + key(string(payload));
      case ClientCommand.CAS -> compareAndSet(payload);
      case ClientCommand.TXN -> using(Api.TXN, transaction(payload));
      case ClientCommand.LONG_TXN -> {
        isWrite = true;
        yield using(Api.TXN, "long transaction");
      }
      case ClientCommand.SCAN -> using(Api.SCAN, scan(payload));
      case ClientCommand.WATCH -> using(Api.WATCH, watch(payload));
      case ClientCommand.IN_KEYSPACE -> {
        keyspace = WireText.key(string(payload)) + ": ";
        yield using(Api.QUORUM, nested(payload));
      }
      case ClientCommand.HISTORY_READ, ClientCommand.HISTORY_WRITE -> {
        isWrite = command == ClientCommand.HISTORY_WRITE;
        yield using(Api.HISTORY, history(payload));
      }
      default -> "";
    };
  }

  private String nested(ByteBuffer payload) {
    return command(payload.get(), payload);
  }

  private String using(Api used, String description) {
    api = used;
    return description;
  }

  private String key(ByteRange bytes) {
    String key = WireText.key(bytes);
    if (!keys.contains(keyspace + key)) {
      keys.add(keyspace + key);
    }
    return key;
  }

  private String compareAndSet(ByteBuffer payload) {
    String key = key(string(payload));
    String expected =
        switch (payload.get()) {
          case Operation.EXPECTS_VALUE -> value(string(payload));
          case Operation.EXPECTS_VERSION -> "version " + payload.getLong();
          default -> "absent";
        };
    return "cas " + key + " from " + expected + " to " + value(string(payload));
  }

  private String transaction(ByteBuffer payload) {
    StringBuilder clauses = new StringBuilder();
    isWrite = false;
    int previous = -1;
    while (payload.hasRemaining()) {
      String key = key(string(payload));
      int section = payload.get();
      ClauseKind kind = ClauseKind.of(payload.get() & 0xFF);
      long number = payload.getLong();
      ByteRange value = string(payload);
      if (kind == null) {
        return "";
      }
      isWrite |= kind.writes();
      clauses.append(section == previous ? ", " : sectionKeyword(section, previous < 0));
      clauses.append(kind.name().toLowerCase(Locale.ROOT)).append(' ').append(key);
      clauses.append(kind.hasValue() ? " " + value(value) : "");
      clauses.append(number == 0 ? "" : " " + number);
      previous = section;
    }
    return clauses.toString();
  }

  private static String sectionKeyword(int section, boolean isFirst) {
    return switch (section) {
      case Clauses.IF -> "if ";
      case Clauses.THEN -> isFirst ? "" : " then ";
      default -> " else ";
    };
  }

  private static String scan(ByteBuffer payload) {
    ByteBuffer bounds = skip(payload, Long.BYTES + 1 + Integer.BYTES); // group, options, limit
    StringBuilder scan = new StringBuilder("scan");
    for (String name : List.of(" prefix ", " from ", " to ")) {
      ByteRange bound = string(bounds);
      scan.append(bound.isEmpty() ? "" : name + WireText.key(bound));
    }
    return scan.toString();
  }

  private static String watch(ByteBuffer payload) {
    long group = payload.getLong();
    long after = payload.getLong();
    String key = WireText.key(string(skip(payload, Integer.BYTES + 1))); // credit, options
    return "watch " + key + " in group " + group + " after version " + after;
  }

  private String history(ByteBuffer payload) {
    RevisionRequest request = new RevisionRequest();
    if (!request.set(payload, payload.position(), payload.remaining())) {
      return "";
    }
    keyspace = request.keyspace() == 0 ? "" : "keyspace " + request.keyspace() + ": ";
    RevisionClause clause = request.clause();
    long number = clause.number();
    return switch (clause.kind()) {
      case RevisionClause.LIST -> "list keyspaces";
      case RevisionClause.STATUS -> "status";
      case RevisionClause.RANGE -> "range " + range(clause) + (number == 0 ? "" : " at " + number);
      case RevisionClause.CHANGES -> "changes of " + range(clause) + " from " + number;
      case RevisionClause.LEASE -> "get lease " + number;
      case RevisionClause.LEASES -> "list leases";
      case RevisionClause.CREATE -> "create keyspace " + WireText.key(clause.key());
      case RevisionClause.DROP -> "drop";
      case RevisionClause.LOAD -> "load " + value(clause.body());
      case RevisionClause.OPEN -> "open at " + number;
      case RevisionClause.TRANSACT -> steps(clause.body());
      case RevisionClause.COMPACT -> "compact " + number;
      case RevisionClause.HOLD -> "hold " + number;
      case RevisionClause.GRANT -> "grant lease " + number + " for " + clause.amount() + " ms";
      case RevisionClause.RENEW -> "renew lease " + number;
      case RevisionClause.REVOKE -> "revoke lease " + number;
      default -> "clause " + clause.kind();
    };
  }

  private String steps(ByteRange body) {
    StringJoiner steps = new StringJoiner(" ").setEmptyValue("empty transaction");
    RevisionClause step = new RevisionClause();
    for (int done = 0; step.setIn(body, done); done += step.bytes()) {
      steps.add(
          switch (step.kind()) {
            case RevisionClause.IF -> "if";
            case RevisionClause.ELSE -> "else";
            case RevisionClause.END -> "end";
            case RevisionClause.PUT -> "put " + range(step) + " " + value(step.body());
            case RevisionClause.DELETE -> "del " + range(step);
            case RevisionClause.READ -> "range " + range(step);
            case RevisionClause.HAS_WRITES -> compare("version", step) + step.number();
            case RevisionClause.HAS_CREATED -> compare("create", step) + step.number();
            case RevisionClause.HAS_REVISION -> compare("mod", step) + step.number();
            case RevisionClause.HAS_LEASE -> compare("lease", step) + step.number();
            case RevisionClause.HAS_VALUE -> compare("value", step) + value(step.body());
            default -> "step " + step.kind();
          });
    }
    return steps.toString();
  }

  private String compare(String field, RevisionClause step) {
    return field + "(" + range(step) + ")" + OPERATORS.get(step.options());
  }

  private String range(RevisionClause clause) {
    return clause.isOneKey()
        ? key(clause.key())
        : WireText.key(clause.key())
            + ".."
            + (clause.isEndless() ? "" : WireText.key(clause.end()));
  }
}
