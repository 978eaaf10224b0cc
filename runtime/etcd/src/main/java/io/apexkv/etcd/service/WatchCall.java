package io.apexkv.etcd.service;

import com.google.protobuf.ByteString;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HubStream;
import io.apexkv.client.history.HubWatch;
import io.apexkv.client.history.KeyChange;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.WatchHub;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One etcd Watch stream: watch ids, filters and messages. {@link WatchHub} supplies the events. */
final class WatchCall {

  /** The id in a refusal, and in progress for all watches. */
  private static final long NO_WATCH = -1;

  /** The memory charged per watch, in addition to its keys. */
  private static final int WATCH_BYTES = 256;

  private static final ByteString LOWEST_KEY = ByteString.copyFrom(new byte[1]);

  private final EtcdCall<WatchResponse> call;
  private final WatchEventCache events;
  private final RequestWindow window;
  private final HubStream stream;
  private final Map<Long, Watcher> watchers = new HashMap<>();
  private long nextId;

  WatchCall(EtcdCall<WatchResponse> call, WatchEventCache events) {
    this.call = call;
    this.events = events;
    window = new RequestWindow(call);
    stream =
        call.output.openStream(
            new CallAccess.Needs.Check(this::cancelForbidden),
            revision -> call.send(reply(NO_WATCH, revision).build()));
  }

  void take(WatchRequest request) {
    window.taken();
    stream.together(() -> serve(request));
  }

