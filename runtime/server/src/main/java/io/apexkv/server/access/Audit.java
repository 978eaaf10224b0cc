package io.apexkv.server.access;

/** Receives audit events: logins, rejections and administrative commands. Thread-safe. */
public interface Audit {
  /** Discards all events. */
  Audit NONE = _ -> {};

  /** Records an event. Must not block, because the event loop calls it. */
  void add(AuditEvent event);

  /** Records a successful login. */
  default void login(RemoteCaller caller, AuditEvent.EntryPoint entryPoint) {
    add(new AuditEvent(AuditEvent.Kind.LOGIN, caller, entryPoint, "", ""));
  }

  /** Records a rejected login or request. */
  default void refusal(RemoteCaller caller, AuditEvent.EntryPoint entryPoint, String reason) {
    add(new AuditEvent(AuditEvent.Kind.REFUSAL, caller, entryPoint, reason, ""));
  }
}
