package io.apexkv.etcd.service;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.apexkv.etcd.member.Alarm;
import io.apexkv.etcd.member.LocalMember;
import io.grpc.Status;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** gRPC's health checking protocol, and the checks of the probes. None needs a permission. */
record HealthService(ServiceContext served) {
  private static final int SERVING = 1;
  private static final int NOT_SERVING = 2;
  private static final int SERVICE_UNKNOWN = 3;

  /** Field of HealthListResponse, and of each entry of that map. */
  private static final int STATUSES = 1;

  private static final int ENTRY_VALUE = 2;

  void check(StringValue service, EtcdCall<Int32Value> call) {
    EtcdErrors.require(
        service.getValue().isEmpty(), Status.NOT_FOUND.withDescription("unknown service"));
    call.answer(status());
  }

  private Int32Value status() {
    boolean serves = passes(HealthCheck.LINEARIZABLE_READ) && passes(HealthCheck.NON_LEARNER);
    return Int32Value.of(serves ? SERVING : NOT_SERVING);
  }

  void list(Empty request, EtcdCall<Empty> call) {
    var entry = ProtocolExtensions.field(ENTRY_VALUE, status().toByteString());
    call.answer(
        Empty.newBuilder()
            .mergeUnknownFields(ProtocolExtensions.field(STATUSES, entry.toByteString()))
            .build());
  }

  /**
   * As in etcd, the status ignores the leader. A client sends no call to an endpoint that is not
   * serving, so it would lose its serializable reads during an outage.
   */
  void watch(StringValue service, EtcdCall<Int32Value> call) {
    call.access.admit(true);
    call.access.supervise(new CallAccess.Needs.Nothing());
    call.send(Int32Value.of(service.getValue().isEmpty() ? SERVING : SERVICE_UNKNOWN));
  }

  /** Answers with one name in each line. */
  void failedChecks(Empty request, EtcdCall<StringValue> call) {
    call.answer(
        StringValue.of(
            Stream.of(HealthCheck.values())
                .filter(check -> !passes(check))
                .map(HealthCheck::name)
                .collect(Collectors.joining("\n"))));
  }

  private boolean passes(HealthCheck check) {
    served.wake();
    LocalMember local = served.local;
    return switch (check) {
      case DATA_CORRUPTION -> local == null || !local.alarms().contains(Alarm.CORRUPT);
      case FREE_SPACE -> local == null || !local.alarms().contains(Alarm.NOSPACE);
      case SERIALIZABLE_READ -> true;
      case LINEARIZABLE_READ -> served.rejection(true) == null;
      case NON_LEARNER -> local == null || !local.awaitsPromotion();
    };
  }
}
