package io.apexkv.cli.etcd;

import com.google.protobuf.Message;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** All that one stream has told, by watch. It leaves out how events were packed into messages. */
final class WatchTranscript implements AutoCloseable {

  final Map<Long, List<Message>> told = new TreeMap<>();

  private final RawWatches stream;

  /** By the id of each watch that runs: whether it wants deletions. */
  private final Map<Long, Boolean> running = new TreeMap<>();

  WatchTranscript(RawEtcd client) {
    stream = new RawWatches(client.channel);
  }

  void create(WatchCreateRequest.Builder request, long floor) throws Exception {
    stream.create(request);
    WatchResponse created = readUntil(WatchResponse::getCreated);
    if (created.getCanceled()) {
      return;
    }
    if (request.getStartRevision() > 0 && request.getStartRevision() < floor) {
      readUntil(WatchResponse::getCanceled);
      stream.cancel(created.getWatchId());
      readUntil(WatchResponse::getCanceled);
    } else {
      running.put(
          created.getWatchId(),
          !request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE));
    }
  }

  /** Reads all events, and cancels. The last two revisions have put and deleted every key. */
  void finish(long lastRevision) throws Exception {
    for (Map.Entry<Long, Boolean> watch : running.entrySet()) {
      long wanted = watch.getValue() ? lastRevision : lastRevision - 1;
      while (!(toldTo(watch.getKey()).getLast() instanceof Event last
          && last.getKv().getModRevision() == wanted)) {
        readUntil(_ -> true);
      }
      stream.cancel(watch.getKey());
      readUntil(WatchResponse::getCanceled);
    }
  }

  private WatchResponse readUntil(Predicate<WatchResponse> isLast) throws Exception {
    while (true) {
      WatchResponse reply = stream.next();
      toldTo(reply.getWatchId())
          .addAll(
              reply.getEventsCount() > 0
                  ? reply.getEventsList()
                  : List.of(TwoStores.comparable(reply)));
      if (isLast.test(reply)) {
        return reply;
      }
    }
  }

  private List<Message> toldTo(long id) {
    return told.computeIfAbsent(id, _ -> new ArrayList<>());
  }

  @Override
  public void close() {
    stream.close();
  }
}
