package io.apexkv.etcd.service;

import com.google.common.base.Preconditions;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.client.history.RangeResult;
import io.apexkv.client.history.SizedVersion;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A reply with lists of keys of any size: a Range, {@code prev_kv}, or a Txn with those. A short
 * reply is buffered while memory is plentiful. Any other takes two passes at one revision. The
 * first reads the sizes of the values, because protobuf's messages begin with their size. The
 * second reads the values, page by page as the client receives them.
 */
final class PagedReply {

  private static final FieldDescriptor RESPONSES =
      TxnResponse.getDescriptor().findFieldByNumber(TxnResponse.RESPONSES_FIELD_NUMBER);

  /** A node returns this much in one page. */
  private static final int PAGE_BYTES = 1000 << 10;

  /** A fast client receives the values of the first pass within this time. */
  private static final Duration KEEP_TIME = Duration.ofMillis(500);

  /** A list after its first pass, and the count of its range. A sorted list has no last key. */
  record Summary(long revision, long count, long keys, @Nullable KeyVersion last, long bytes) {}

  private final EtcdCall<?> call;

  /** In the order of the reply. */
  private final List<KeyList> lists = new ArrayList<>();

  private boolean isBuffered = true;
  private boolean isKeepTimeOver;

  /** The writes of a streamed reply, apart from its lists. */
  private final List<Consumer<ReplyParts>> frames = new ArrayList<>();

  private int sentFrames;
  private long totalBytes;
  private @Nullable ReplyParts parts;

  PagedReply(EtcdCall<?> call) {
    this.call = call;
  }

  /**
   * Adds the next list.
   *
   * @param request filters, sorts and limits the range
   * @param owner the reply, or its nested builder, that gets the keys
   * @param part builds a message of the owner's type that has only these keys, at least one
   * @param onRead runs after the first pass.
   */
  void add(
      RangeRequest request,
      PinnedRange range,
      Message.Builder owner,
      Function<List<KeyVersion>, Message> part,
      Consumer<Summary> onRead) {
    lists.add(new KeyList(request, range, owner, part, onRead));
  }

  /**
   * Reads the lists, and completes the call.
   *
   * @param answer builds and sends the reply, if it was buffered
   */
  void send(Message.Builder reply, Runnable answer) {
    call.requests.holdHistory();
    readFrom(
        0,
        () -> {
          if (isBuffered) {
            lists.forEach(list -> list.take(list.kept, list.owner::mergeFrom));
            answer.run();
          } else {
            lists.stream()
                .mapToLong(list -> list.range.oldestNeeded())
                .min()
                .ifPresent(call.requests::holdHistory);
            lists.forEach(list -> list.measure(list.kept));
            totalBytes = plan(reply);
            frames.add(ReplyParts::close);
            call.output.requireSendable(totalBytes);
            call.requests.schedule(KEEP_TIME, this::endKeepTime);
            streamFrom(0);
          }
        });
  }

  private void endKeepTime() {
    isKeepTimeOver = true;
    lists.forEach(KeyList::dropIfSlow);
  }

  private void readFrom(int index, Runnable then) {
    if (index == lists.size()) {
      then.run();
    } else {
      lists.get(index).read(() -> readFrom(index + 1, then));
    }
  }

  private void streamFrom(int index) {
    if (index == lists.size()) {
      var _ = sendFrames(frames.size());
      call.end(Status.OK);
    } else {
      lists.get(index).stream(() -> streamFrom(index + 1));
    }
  }

  private boolean mayBuffer(long moreBytes) {
    long bytes = moreBytes;
    for (KeyList list : lists) {
      bytes += list.keptBytes;
    }
    return isBuffered && bytes < call.memory.bufferBytes();
  }

  /** A single list keeps its first keys. Those of several would wait for each other's memory. */
  private void stopBuffering() {
    isBuffered = false;
    if (lists.size() > 1) {
      dropKept();
    }
  }

  /** In the first pass. */
  private void dropKept() {
    isBuffered = false;
    for (KeyList list : lists) {
      list.measure(list.kept);
      list.kept.clear();
      list.keptBytes = 0;
    }
    call.memory.releaseAnswers();
  }

  private static long bytesOf(List<SizedVersion> rows) {
    long bytes = 0;
    for (SizedVersion row : rows) {
      bytes += EtcdKeys.bytesOf(row.version());
    }
    return bytes;
  }

