package io.apexkv.etcd.service;

import com.google.common.util.concurrent.Uninterruptibles;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistorySender;
import io.apexkv.etcd.link.ClusterAccess;
import io.apexkv.kernel.users.Permission;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's Snapshot RPC. A bbolt file is not written front to back, so a worker thread builds it in
 * the temporary directory and then streams it. To bound that space, it builds one at a time, and
 * only a few wait for their clients. Without a leader it reads one replica, like a serializable
 * read.
 */
final class SnapshotService {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);
  private static final Status NEEDS_HASHES =
      Status.PERMISSION_DENIED.withDescription(
          "apexkv: a snapshot has the users' password hashes; save it as root, or with the"
              + " permission 'backup'");
  private static final int CHUNK_BYTES = 256 << 10;

  /** A client that reads nothing for this long is aborted, if another needs the file. */
  private static final int STALL_SECONDS = 60;

  private static final int MAX_FILES = 4;

  private final Semaphore files = new Semaphore(MAX_FILES);
  private final Executor worker;
  private final ClusterAccess link;
  private final ServiceContext served;
  private final SnapshotWriter writer;

  SnapshotService(ClusterAccess link, ServiceContext served, SnapshotWriter writer) {
    this.served = served;
    worker = served.scheduler.newWorker("etcd-snapshot");
    this.link = link;
    this.writer = writer;
  }

  void snapshot(SnapshotRequest request, EtcdCall<SnapshotResponse> call) {
    CallerAuthorizer caller = call.authorizer();
    EtcdErrors.require(
        caller.mayWriteAllKeys() || caller.permissions().has(Permission.BACKUP),
        EtcdErrors.PERMISSION_DENIED);
    call.access.supervise(new CallAccess.Needs.AllPermissions());
    Transfer transfer = new Transfer(call);
    call.onEnd(_ -> transfer.cancel());
    worker.execute(transfer::run);
  }

  private final class Transfer {

    private final EtcdCall<SnapshotResponse> call;
    private final HistoryCalls keyspace;
    private final boolean hasHashes;
    private final Semaphore sent = new Semaphore(0);
    private volatile boolean isCancelled;

    Transfer(EtcdCall<SnapshotResponse> call) {
      this.call = call;
      keyspace = new HistoryCalls(this::read, call.keyspace().keyspace());
      hasHashes = call.authorizer().mayReadHashes();
    }

    private void read(ClientRequest request, Completion completion) {
      SerializableReads reads = served.serializableReads;
      HistorySender sender = reads == null ? served::sendGuarded : reads::submit;
      served.later(() -> sender.submit(request, completion));
    }

    private EtcdAuth users() {
      EtcdAuth all = EtcdAuth.of(link.leaderStatus().users(), keyspace.keyspace());
      EtcdErrors.require(hasHashes || all.equals(all.withoutPasswords()), NEEDS_HASHES);
      return all;
    }

    void cancel() {
      isCancelled = true;
      sent.release();
    }

    private void requireActive() {
      EtcdErrors.require(!isCancelled, Status.CANCELLED);
    }

    /** Another thread sends the file, so that a slow client delays no other snapshot. */
    void run() {
      files.acquireUninterruptibly();
      boolean isSending = false;
      try {
        requireActive();
        call.later(call.requests::holdHistory);
        Runnable sender = write(Files.createTempFile("apex-snapshot-", ".part"));
        served.scheduler.newWorker("etcd-snapshot-sender").execute(sender);
        isSending = true;
      } catch (IOException | RuntimeException failed) {
        fail(failed);
      } finally {
        files.release(isSending ? 0 : 1);
      }
    }

    /** Returns the task that sends the snapshot. */
    private Runnable write(Path file) throws IOException {
      try {
        long revision = writer.write(keyspace, this::users, file, this::requireActive);
        call.later(call.requests::releaseHistory);
        long bytes = Files.size(file);
        InputStream in = Files.newInputStream(file);
        return () -> sendAll(in, bytes, revision);
      } finally {
        Files.deleteIfExists(file); // so that a crash during a slow transfer leaves nothing behind
      }
    }

    private void sendAll(InputStream in, long bytes, long revision) {
      try (in) {
        for (long left = bytes; left > 0; left -= CHUNK_BYTES) {
          byte[] blob = in.readNBytes(CHUNK_BYTES);
          send(
              SnapshotResponse.newBuilder()
                  .setBlob(EtcdKeys.wrap(blob))
                  .setRemainingBytes(left - blob.length),
              revision);
        }
        call.later(() -> call.end(Status.OK));
      } catch (IOException | RuntimeException failed) {
        fail(failed);
      } finally {
        files.release();
      }
    }

    private void fail(Exception failed) {
      LOG.warn("a snapshot has failed: {}", failed.toString());
      Status status =
          failed instanceof StatusRuntimeException refusal
              ? refusal.getStatus()
              : Status.ABORTED.withDescription(
                  "apexkv: the snapshot has failed: " + failed.getMessage());
      call.later(() -> call.end(status));
    }

    private void send(SnapshotResponse.Builder chunk, long revision) throws IOException {
      requireActive();
      Runnable send =
          () -> {
            call.send(chunk.setHeader(call.header(revision)).build());
            sent.release();
          };
      call.later(() -> call.output.whenReady(send));
      while (!Uninterruptibles.tryAcquireUninterruptibly(sent, STALL_SECONDS, TimeUnit.SECONDS)) {
        if (files.hasQueuedThreads()) {
          throw new IOException("the client has read nothing for " + STALL_SECONDS + " s");
        }
      }
    }
  }
}
