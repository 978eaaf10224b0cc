package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Reads the keys of a lock or election, with the endpoint's permissions. The calls that ask during
 * one read share the next, or a crowd would read each of its keys once for each of its members.
 */
final class CandidateScans {
  interface Reader extends HistoryCallback<RangeResult> {
    void take(KeyVersion candidate);
  }

  private record Query(ByteString name, long revision) {}

  private final ServiceContext served;

  /** For each read in flight, the readers of the next one. */
  private final Map<Query, List<Reader>> queued = new HashMap<>();

  CandidateScans(ServiceContext served) {
    this.served = served;
  }

  /**
   * @param revision 0 for the newest
   */
  void add(ByteString name, long revision, Reader reader) {
    Query query = new Query(name, revision);
    List<Reader> next = queued.get(query);
    if (next == null) {
      read(query, List.of(reader));
    } else {
      next.add(reader);
    }
  }

  private void read(Query query, List<Reader> readers) {
    queued.put(query, new ArrayList<>());
    new HistoryCalls(served::sendGuarded, served.keyspace())
        .stream(
            RangeQuery.of(ElectionCandidate.keysOf(query.name)).keysOnly().at(query.revision),
            page -> readers.forEach(reader -> page.forEach(reader::take)),
            HistoryCallback.of(
                found -> end(query, readers, reader -> reader.succeeded(found)),
                failure -> end(query, readers, reader -> reader.failed(failure))));
  }

  private void end(Query query, List<Reader> readers, Consumer<Reader> report) {
    readers.forEach(report);
    List<Reader> next = Objects.requireNonNull(queued.remove(query));
    if (!next.isEmpty()) {
      read(query, next);
    }
  }
}