  /** Adds the frames of a message, and returns its size with its lists. */
  private long plan(Message.Builder message) {
    if (message instanceof ResponseOp.Builder operation) {
      FieldDescriptor field =
          ResponseOp.getDescriptor().findFieldByNumber(operation.getResponseCase().getNumber());
      return planNested(field, operation.getFieldBuilder(field));
    }
    if (message instanceof TxnResponse.Builder txn) {
      long bytes = planWhole(txn.build().toBuilder().clearResponses().build());
      for (ResponseOp.Builder operation : txn.getResponsesBuilderList()) {
        bytes += planNested(RESPONSES, operation);
      }
      return bytes;
    }
    long bytes = planWhole(message.build());
    for (KeyList list : lists) {
      if (list.owner.equals(message)) { // builders are compared by identity
        list.framesBefore = frames.size();
        bytes += list.serializedBytes;
      }
    }
    return bytes;
  }

  private long planWhole(Message message) {
    frames.add(out -> out.add(message));
    return message.getSerializedSize();
  }

  private long planNested(FieldDescriptor field, Message.Builder message) {
    int opening = frames.size();
    frames.add(_ -> {}); // until the size is known
    long bytes = plan(message);
    frames.set(opening, out -> out.open(field, (int) bytes));
    frames.add(ReplyParts::close);
    return CodedOutputStream.computeTagSize(field.getNumber())
        + CodedOutputStream.computeUInt64SizeNoTag(bytes)
        + bytes;
  }

  /**
   * The reply starts only with its first page, so a failed wait for memory is an ordinary error.
   */
  private ReplyParts sendFrames(int end) {
    if (parts == null) {
      parts = call.output.sendInParts(totalBytes);
    }
    while (sentFrames < end) {
      frames.get(sentFrames++).accept(parts);
    }
    return parts;
  }

  private final class KeyList {

    private final RangeRequest request;
    private final Message.Builder owner;
    private final Function<List<KeyVersion>, Message> part;
    private final Consumer<Summary> onRead;

    /** Null for a range in key order. */
    private final @Nullable SelectiveRange selective;

    /** The next keys to send. Their memory is reserved. */
    private final Deque<SizedVersion> kept = new ArrayDeque<>();

    private PinnedRange range;
    private long keptBytes;
    private long keys;
    private long serializedBytes;
    private int framesBefore;
    private long sentKeys;
    private @Nullable KeyVersion lastRead;
    private @Nullable KeyVersion lastSent;
    private boolean awaitsClient;

    KeyList(
        RangeRequest request,
        PinnedRange range,
        Message.Builder owner,
        Function<List<KeyVersion>, Message> part,
        Consumer<Summary> onRead) {
      this.request = request;
      this.range = range;
      this.owner = owner;
      this.part = part;
      this.onRead = onRead;
      selective = EtcdRanges.isPlain(request) ? null : new SelectiveRange(request, call);
    }

    /** The first pass. */
    void read(Runnable then) {
      Consumer<RangeResult> finish =
          found -> {
            range = range.pin(found);
            if (owner instanceof RangeResponse.Builder response) {
              response.setCount(found.count());
              response.setMore(selective == null ? found.count() > keys : selective.hasMore());
            }
            long bytes = keptBytes + serializedBytes;
            onRead.accept(new Summary(found.revision(), found.count(), keys, lastRead, bytes));
            then.run();
          };
      if (selective == null) {
        range.stream(
            call.requests.scanning(),
            () -> mayBuffer(0) ? Long.MAX_VALUE : 0,
            this::collect,
            call.then(finish));
      } else {
        readWindows(selective, null, finish);
      }
    }

    private void collect(List<SizedVersion> page) {
      keys += page.size();
      lastRead = page.isEmpty() ? lastRead : page.getLast().version();
      if (page.isEmpty() || (mayBuffer(0) && call.memory.tryBuffer(bytesOf(page), keys == 1))) {
        keep(page);
      } else {
        stopBuffering();
        measure(page);
      }
    }

    private void readWindows(
        SelectiveRange windows, @Nullable KeyVersion after, Consumer<RangeResult> then) {
      if (call.memory.reservedBytes() > CallMemoryBudget.SMALL_CALL_BYTES) {
        dropKept();
      }
      windows.read(
          range,
          after,
          EtcdRanges.limit(request) - keys,
          (window, scanned) -> {
            range = range.pin(scanned);
            keys += window.size();
            keep(window);
            boolean isLast = !windows.hasMore() || keys == EtcdRanges.limit(request);
            if (after != null || !isLast) {
              dropKept();
            }
            if (isLast) {
              bufferValues(window, () -> then.accept(scanned));
            } else {
              readWindows(windows, window.getLast().version(), then);
            }
          });
    }

