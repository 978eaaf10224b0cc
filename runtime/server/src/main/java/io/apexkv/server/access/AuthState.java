package io.apexkv.server.access;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** A node's shared authentication state: users, password verifier and counters. Thread-safe. */
public final class AuthState {

  /** The result of authenticating a client. */
  public enum LoginResult {
    ANONYMOUS,
    USER,
    REFUSED
  }

  /** Which callers beyond loopback are the default user without a certificate or a login. */
  public enum RemoteAnonymous {
    ALL,
    /** Those that announce themselves as servers, at a port that can't verify that. */
    MEMBERS,
    NONE
  }

  final PasswordVerifier passwords = new PasswordVerifier();
  final Audit audit;
  private final Map<LoginResult, LongAdder> counts = new EnumMap<>(LoginResult.class);
  private volatile UserSnapshot known;
  private volatile boolean awaitsUsers;
  private volatile boolean trustsMembers;
  private volatile boolean admitsOnlyMembers;
  private volatile RemoteAnonymous remoteAnonymous = RemoteAnonymous.ALL;
  private volatile String etcdKeyspace = "";
  private volatile PeerPortRisk peerPortRisk = PeerPortRisk.NONE;

  /** The initial state, before the kernel has published its users. */
  public AuthState(Audit audit) {
    this.audit = audit;
    known = UserSnapshot.of(UserTable.OPEN, false, KeyspaceTable.NONE);
    Stream.of(LoginResult.values()).forEach(result -> counts.put(result, new LongAdder()));
  }

  /** Publishes the kernel's tables after a batch. Returns whether the users have changed. */
  @SuppressWarnings("ReferenceEquality") // both tables are immutable
  public boolean update(@Nullable UserTable table, boolean isCurrent, KeyspaceTable keyspaces) {
    UserSnapshot last = known;
    boolean hasChanged = table != last.table() || isCurrent != last.isCurrent();
    if (hasChanged) {
      known = UserSnapshot.of(table, isCurrent, keyspaces);
    } else if (keyspaces != last.keyspaces()) {
      known = new UserSnapshot(table, isCurrent, keyspaces, last.usersBySecret());
    }
    if (awaitsUsers && table != null && ClosedPort.of(table) != null) {
      awaitsUsers = false;
    }
    return hasChanged;
  }

  /**
   * Whether anonymous clients have no permissions, because a restore has yet to close the port. It
   * ends after the first table with a {@link ClosedPort} is {@link #known}.
   */
  public boolean awaitsUsers() {
    return awaitsUsers;
  }

  public void setAwaitsUsers(boolean awaits) {
    awaitsUsers = awaits;
  }

  /**
   * Whether a member's login counts as the cluster key. A port without peer authentication has no
   * other way to recover lost users, and there a member may do everything anyway.
   */
  public boolean trustsMembers() {
    return trustsMembers;
  }

  public void setTrustsMembers(boolean trusts) {
    trustsMembers = trusts;
  }

  RemoteAnonymous remoteAnonymous() {
    return remoteAnonymous;
  }

  /** Call it before the first connection. */
  public void setRemoteAnonymous(RemoteAnonymous admitted) {
    remoteAnonymous = admitted;
  }

  /**
   * Whether other clients may only monitor, and can't log in. The node's etcd endpoint then demands
   * certificates, which its own port can't verify.
   */
  public boolean admitsOnlyMembers() {
    return admitsOnlyMembers;
  }

  /** Call it before the first connection. */
  public void setAdmitsOnlyMembers(boolean isSo) {
    admitsOnlyMembers = isSo;
  }

  public UserSnapshot known() {
    return known;
  }

  /** The keyspace whose authentication protects this node's port; empty except in as-etcd. */
  public String etcdKeyspace() {
    return etcdKeyspace;
  }

  public void setEtcdKeyspace(String name) {
    etcdKeyspace = name;
  }

  public PeerPortRisk peerPortRisk() {
    return peerPortRisk;
  }

  public void setPeerPortRisk(PeerPortRisk risk) {
    peerPortRisk = risk;
  }

  /** The number of logins with this result since the node started. */
  public long count(LoginResult result) {
    return counter(result).sum();
  }

  LongAdder counter(LoginResult result) {
    return Objects.requireNonNull(counts.get(result));
  }
}
