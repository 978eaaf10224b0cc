package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGetResponse;
import io.etcd.jetcd.api.AuthRoleListResponse;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGetResponse;
import io.etcd.jetcd.api.AuthUserListResponse;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's RPCs that read and change {@link EtcdUsers}. */
final class AuthService {

  private static final Logger LOG = LoggerFactory.getLogger(AuthService.class);
  private static final int MAX_PENDING = 32;
  private static final Status NO_HASH =
      Status.INVALID_ARGUMENT.withDescription(
          "apexkv: hashedPassword must be a bcrypt hash ($2a$, $2b$ or $2y$) in base64");

  private final Executor worker;
  private final Semaphore pending = new Semaphore(MAX_PENDING);
  private final ServiceContext served;
  private final ClusterAccess link;
  private final EtcdServices registry;

  AuthService(ServiceContext served, ClusterAccess link, EtcdServices registry) {
    this.served = served;
    worker = served.scheduler.newWorker("etcd-users");
    this.link = link;
    this.registry = registry;
  }

  void register() {
    registry.add(ProtocolExtensions.AUTH_STATUS, (_, call) -> status(call));
    registry.add(AuthGrpc.getUserGetMethod(), this::user);
    registry.add(AuthGrpc.getUserListMethod(), (_, call) -> listUsers(call));
    registry.add(AuthGrpc.getRoleGetMethod(), this::role);
    registry.add(AuthGrpc.getRoleListMethod(), (_, call) -> listRoles(call));
    addChange(AuthGrpc.getAuthEnableMethod(), (_, users) -> withPorts(users, users.enable()));
    addChange(AuthGrpc.getAuthDisableMethod(), (_, users) -> withPorts(users, users.disable()));
    addPreparedChange(
        AuthGrpc.getUserAddMethod(),
        request -> {
          var secrets =
              ProtocolExtensions.bytes(request, ProtocolExtensions.USER_OPTIONS)
                      .equals(ProtocolExtensions.NO_PASSWORD)
                  ? secretsOf("", ByteString.EMPTY)
                  : secretsOf(
                      request.getPassword(),
                      ProtocolExtensions.bytes(request, ProtocolExtensions.ADDED_HASH));
          return users -> users.addUser(request.getName(), secrets);
        });
    addPreparedChange(
        AuthGrpc.getUserChangePasswordMethod(),
        request -> {
          var secrets =
              secretsOf(
                  request.getPassword(),
                  ProtocolExtensions.bytes(request, ProtocolExtensions.CHANGED_HASH));
          return users -> users.setSecrets(request.getName(), secrets);
        });
    addChange(
        AuthGrpc.getUserDeleteMethod(), (request, users) -> users.deleteUser(request.getName()));
    addChange(
        AuthGrpc.getUserGrantRoleMethod(),
        (request, users) -> users.grantRole(request.getUser(), request.getRole()));
    addChange(
        AuthGrpc.getUserRevokeRoleMethod(),
        (request, users) -> users.revokeRole(request.getName(), request.getRole()));
    addChange(AuthGrpc.getRoleAddMethod(), (request, users) -> users.addRole(request.getName()));
    addChange(
        AuthGrpc.getRoleDeleteMethod(), (request, users) -> users.deleteRole(request.getRole()));
    addChange(
        AuthGrpc.getRoleGrantPermissionMethod(),
        (request, users) -> {
          EtcdErrors.require(request.hasPerm(), EtcdErrors.invalid("permission not given"));
          return users.grantPermission(request.getName(), EtcdPermissions.of(request.getPerm()));
        });
    addChange(
        AuthGrpc.getRoleRevokePermissionMethod(),
        (request, users) ->
            users.revokePermission(
                request.getRole(),
                EtcdPermissions.of(
                    Permission.newBuilder()
                        .setKey(request.getKey())
                        .setRangeEnd(request.getRangeEnd())
                        .build())));
  }

  /**
   * The credentials to store for a user's id. This is slow.
   *
   * @param hash a bcrypt hash in base64, which counts if the password is empty
   */
  private IntFunction<List<Secret>> secretsOf(String password, ByteString hash) {
    if (password.isEmpty()) {
      return hash.isEmpty() ? _ -> List.of() : secretsOf(hash);
    }
    EtcdErrors.require(password.length() <= Secrets.MAX_BYTES, EtcdErrors.TOO_LARGE);
    List<Secret> secrets =
        LoginService.withToken(
            Secrets.fitsBcrypt(password)
                ? Secrets.ofBcrypt(password, served.auth.bcryptCost())
                : Secrets.ofPassword(password, Secrets.PASSWORD_ROUNDS),
            password);
    return _ -> secrets;
  }

  private static IntFunction<List<Secret>> secretsOf(ByteString base64) {
    String hash;
    try {
      hash =
          new String(
              Base64.getMimeDecoder().decode(base64.toByteArray()), StandardCharsets.ISO_8859_1);
    } catch (IllegalArgumentException malformed) {
      throw NO_HASH.asRuntimeException();
    }
    EtcdErrors.require(Secrets.ofHash(hash, 0).isBcrypt(), NO_HASH);
    return user -> List.of(Secrets.ofHash(hash, user));
  }

  /** The nodes' ports close and open with the authentication, unless something else guards them. */
  private UserTable withPorts(EtcdUsers users, UserTable next) {
    boolean follows =
        (served.local != null && served.local.settings().ownsCluster())
            || next.bypassesEtcdAuth(users.keyspace())
            || new ClosedPort(users.keyspace()).equals(ClosedPort.of(users.table()));
    return follows ? ClosedPort.follow(next, users.keyspace()) : next;
  }

