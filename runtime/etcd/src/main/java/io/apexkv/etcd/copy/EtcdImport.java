package io.apexkv.etcd.copy;

import static io.apexkv.etcd.copy.BlockingKeyspace.await;

import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryName;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.LeaseState;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Imports etcd's data into a new keyspace, which serves no requests until it is complete. So
 * clients never see a partial copy, and the next import replaces an aborted import. The users are
 * in place before the first key.
 */
final class EtcdImport {

  private static final int NO_ANSWER = 3;
  private static final int BATCH_BYTES = 256 << 10;

  private final EtcdSource source;
  private final HistorySender cluster;
  private final EtcdCopier.UserWriter userWriter;
  private final UserImport users;
  private final String name;
  private final EtcdCopier.CopyProgress progress;

  private final Set<Long> leases = new HashSet<>();
  private final KeyDigest sent = new KeyDigest();
  private final List<KeyVersion> batch = new ArrayList<>();
  private int batchBytes;
  private boolean mayBeOpen;

  /** Whether other processes may import the same data into the same keyspace. */
  private boolean isShared;

  EtcdImport(EtcdSource source, EtcdCopier.Target target, EtcdCopier.CopyProgress progress) {
    this.source = source;
    cluster = target.cluster();
    userWriter = target.users();
    users = new UserImport(userWriter);
    name = target.keyspace();
    this.progress = progress;
  }

  EtcdCopier.Copied run() throws IOException {
    try {
      EtcdSource.Head head = source.now();
      HistoryCalls target = create();
      fill(target, head);
      byte[] changedKey = source.firstChangeAfter(head.revision());
      userWriter.beforeOpen(target.keyspace());
      mayBeOpen = true;
      try (LeaseKeeper keeper = LeaseKeeper.start(cluster, name)) {
        BlockingKeyspace.<Long>await(then -> target.open(head.revision(), then));
        compare(new BlockingKeyspace(target), head);
        keeper.renewAll();
      }
      return copied(head, changedKey);
    } catch (StatusRuntimeException failed) {
      throw sourceError(failed.getStatus());
    } catch (BlockingKeyspace.CallFailed failed) {
      boolean isDenied = ErrorCause.NOT_ALLOWED.matches(String.valueOf(failed.getMessage()));
      throw stopped(
          failed.getMessage(),
          isDenied ? "Log in as an admin; for as-etcd, give --user root. " : "");
    }
  }

  /**
   * Starts or continues an import that other members may run at the same time, from equal data.
   * Every step is idempotent, and nothing is dropped, because another member may have finished. The
   * caller runs a {@link LeaseKeeper} until it serves clients.
   *
   * @throws IOException if the caller should check whether it is still needed, and try again
   */
  EtcdCopier.Copied resume() throws IOException {
    isShared = true;
    EtcdSource.Head head = source.now();
    HistoryName old = find();
    HistoryCalls target = old == null ? createForLoading() : new HistoryCalls(cluster, old.id());
    if (old == null || old.isLoading()) {
      fill(target, head);
      BlockingKeyspace.<Long>await(then -> target.open(head.revision(), then));
    } else {
      source.read(head.revision(), sent::add);
    }
    try {
      compare(new BlockingKeyspace(target), head);
    } catch (BlockingKeyspace.CallFailed failed) {
      if (failed.reason != HistoryFailure.Reason.COMPACTED) { // else it is in use already
        throw failed;
      }
    }
    return copied(head, null);
  }

  private EtcdCopier.Copied copied(EtcdSource.Head head, byte @Nullable [] changedKey) {
    return new EtcdCopier.Copied(
        head.revision(),
        sent.keys(),
        leases.size(),
        changedKey,
        users.warnings(),
        users.isIncomplete());
  }

  private @Nullable HistoryName find() throws BlockingKeyspace.CallFailed {
    return BlockingKeyspace.lookUp(cluster, name).orElse(null);
  }

  private HistoryCalls create() throws IOException {
    HistoryName old = find();
    if (old != null && !old.isLoading()) {
      throw new UserMistake(
          "the keyspace " + name + " exists, but an import from etcd makes a new one.",
          "Give another name. Or stop its endpoints, and delete it with 'apex keyspace drop "
              + name
              + "'.");
    }
    if (old != null) {
      progress.show("removing an unfinished import", 0, 0);
      await(new HistoryCalls(cluster, old.id())::drop);
    }
    return createForLoading();
  }

  private HistoryCalls createForLoading() throws IOException {
    return await(
        then -> HistoryCalls.create(cluster, name, HistoryCalls.USUAL_GRACE_MILLIS, true, then));
  }

