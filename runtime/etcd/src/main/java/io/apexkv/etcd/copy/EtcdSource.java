package io.apexkv.etcd.copy;

import io.apexkv.client.history.KeyVersion;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.KeyValue;
import java.io.IOException;
import java.util.List;

/** What an import reads: a running etcd, or a snapshot file. */
interface EtcdSource {

  /** The newest revision, and the number of its keys. */
  record Head(long revision, long keys) {}

  /** The source's name in error messages. */
  String name();

  Head now();

  /** Reads all keys of a revision that {@link #now} has returned. */
  void read(long revision, BlockingKeyspace.KeySink sink) throws IOException;

  /** The users and roles; null if the source does not say whether it has any. */
  @Nullable
  EtcdAuth auth() throws IOException;

  /** Whether the source may have users although {@link #auth} is null. A file has no others. */
  default boolean mayHideUsers() {
    return false;
  }

  List<Long> leases();

  /** A lease's granted TTL; 0 if the lease no longer exists. */
  long leaseSeconds(long id);

  /** The first key that has changed after a revision, other than by the end of its lease. */
  byte @Nullable [] firstChangeAfter(long revision);

  static KeyVersion versionOf(KeyValue message) {
    return new KeyVersion(
        message.getKey().toByteArray(),
        message.getValue().toByteArray(),
        message.getModRevision(),
        message.getCreateRevision(),
        message.getVersion(),
        message.getLease());
  }
}
