package io.apexkv.server.meter;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/** What a client asks for, with or without a session, in any keyspace. */
public enum RequestKind {
  GET,
  PUT,
  DEL,
  CAS,
  TXN,
  /** One page. */
  SCAN,
  /** One page from a keyspace with history. */
  HISTORY_READ,
  HISTORY_WRITE,
  /** A request for its changes. It waits for them, so its time tells nothing of the node. */
  HISTORY_WATCH,
  /** Anything else, such as PING. */
  OTHER;

  /** In a COMMAND, four u64 come before the code of the operation. */
  private static final int OPERATION_OFFSET = ClientFrame.HEADER_BYTES + 32;

  /** In an IN_KEYSPACE, a name comes before that code. */
  private static final int NAME_OFFSET = ClientFrame.HEADER_BYTES + Integer.BYTES;

  private static final int CLAUSE_OFFSET = ClientFrame.HEADER_BYTES + RevisionRequest.CLAUSE_AT;

  /** The frame is whole, but nobody has validated its payload. */
  static RequestKind of(ByteBuffer frame, int offset, int length) {
    int code = ClientFrame.command(frame, offset);
    if (code == ClientCommand.COMMAND && length > OPERATION_OFFSET) {
      code = frame.get(offset + OPERATION_OFFSET);
    } else if (code == ClientCommand.IN_KEYSPACE && length > NAME_OFFSET) {
      int nameBytes = frame.getInt(offset + ClientFrame.HEADER_BYTES);
      if (nameBytes >= 0 && nameBytes < length - NAME_OFFSET) {
        code = frame.get(offset + NAME_OFFSET + nameBytes);
      }
    }
    return switch (code) {
      case ClientCommand.GET, ClientCommand.GET_ITEM -> GET;
      case ClientCommand.PUT -> PUT;
      case ClientCommand.DEL -> DEL;
      case ClientCommand.CAS -> CAS;
      case ClientCommand.TXN,
          ClientCommand.LONG_TXN,
          ClientCommand.READ_TXN,
          ClientCommand.LONG_READ ->
          TXN;
      case ClientCommand.SCAN -> SCAN;
      case ClientCommand.HISTORY_WRITE -> HISTORY_WRITE;
      case ClientCommand.HISTORY_READ ->
          length > CLAUSE_OFFSET ? ofHistoryRead(frame.get(offset + CLAUSE_OFFSET)) : HISTORY_READ;
      default -> OTHER;
    };
  }

  /** Monitoring polls LIST and STATUS, and must not show up as load. */
  private static RequestKind ofHistoryRead(int clause) {
    return switch (clause) {
      case RevisionClause.CHANGES -> HISTORY_WATCH;
      case RevisionClause.LIST, RevisionClause.STATUS -> OTHER;
      default -> HISTORY_READ;
    };
  }

  /** The id of the history keyspace that a request of this kind reads or writes, or 0. */
  int historyKeyspace(ByteBuffer frame, int offset, int length) {
    if (this != HISTORY_READ && this != HISTORY_WRITE) {
      return 0;
    }
    boolean inSession = ClientFrame.command(frame, offset) == ClientCommand.COMMAND;
    int at = inSession ? OPERATION_OFFSET + 1 : ClientFrame.HEADER_BYTES;
    return length >= at + Integer.BYTES ? frame.getInt(offset + at) : 0;
  }
}
