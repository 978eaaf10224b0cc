package io.apexkv.server.access;

/** Hears who comes in, who is refused, and who changes the cluster. Any thread may call it. */
public interface Audit {
  /** Keeps nothing. */
  Audit NONE = _ -> {};

  /** Must not wait, because the event loop calls it. */
  void add(AuditEvent event);

  /** A caller is let in. */
  default void login(RemoteCaller caller, AuditEvent.Door door) {
    add(new AuditEvent(AuditEvent.Kind.LOGIN, caller, door, "", ""));
  }

  /** A caller is not let in. */
  default void refusal(RemoteCaller caller, AuditEvent.Door door, String reason) {
    add(new AuditEvent(AuditEvent.Kind.REFUSAL, caller, door, reason, ""));
  }
}