    private void bufferValues(List<SizedVersion> window, Runnable then) {
      long bytes = window.stream().mapToLong(SizedVersion::missingBytes).sum();
      if (mayBuffer(bytes) && call.memory.tryBuffer(bytes, keys == 1)) {
        range.addValues(
            call.requests.scanning(),
            window,
            call.then(
                _ -> {
                  kept.clear();
                  kept.addAll(window);
                  keptBytes += bytes;
                  then.run();
                }));
      } else {
        stopBuffering();
        then.run();
      }
    }

    private void keep(List<SizedVersion> rows) {
      kept.addAll(rows);
      keptBytes += bytesOf(rows);
    }

    private void measure(Collection<SizedVersion> rows) {
      for (SizedVersion row : rows) {
        serializedBytes +=
            EtcdKeys.fieldBytes(row.version(), request.getKeysOnly() ? 0 : row.valueBytes());
      }
      call.output.requireSendable(serializedBytes);
    }

    private void take(Collection<SizedVersion> page, Consumer<Message> sink) {
      if (!page.isEmpty()) {
        sink.accept(part.apply(SizedVersion.versions(page)));
      }
    }

    /** The second pass. */
    void stream(Runnable then) {
      if (sentKeys == keys) {
        then.run();
      } else {
        awaitsClient = true;
        dropIfSlow();
        call.requests.whenDrained(() -> sendNext(then));
      }
    }

    /** Frees what the first pass has kept, or a few slow clients would make memory short. */
    void dropIfSlow() {
      if (isKeepTimeOver
          && awaitsClient
          && (selective == null || selective.wouldShrink(kept.size(), keptBytes))) {
        call.memory.release(keptBytes);
        kept.clear();
        keptBytes = 0;
      }
    }

    private void sendNext(Runnable then) {
      awaitsClient = false;
      call.memory.releaseAnswers(keptBytes);
      if (!kept.isEmpty()) {
        sendKept(() -> stream(then));
      } else if (selective == null) {
        RangeQuery all = range.query();
        RangeQuery rest =
            RangeQuery.of(lastSent == null ? all.keys() : all.keys().after(lastSent.key()))
                .at(all.revision())
                .limit(keys - sentKeys);
        range.with(all.withValues() ? rest : rest.keysOnly()).stream(
            call.requests.streaming(),
            call.memory::pageBytes,
            this::sendPage,
            call.then(_ -> then.run()));
      } else {
        selective.read(
            range,
            lastSent,
            keys - sentKeys,
            (window, _) -> {
              Preconditions.checkState(!window.isEmpty(), "both passes read the same keys");
              keep(window);
              stream(then);
            });
      }
    }

    /** Without memory for the values, it drops the window, so that it holds none while it waits. */
    private void sendKept(Runnable then) {
      long freeBytes =
          Math.min(Math.min(PAGE_BYTES, call.memory.bufferBytes()), call.memory.pageBytes());
      long missingBytes = 0;
      List<SizedVersion> page = new ArrayList<>();
      for (SizedVersion row : kept) {
        freeBytes -= EtcdKeys.bytesOf(row.version()) + row.missingBytes();
        if (freeBytes < 0 && !page.isEmpty()) {
          break;
        }
        page.add(row);
        missingBytes += row.missingBytes();
      }
      if (call.memory.account.tryReserveResponse(missingBytes)) {
        page.forEach(_ -> kept.remove());
        keptBytes -= bytesOf(page);
        range.addValues(
            call.requests.scanning(),
            page,
            call.then(
                _ -> {
                  sendPage(page);
                  call.later(then);
                }));
      } else {
        call.memory.requireWithinLimit(missingBytes);
        long bytes = keptBytes + missingBytes;
        kept.clear();
        keptBytes = 0;
        call.memory.releaseAnswers();
        call.memory.await(bytes, bytes, then);
      }
    }

    private void sendPage(List<SizedVersion> page) {
      sentKeys += page.size();
      lastSent = page.isEmpty() ? lastSent : page.getLast().version();
      take(page, message -> sendFrames(framesBefore).add(message));
    }
  }
}
