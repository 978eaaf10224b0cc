package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.etcd.link.LeaderTimeouts;
import io.apexkv.etcd.link.MemberDirectory;
import io.apexkv.etcd.service.EtcdCall.State;
import io.apexkv.kernel.users.UserTable;
import io.grpc.Status;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdCallTest implements OutboundStream<String> {

  private static final HistoryFailure COMPACTED =
      new HistoryFailure(HistoryFailure.Reason.COMPACTED, "compacted", 9, 5);

  private final ServiceContext served = idleContext();
  private final EtcdCall<String> call =
      new EtcdCall<>(served, new EtcdCaller("", "", false, ""), this);

  /** The replies and the final status. */
  private final List<Object> sent = new ArrayList<>();

  private boolean isWritable = true;

  /** Its cluster never answers, and its clock stands still. */
  private static ServiceContext idleContext() {
    Map<String, Object> results =
        Map.of(
            "lastResponder",
            "node:1",
            "timeouts",
            new LeaderTimeouts(Duration.ofSeconds(1)),
            "keyspace",
            1,
            "leaderStatus",
            new LeaderStatus(0, 1, 1, 0, 0, UserTable.OPEN, 0, List.of()),
            "nanoTime",
            0L);
    Object idle =
        Proxy.newProxyInstance(
            Scheduler.class.getClassLoader(),
            new Class<?>[] {ClusterAccess.class, Scheduler.class},
            (_, method, _) -> results.get(method.getName()));
    var settings =
        new EtcdServices.Settings(
            List.of(),
            Duration.ofSeconds(5),
            1 << 20,
            Retention.UNLIMITED,
            false,
            128,
            AuthSettings.STRICT);
    ClusterAccess link = (ClusterAccess) idle;
    return new ServiceContext(link, (Scheduler) idle, settings, new MemberDirectory(link), null);
  }

  @Test
  void aShortageOfMemoryAfterAWriteIsATimeout() {
    call.advance(State.WRITTEN);
    call.run(() -> call.memory.reserve(Integer.MAX_VALUE));
    assertEquals(List.of(EtcdErrors.TIMEOUT), sent);
  }

  @Test
  void theNextWriteCanBeRejectedAgain() {
    call.advance(State.WRITTEN);
    call.advance(State.ACTIVE);
    call.run(() -> call.refuseIf(EtcdErrors.PERMISSION_DENIED));
    assertEquals(List.of(EtcdErrors.PERMISSION_DENIED), sent);
  }

  @Test
  void aWriteWithoutChangesReportsItsFailure() {
    call.advance(State.WRITTEN);
    call.fail(COMPACTED);
    assertEquals(List.of(EtcdErrors.COMPACTED), sent);
  }

  @Test
  void aFailedReadDoesNotHideChangedKeys() {
    call.advance(State.WRITTEN);
    call.advance(State.APPLIED);
    call.fail(COMPACTED);
    assertEquals(List.of(EtcdErrors.TIMEOUT), sent);
  }

  @Test
  void anIllegalTransitionEndsOnlyItsCall() {
    call.run(() -> call.advance(State.APPLIED));
    assertEquals(Status.Code.INTERNAL, ((Status) sent.getFirst()).getCode());
  }

  @Test
  void anEndedCallIgnoresLateEventsAndHoldsItsMemoryUntilItIsClosed() {
    List<Status> ends = new ArrayList<>();
    call.onEnd(ends::add);
    call.memory.reserve(100);
    call.answer("first");
    call.advance(State.WRITTEN);
    call.answer("second");
    assertEquals(100, served.memory.usedBytes());

    call.close();
    call.close();
    assertEquals(0, served.memory.usedBytes());
    assertEquals(List.of("first", Status.OK), sent);
    assertEquals(List.of(Status.OK), ends);
  }

  @Test
  void aBlockedCallContinuesOnceWhenItIsWritable() {
    isWritable = false;
    call.output.whenReady(() -> call.send("page"));
    call.output.resume();
    assertTrue(sent.isEmpty());

    isWritable = true;
    call.output.resume();
    call.output.resume();
    assertEquals(List.of("page"), sent);
  }

  @Override
  public void askForRequest() {}

  @Override
  public boolean isReady() {
    return isWritable;
  }

  @Override
  public void send(String reply) {
    sent.add(reply);
  }

  @Override
  public void end(Status status) {
    sent.add(status);
  }
}