  private void serve(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId(), "");
      case PROGRESS_REQUEST -> stream.requestProgress();
      case REQUESTUNION_NOT_SET -> {} // of a newer client; etcd ignores it too
    }
    stream.inTurn(_ -> window.answered());
  }

  private void create(WatchCreateRequest request) {
    KeyInterval keys =
        EtcdKeys.interval(
            request.getKey().isEmpty() ? LOWEST_KEY : request.getKey(), request.getRangeEnd());
    long chosenId = ProtocolExtensions.number(request, ProtocolExtensions.WATCH_ID);
    String refusal = refusal(keys, request.getStartRevision(), chosenId);
    if (refusal == null) {
      long id = chosenId == 0 ? freeId() : chosenId;
      watchers.put(id, new Watcher(id, keys, request));
    } else {
      stream.inTurn(
          revision ->
              call.send(
                  reply(NO_WATCH, revision)
                      .setCreated(true)
                      .setCanceled(true)
                      .setCancelReason(refusal)
                      .build()));
    }
  }

  private @Nullable String refusal(KeyInterval keys, long start, long chosenId) {
    if (start < 0) {
      return EtcdErrors.COMPACTED.getDescription();
    }
    CallerAuthorizer caller = call.access.loginAuthorizer();
    if (!caller.mayWatch(keys)) {
      return caller.cancelReason();
    }
    if (!keys.contains(keys.key())) {
      return "mvcc: watcher range is empty";
    }
    if (chosenId == NO_WATCH || (chosenId != 0 && watchers.containsKey(chosenId))) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    return null;
  }

  private long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void cancelForbidden(CallerAuthorizer caller) {
    for (Watcher watcher : List.copyOf(watchers.values())) {
      if (!caller.mayWatch(watcher.keys)) {
        watcher.isForbidden = true;
        cancel(watcher.id, caller.cancelReason());
      }
    }
  }

  private void cancel(long id, String reason) {
    Watcher watcher = watchers.remove(id);
    if (watcher != null) {
      call.memory.release(watcher.reservedBytes);
      stream.inTurn(
          revision -> {
            watcher.watch.cancel();
            call.send(reply(id, revision).setCanceled(true).setCancelReason(reason).build());
          });
    }
  }

  private WatchResponse.Builder reply(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(call.header(revision)).setWatchId(id);
  }

  private static WatchResponse asFragment(WatchResponse.Builder reply) {
    return reply
        .mergeUnknownFields(ProtocolExtensions.field(ProtocolExtensions.IS_FRAGMENT, 1))
        .build();
  }

  private final class Watcher implements HubWatch.Listener {

    private final long id;
    private final long start;
    private final int reservedBytes;
    private final boolean wantsPuts;
    private final boolean wantsDeletions;
    private final boolean wantsPrevious;
    private final boolean wantsFragments;
    private final KeyInterval keys;
    private final HubWatch watch;

    /** It gets no more events, although the hub cancels it only in turn. */
    private boolean isForbidden;

    /** The large revision of this watch for which the stream holds history. */
    private @Nullable StreamedRevision streamed;

    /** Whether a part of a revision has been sent, so that the stream can't continue without it. */
    private boolean isInsideRevision;

    Watcher(long id, KeyInterval keys, WatchCreateRequest request) {
      this.id = id;
      this.keys = keys;
      start = request.getStartRevision();
      reservedBytes = WATCH_BYTES + keys.key().length + keys.end().length;
      wantsPuts = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT);
      wantsDeletions = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE);
      wantsPrevious = request.getPrevKv();
      wantsFragments = ProtocolExtensions.number(request, ProtocolExtensions.WANTS_FRAGMENTS) != 0;
      call.memory.reserve(reservedBytes);
      watch =
          stream.watch(
              new HubWatch.Query(keys, start, wantsPrevious, request.getProgressNotify()), this);
    }

    @Override
    public void created(long revision) {
      call.send(reply(id, revision).setCreated(true).build());
    }

    @Override
    public void changed(List<KeyChange> changes, long complete) {
      send(eventsOf(changes, changes), complete, /* isLast= */ true);
    }

    private List<Event> eventsOf(List<KeyChange> changes, List<KeyChange> batch) {
      List<Event> wanted = new ArrayList<>(changes.size());
      for (KeyChange change : changes) {
        if (!isForbidden && (change.version().isDeletion() ? wantsDeletions : wantsPuts)) {
          wanted.add(events.of(change, batch, wantsPrevious, call));
        }
      }
      return wanted;
    }

    private void send(List<Event> wanted, long complete, boolean isLast) {
      WatchResponse.Builder reply = reply(id, complete);
      long bytes = 0;
      for (Event event : wanted) {
        if (wantsFragments
            && bytes > 0
            && bytes + event.getSerializedSize() > WriteService.MAX_REQUEST_BYTES) {
          call.send(asFragment(reply));
          reply = reply(id, complete);
          bytes = 0;
        }
        reply.addEvents(event);
        bytes += event.getSerializedSize();
      }
      if (bytes > 0) {
        call.send(isLast ? reply.build() : asFragment(reply));
      }
    }

    @Override
    public HubWatch.LargeRevision changedInParts(long revision) {
      call.requests.holdHistory(revision - 1); // with the previous versions
      streamed = new StreamedRevision(revision);
      return streamed;
    }

    @Override
    public void progressed(long revision) {
      if (!isForbidden) {
        call.send(reply(id, revision).build());
      }
    }

    @Override
    public void ended(HistoryFailure failure) {
      if (streamed != null) {
        streamed.release();
      }
      if (isInsideRevision) {
        call.abort(); // the client resumes, and then gets the failure
      }
      boolean isCompacted = failure.reason() == HistoryFailure.Reason.COMPACTED;
      long next =
          Math.max(failure.floor(), start + 1); // an import has no changes at its compact revision
      // As in etcd, the id stays taken until the client cancels the watch.
      call.send(
          reply(id, 0)
              .setCanceled(true)
              .setCompactRevision(next)
              .setCancelReason(isCompacted ? "" : "apexkv: " + failure.message())
              .build());
    }

    /** Sends a revision page by page, as one response or as fragments. */
    private final class StreamedRevision implements HubWatch.LargeRevision {

      private final long revision;

      /** The encoded size of the events that are measured, and not sent yet. */
      private long unsentBytes;

      private @Nullable ReplyParts parts;
      private final RepeatedKeys repeated = new RepeatedKeys(call.memory);

      StreamedRevision(long revision) {
        this.revision = revision;
      }

      @Override
      public void measure(List<KeyChange> changes) {
        call.enter(() -> repeated.note(changes)); // a refusal must not reach the hub
        unsentBytes += call.output.sizeOfPart(partOf(changes));
      }

      @Override
      public boolean measureAgain() {
        boolean isAgain = repeated.beginCollecting();
        unsentBytes = isAgain ? 0 : unsentBytes;
        return isAgain;
      }

      @Override
      public void send(List<KeyChange> changes) {
        WatchResponse part = partOf(changes);
        long bytes = call.output.sizeOfPart(part);
        if (bytes > unsentBytes) {
          call.abort();
        } else if (part.getEventsCount() > 0 && !call.hasEnded()) {
          call.enter(() -> write(part, bytes)); // a refusal must not reach the hub
        }
      }

      private void write(WatchResponse part, long bytes) {
        if (!wantsFragments && parts == null) {
          WatchResponse head = reply(id, revision).build();
          parts = call.output.sendInParts(call.output.sizeOfPart(head) + unsentBytes);
          parts.add(head);
        }
        unsentBytes -= bytes;
        isInsideRevision = unsentBytes > 0;
        if (parts == null) {
          Watcher.this.send(part.getEventsList(), revision, !isInsideRevision);
        } else {
          parts.add(part);
          if (!isInsideRevision) {
            parts.close();
          }
        }
      }

      /** A compaction or a lost permission has made the second pass shorter than the first. */
      @Override
      public void finish() {
        release();
        if (isInsideRevision) {
          call.abort();
        }
      }

      void release() {
        streamed = null;
        call.requests.releaseHistory();
        repeated.release();
      }

      /** An event must not depend on its page, because the two passes may have different pages. */
      private WatchResponse partOf(List<KeyChange> changes) {
        return WatchResponse.newBuilder()
            .addAllEvents(eventsOf(changes, repeated.firstChanges))
            .build();
      }
    }
  }
}
