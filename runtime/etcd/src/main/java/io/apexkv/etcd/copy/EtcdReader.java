package io.apexkv.etcd.copy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.etcd.service.ProtocolExtensions;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.TlsContexts;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;

/** Reads a running etcd, and changes nothing in it. Calls throw {@link StatusRuntimeException}. */
final class EtcdReader implements EtcdSource, AutoCloseable {

  /** The byte 0: the lowest key, or an unbounded range end. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static final int MAX_MESSAGE_BYTES = 64 << 20;
  private static final int TARGET_PAGE_BYTES = 4 << 20;

  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

  /** etcd counts all later keys for each page, so short pages are slow. */
  private static final int MAX_PAGE_KEYS = 2048;

  private final EtcdAddress address;
  private final ManagedChannel channel;
  private int pageKeys = 32;

  EtcdReader(EtcdAddress address) {
    this.address = address;
    ChannelCredentials credentials = credentials(address);
    try {
      channel =
          QuietChannels.to(address.host(), address.port(), credentials)
              .maxInboundMessageSize(MAX_MESSAGE_BYTES)
              .build();
    } catch (IllegalArgumentException invalid) {
      throw new UserMistake(
          "the address of etcd is invalid: " + invalid.getMessage() + ".",
          "Write it like etcd://127.0.0.1:2379.");
    }
  }

  private static ChannelCredentials credentials(EtcdAddress address) {
    if (!address.hasTls()) {
      return InsecureChannelCredentials.create();
    }
    return TlsChannelCredentials.newBuilder()
        .trustManager(TlsContexts.trustingServers(address.tls().trusted()))
        .keyManager(TlsContexts.presenting(address.tls().identity()))
        .build();
  }

  @Override
  public String name() {
    return "etcd at " + address.host() + ":" + address.port();
  }

  @Override
  public Head now() {
    RangeResponse all = call(KVGrpc.getRangeMethod(), from(ZERO).setCountOnly(true).build());
    return new Head(all.getHeader().getRevision(), all.getCount());
  }

  @Override
  public void read(long revision, BlockingKeyspace.KeySink sink) throws IOException {
    ByteString next = ZERO;
    while (true) {
      RangeRequest.Builder request = from(next).setRevision(revision);
      RangeResponse page =
          page(keys -> call(KVGrpc.getRangeMethod(), request.setLimit(keys).build()));
      for (KeyValue each : page.getKvsList()) {
        sink.accept(EtcdSource.versionOf(each));
      }
      if (!page.getMore()) {
        return;
      }
      next = page.getKvsList().getLast().getKey().concat(ZERO);
    }
  }

  private static RangeRequest.Builder from(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(ZERO);
  }

  /** etcd limits a page only by key count, so the count adapts to the values and to the link. */
  RangeResponse page(IntFunction<RangeResponse> readKeys) {
    while (true) {
      try {
        Deadline isSlow = Deadline.after(address.timeout().dividedBy(4));
        RangeResponse page = readKeys.apply(pageKeys);
        boolean isShort = page.getSerializedSize() < TARGET_PAGE_BYTES && !isSlow.hasPassed();
        pageKeys = Math.clamp(isShort ? 2L * pageKeys : pageKeys / 2, 1, MAX_PAGE_KEYS);
        return page;
      } catch (StatusRuntimeException failed) {
        Status.Code code = failed.getStatus().getCode();
        boolean isLate = code == Status.Code.DEADLINE_EXCEEDED;
        if ((code != Status.Code.RESOURCE_EXHAUSTED && !isLate) || pageKeys == 1) {
          throw failed;
        }
        pageKeys = isLate ? 1 : Math.max(1, pageKeys / 8);
      }
    }
  }

  /** Only a snapshot has the password hashes, and only root gets them. */
  @Override
  public @Nullable EtcdAuth auth() throws IOException {
    try {
      if (call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                  .getUsersCount()
              == 0
          && call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
                  .getRolesCount()
              == 0) {
        return EtcdAuth.NONE;
      }
      EtcdAuth saved = authOfSnapshot();
      if (saved != null) {
        return saved;
      }
    } catch (StatusRuntimeException failed) {
      Status.Code code = failed.getStatus().getCode();
      if (code == Status.Code.UNIMPLEMENTED) { // a server without etcd's Auth service
        return EtcdAuth.NONE;
      }
      if (code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED) {
        throw failed;
      }
    }
    return isAuthDisabled() ? null : UserImport.CLOSED;
  }

  @Override
  public boolean mayHideUsers() {
    return true;
  }

  private @Nullable EtcdAuth authOfSnapshot() throws IOException {
    Path file = Files.createTempFile("apex-import-", ".part");
    file.toFile().deleteOnExit(); // also after Ctrl-C
    try (Arena arena = Arena.ofConfined()) {
      try (OutputStream out = Files.newOutputStream(file)) {
        Iterator<SnapshotResponse> chunks =
            ClientCalls.blockingServerStreamingCall(
                channel,
                MaintenanceGrpc.getSnapshotMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(SNAPSHOT_TIMEOUT),
                SnapshotRequest.getDefaultInstance());
        while (chunks.hasNext()) {
          chunks.next().getBlob().writeTo(out);
        }
      }
      return new EtcdSnapshotReader(file, true, arena).auth();
    } finally {
      Files.delete(file);
    }
  }

  /** False if etcd does not say. */
  private boolean isAuthDisabled() {
    try {
      var status = call(ProtocolExtensions.AUTH_STATUS, Empty.getDefaultInstance());
      return ProtocolExtensions.number(status, ProtocolExtensions.AUTH_ENABLED) == 0;
    } catch (StatusRuntimeException refused) {
      return false;
    }
  }

  @Override
  public List<Long> leases() {
    return call(ProtocolExtensions.LEASES, Empty.getDefaultInstance()).getMembersList().stream()
        .map(lease -> lease.getID())
        .toList();
  }

  @Override
  public long leaseSeconds(long id) {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    return call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getGrantedTTL();
  }

  @Override
  public byte @Nullable [] firstChangeAfter(long revision) {
    long newest = now().revision();
    WatchCreateRequest.Builder all =
        WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setPrevKv(true);
    Iterator<WatchResponse> answers =
        ClientCalls.blockingServerStreamingCall(
            channel,
            WatchGrpc.getWatchMethod(),
            options(),
            WatchRequest.newBuilder().setCreateRequest(all.setStartRevision(revision + 1)).build());
    for (long seen = revision; seen < newest; ) {
      WatchResponse answer = answers.hasNext() ? answers.next() : null;
      if (answer == null || answer.getCanceled()) {
        boolean isCompacted = answer != null && answer.getCompactRevision() > 0;
        throw (isCompacted ? Status.OUT_OF_RANGE : Status.ABORTED)
            .withDescription("it has ended a watch")
            .asRuntimeException();
      }
      for (Event event : answer.getEventsList()) {
        long lease = event.getPrevKv().getLease();
        if (event.getType() != Event.EventType.DELETE || lease == 0 || leaseSeconds(lease) > 0) {
          return event.getKv().getKey().toByteArray();
        }
        seen = event.getKv().getModRevision();
      }
    }
    return null;
  }

  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.blockingUnaryCall(channel, method, options(), request);
  }

  private CallOptions options() {
    return CallOptions.DEFAULT.withDeadlineAfter(address.timeout());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