  private void status(EtcdCall<AuthEnableResponse> call) {
    var reply =
        AuthEnableResponse.newBuilder()
            .mergeUnknownFields(
                ProtocolExtensions.field(
                    ProtocolExtensions.AUTH_ENABLED, served.users().isEnabled() ? 1 : 0))
            .mergeUnknownFields(
                ProtocolExtensions.field( // etcd's starts at 1
                    ProtocolExtensions.AUTH_REVISION, served.leaderStatus().usersVersion() + 1));
    answer(call, header -> reply.setHeader(header).build());
  }

  private void user(AuthUserGetRequest request, EtcdCall<AuthUserGetResponse> call) {
    EtcdUsers users = served.users();
    if (!call.authorizer().user().equals(users.findUser(request.getName()))) {
      call.authorizer().requireRoot();
    }
    var reply =
        AuthUserGetResponse.newBuilder()
            .addAllRoles(users.namesOf(users.user(request.getName()).roles().stream()));
    answer(call, header -> reply.setHeader(header).build());
  }

  private void role(AuthRoleGetRequest request, EtcdCall<AuthRoleGetResponse> call) {
    EtcdUsers users = served.users();
    if (!users.hasRole(call.authorizer().user(), request.getRole())) {
      call.authorizer().requireRoot();
    }
    var reply = AuthRoleGetResponse.newBuilder();
    EtcdPermissions.of(users.role(request.getRole()), users.keyspace())
        .forEach(range -> reply.addPerm(EtcdPermissions.message(range)));
    answer(call, header -> reply.setHeader(header).build());
  }

  private void listUsers(EtcdCall<AuthUserListResponse> call) {
    call.authorizer().requireRoot();
    EtcdUsers users = served.users();
    var reply =
        AuthUserListResponse.newBuilder()
            .addAllUsers(users.namesOf(users.table().users().stream().map(UserRow::name)));
    answer(call, header -> reply.setHeader(header).build());
  }

  private void listRoles(EtcdCall<AuthRoleListResponse> call) {
    call.authorizer().requireRoot();
    EtcdUsers users = served.users();
    var reply =
        AuthRoleListResponse.newBuilder()
            .addAllRoles(users.namesOf(users.roles().stream().map(RoleRow::name)));
    answer(call, header -> reply.setHeader(header).build());
  }

  /**
   * Answers with the keyspace's revision in the header. The call may have taken the caller's access
   * away, so that is read with the endpoint's permissions. If the read fails, the revision is 0.
   */
  static <R> void answer(EtcdCall<R> call, Function<ResponseHeader, R> reply) {
    call.access
        .keyspaceUnchecked()
        .status(
            HistoryCallback.of(
                status -> call.answer(reply.apply(call.header(status.revision()))),
                _ -> call.answer(reply.apply(call.header(0)))));
  }

  private <Q extends Message, R extends Message> void addChange(
      MethodDescriptor<Q, R> method, BiFunction<Q, EtcdUsers, UserTable> change) {
    addPreparedChange(method, request -> users -> change.apply(request, users));
  }

  /**
   * @param prepare does slow work, such as password hashing. It runs once on the worker, before the
   *     write's timeout starts; the change that it returns runs for each attempt.
   */
  private <Q extends Message, R extends Message> void addPreparedChange(
      MethodDescriptor<Q, R> method, Function<Q, Function<EtcdUsers, UserTable>> prepare) {
    registry.add(method, (request, call) -> start(method, call, () -> prepare.apply(request)));
  }

  private <R> void start(
      MethodDescriptor<?, R> method,
      EtcdCall<R> call,
      Supplier<Function<EtcdUsers, UserTable>> prepare) {
    call.authorizer().requireRoot();
    EtcdErrors.require(pending.tryAcquire(), EtcdErrors.TOO_MANY_REQUESTS);
    LOG.info("the user '{}' calls {}", call.authorizer().user().name(), method.getBareMethodName());
    int keyspace = served.keyspace();
    AtomicBoolean revokes = new AtomicBoolean();
    call.after(
        CompletableFuture.completedFuture(prepare)
            .thenComposeAsync(
                slow -> {
                  Function<EtcdUsers, UserTable> change = slow.get();
                  return link.changeUsers(
                      table -> {
                        // This table may be newer than the one that admitted the call.
                        EtcdUsers users = new EtcdUsers(table, keyspace);
                        new CallerAuthorizer(users, call.caller, served.auth).requireRoot();
                        UserTable next = change.apply(users);
                        revokes.compareAndSet(false, users.isRestrictedBy(next));
                        return next;
                      },
                      worker);
                },
                worker)
            .thenAccept(isDone -> EtcdErrors.require(isDone, EtcdErrors.TIMEOUT))
            .whenComplete((_, _) -> pending.release())
            .thenCompose(
                _ -> revokes.get() ? oldTablesExpired() : CompletableFuture.completedFuture(null)),
        // The responses of all changes have only a header.
        _ ->
            answer(
                call,
                header ->
                    method.parseResponse(
                        AuthEnableResponse.newBuilder()
                            .setHeader(header)
                            .build()
                            .toByteString()
                            .newInput())));
  }

  /** Completes when even a paused or partitioned member no longer uses the previous table. */
  private CompletableFuture<Void> oldTablesExpired() {
    CompletableFuture<Void> expired = new CompletableFuture<>();
    Duration rest =
        Duration.ofNanos(Math.max(0, link.oldUsersExpiryNanos() - served.scheduler.nanoTime()));
    served.scheduler.schedule(rest, () -> expired.complete(null));
    return expired;
  }
}
