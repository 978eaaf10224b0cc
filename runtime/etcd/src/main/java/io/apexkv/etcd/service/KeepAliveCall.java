package io.apexkv.etcd.service;

import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Status;

/** One etcd LeaseKeepAlive stream. A missing lease is reported with a TTL of 0. */
final class KeepAliveCall {

  private final EtcdCall<LeaseKeepAliveResponse> call;
  private final RequestWindow window;
  private boolean hasAllRequests;

  KeepAliveCall(EtcdCall<LeaseKeepAliveResponse> call) {
    this.call = call;
    window = new RequestWindow(call);
    call.access.supervise(new CallAccess.Needs.Check(CallerAuthorizer::requireAccess));
    call.onHalfClose(
        () -> {
          hasAllRequests = true;
          endIfDone();
        });
  }

  void take(LeaseKeepAliveRequest request) {
    long id = request.getID();
    window.taken();
    call.keyspace()
        .renew(
            id,
            LeaseService.foundOrMissing(
                call,
                lease -> reply(id, lease.revision(), lease.timeToLiveMillis()),
                revision -> reply(id, revision, 0)));
  }

  private void reply(long id, long revision, long millis) {
    call.send(
        LeaseKeepAliveResponse.newBuilder()
            .setHeader(call.header(revision))
            .setID(id)
            .setTTL(LeaseService.secondsOf(millis))
            .build());
    window.answered();
    endIfDone();
  }

  private void endIfDone() {
    if (hasAllRequests && window.isEmpty()) {
      call.end(Status.OK);
    }
  }
}
