package io.apexkv.server.access;

/**
 * One line of the audit log. It has no key, value or secret.
 *
 * @param door where the caller came in
 * @param what the command, or the reason of a refusal; may be empty
 * @param outcome of a command; else empty
 */
public record AuditEvent(Kind kind, RemoteCaller caller, Door door, String what, String outcome) {
  /** The outcome of a command that has just come. */
  public static final String ASKED = "asked";

  /** A reason may repeat what a caller has sent, and events wait in the heap. */
  private static final int MOST_CHARACTERS = 500;

  public AuditEvent {
    what = what.substring(0, Math.min(what.length(), MOST_CHARACTERS));
  }

  /** What happened. */
  public enum Kind {
    LOGIN,
    REFUSAL,
    BACKUP,
    ADMIN
  }

  /** How a node can be reached. */
  public enum Door {
    /** The node's port, for any protocol of clients. */
    CLIENT,
    /** The same port, for another server. */
    SERVER,
    HTTP
  }
}
