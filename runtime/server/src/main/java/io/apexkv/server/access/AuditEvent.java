package io.apexkv.server.access;

/**
 * One entry of the audit log. It contains no key, value or secret.
 *
 * @param entryPoint how the caller connected
 * @param what the command, or the rejection reason; may be empty
 * @param outcome the result of a command; else empty
 */
public record AuditEvent(
    Kind kind, RemoteCaller caller, EntryPoint entryPoint, String what, String outcome) {
  /** The outcome logged when a command is received. */
  public static final String ASKED = "asked";

  /** Limits the text, because it may echo client input, and events are queued on the heap. */
  private static final int MAX_CHARACTERS = 500;

  public AuditEvent {
    what = what.substring(0, Math.min(what.length(), MAX_CHARACTERS));
  }

  /** What happened. */
  public enum Kind {
    LOGIN,
    REFUSAL,
    BACKUP,
    ADMIN
  }

  /** How a node can be reached. */
  public enum EntryPoint {
    /** The node's main port, with any client protocol. */
    CLIENT,
    /** The node's main port, with the peer protocol. */
    SERVER,
    HTTP
  }
}
