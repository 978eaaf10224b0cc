package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGetResponse;
import io.etcd.jetcd.api.AuthRoleListResponse;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGetResponse;
import io.etcd.jetcd.api.AuthUserListResponse;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's RPCs that read and change {@link EtcdUsers}. */
final class AuthService {

  private static final Logger LOG = LoggerFactory.getLogger(AuthService.class);
  private static final int MAX_PENDING = 32;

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
    registry.add(AuthGrpc.getAuthenticateMethod(), new LoginService(served)::authenticate);
    registry.add(ProtocolExtensions.AUTH_STATUS, (_, call) -> status(call));
    registry.add(AuthGrpc.getUserGetMethod(), this::user);
    registry.add(AuthGrpc.getUserListMethod(), (_, call) -> listUsers(call));
    registry.add(AuthGrpc.getRoleGetMethod(), this::role);
    registry.add(AuthGrpc.getRoleListMethod(), (_, call) -> listRoles(call));
    addChange(AuthGrpc.getAuthEnableMethod(), (_, users) -> users.enable());
    addChange(AuthGrpc.getAuthDisableMethod(), (_, users) -> users.disable());
    addPreparedChange(
        AuthGrpc.getUserAddMethod(),
        request -> {
          var secrets = LoginService.secretsOf(request.getPassword());
          return users -> users.addUser(request.getName(), secrets);
        });
    addPreparedChange(
        AuthGrpc.getUserChangePasswordMethod(),
        request -> {
          var secrets = LoginService.secretsOf(request.getPassword());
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
        (request, users) ->
            users.setPermission(
                request.getName(),
                EtcdPermissions.prefix(request.getPerm().getKey(), request.getPerm().getRangeEnd()),
                EtcdPermissions.permission(request.getPerm().getPermType())));
    addChange(
        AuthGrpc.getRoleRevokePermissionMethod(),
        (request, users) ->
            users.setPermission(
                request.getRole(),
                EtcdPermissions.prefix(request.getKey(), request.getRangeEnd()),
                null));
  }

  private void status(EtcdCall<AuthEnableResponse> call) {
    call.answer(
        AuthEnableResponse.newBuilder()
            .setHeader(call.header(0))
            .mergeUnknownFields(
                ProtocolExtensions.field(
                    ProtocolExtensions.AUTH_ENABLED, served.users().isEnabled() ? 1 : 0))
            .mergeUnknownFields(
                ProtocolExtensions.field(
                    ProtocolExtensions.AUTH_REVISION, served.leaderStatus().usersVersion()))
            .build());
  }

  private void user(AuthUserGetRequest request, EtcdCall<AuthUserGetResponse> call) {
    EtcdUsers users = served.users();
    if (!call.authorizer().user().equals(users.findUser(request.getName()))) {
      call.authorizer().requireRoot();
    }
    call.answer(
        AuthUserGetResponse.newBuilder()
            .setHeader(call.header(0))
            .addAllRoles(users.namesOf(users.user(request.getName()).roles().stream()))
            .build());
  }

  private void role(AuthRoleGetRequest request, EtcdCall<AuthRoleGetResponse> call) {
    EtcdUsers users = served.users();
    if (!users.hasRole(call.authorizer().user(), request.getRole())) {
      call.authorizer().requireRoot();
    }
    var reply = AuthRoleGetResponse.newBuilder().setHeader(call.header(0));
    users.role(request.getRole()).grants().stream()
        .filter(grant -> grant.keyspace() == users.keyspace())
        .forEach(grant -> EtcdPermissions.addTo(reply, grant));
    call.answer(reply.build());
  }

  private void listUsers(EtcdCall<AuthUserListResponse> call) {
    call.authorizer().requireRoot();
    EtcdUsers users = served.users();
    call.answer(
        AuthUserListResponse.newBuilder()
            .setHeader(call.header(0))
            .addAllUsers(users.namesOf(users.table().users().stream().map(UserRow::name)))
            .build());
  }

  private void listRoles(EtcdCall<AuthRoleListResponse> call) {
    call.authorizer().requireRoot();
    EtcdUsers users = served.users();
    call.answer(
        AuthRoleListResponse.newBuilder()
            .setHeader(call.header(0))
            .addAllRoles(users.namesOf(users.table().roles().stream().map(RoleRow::name)))
            .build());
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
    Function<UserTable, EtcdUsers> authorize =
        table -> {
          EtcdUsers users = new EtcdUsers(table, keyspace);
          new CallerAuthorizer(users, call.caller).requireRoot(); // the table may be newer by now
          return users;
        };
    // The responses of all changes have only a header.
    ByteString reply =
        AuthEnableResponse.newBuilder().setHeader(call.header(0)).build().toByteString();
    call.after(
        CompletableFuture.supplyAsync(prepare, worker)
            .thenCompose(change -> link.changeUsers(authorize.andThen(change)::apply, worker))
            .thenAccept(isDone -> EtcdErrors.require(isDone, EtcdErrors.TIMEOUT))
            .whenComplete((_, _) -> pending.release()),
        _ -> call.answer(method.parseResponse(reply.newInput())));
  }
}