  /** An open keyspace refuses loaded keys by itself, but would accept old users and leases. */
  private void requireUnfinished() throws IOException {
    if (isShared
        && BlockingKeyspace.lookUp(cluster, name).filter(HistoryName::isLoading).isEmpty()) {
      throw new IOException("another member has finished the import");
    }
  }

  private void fill(HistoryCalls target, EtcdSource.Head head) throws IOException {
    progress.show("copying users", 0, 0);
    users.copy(source, target.keyspace(), this::requireUnfinished);
    progress.show("copying leases", 0, 0);
    for (long lease : source.leases()) {
      grant(target, lease);
    }
    source.read(
        head.revision(),
        version -> {
          add(target, version);
          progress.show("copying keys", sent.keys(), head.keys());
        });
    flush(target);
  }

  private void grant(HistoryCalls target, long lease) throws IOException {
    if (lease != 0 && leases.add(lease)) {
      long seconds = Math.max(BlockingKeyspace.EXPIRED_LEASE_SECONDS, source.leaseSeconds(lease));
      requireUnfinished();
      try {
        BlockingKeyspace.<LeaseState>await(then -> target.grant(lease, 1000 * seconds, then));
      } catch (BlockingKeyspace.CallFailed failed) {
        if (!isShared || failed.reason != HistoryFailure.Reason.LEASE_EXISTS) {
          throw failed;
        }
      }
    }
  }

  private void add(HistoryCalls target, KeyVersion version) throws IOException {
    if (version.key().length > RevisionRequest.MAX_KEY_BYTES) {
      throw tooLarge(
          version,
          "it has "
              + version.key().length
              + " bytes, and the limit is "
              + RevisionRequest.MAX_KEY_BYTES);
    }
    grant(target, version.lease());
    int bytes = RevisionRow.FIXED_BYTES + version.key().length + version.value().length;
    if (batchBytes + bytes > BATCH_BYTES) {
      flush(target);
    }
    batch.add(version);
    batchBytes += bytes;
    sent.add(version);
  }

  private void flush(HistoryCalls target) throws IOException {
    if (batch.isEmpty()) {
      return;
    }
    try {
      BlockingKeyspace.<Long>await(then -> target.load(batch, then));
    } catch (BlockingKeyspace.CallFailed failed) {
      String why = String.valueOf(failed.getMessage());
      if (ErrorWord.TOO_LARGE.matches(why)
          && batch.size() == 1) { // a long value is alone in its batch
        throw tooLarge(batch.getFirst(), why);
      }
      throw failed;
    }
    batch.clear();
    batchBytes = 0;
  }

  private void compare(BlockingKeyspace copy, EtcdSource.Head head) throws IOException {
    KeyDigest found = new KeyDigest();
    copy.read(
        head.revision(),
        version -> {
          found.add(version);
          progress.show("comparing", found.keys(), head.keys());
        });
    if (found.keys() != head.keys() || !found.finish().equals(sent.finish())) {
      throw stopped(
          "the copy with %s keys differs from etcd with %s".formatted(found.keys(), head.keys()),
          "Do not use it. ");
    }
  }

  private UserMistake tooLarge(KeyVersion version, String why) {
    return stopped(
        "the key " + ValueText.excerpt(version.key()) + " does not fit: " + why,
        "Delete or shorten it in etcd. ");
  }

  private UserMistake sourceError(Status status) {
    String message =
        status.getCause() == null ? status.getDescription() : status.getCause().getMessage();
    String why = ValueText.excerpt(String.valueOf(message).getBytes(StandardCharsets.UTF_8));
    return switch (status.getCode()) {
      case OUT_OF_RANGE ->
          stopped(
              source.name() + " has changed and was compacted meanwhile",
              "Stop its writers, such as kube-apiserver. ");
      case UNAVAILABLE, DEADLINE_EXCEEDED ->
          new UserMistake(
              NO_ANSWER,
              source.name() + " does not answer: " + why + ".",
              "Check the address. For TLS, give --etcd-cacert, --etcd-cert and --etcd-key. Then"
                  + " import again.");
      default ->
          stopped(
              source.name() + " has refused a request: " + why,
              "If it has users, give the certificate of one who may read all keys. ");
    };
  }

  private UserMistake stopped(@Nullable String why, String remedy) {
    return new UserMistake(
        ExitCodes.FAILED,
        "the import has stopped: " + why + ".",
        remedy
            + (isShared
                ? "Then restore a new snapshot on every member."
                : mayBeOpen
                    ? "Run 'apex keyspace drop " + name + "', and import again."
                    : "The same command starts over."));
  }
}
