package io.apexkv.etcd.service;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.PinnedRange;
import io.apexkv.client.history.RangeResult;
import io.apexkv.kernel.base.Nullable;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A reply with lists of keys of any size: a Range, {@code prev_kv}, or a Txn with those. It is
 * buffered while memory is plentiful. Otherwise the lists are read twice at one revision: first for
 * their sizes, with which protobuf's messages begin, and then page by page as the client receives
 * them.
 */
final class PagedReply {

  private static final FieldDescriptor RESPONSES =
      TxnResponse.getDescriptor().findFieldByNumber(TxnResponse.RESPONSES_FIELD_NUMBER);

  private final EtcdCall<?> call;

  /** In the order of the reply. */
  private final List<KeyList> lists = new ArrayList<>();

  private boolean isBuffered = true;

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
   * @param onRead runs after the first pass. The result has no versions unless they are buffered.
   */
  void add(
      RangeRequest request,
      PinnedRange range,
      Message.Builder owner,
      Function<List<KeyVersion>, Message> part,
      Consumer<RangeResult> onRead) {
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
            lists.forEach(list -> list.take(list.buffered, list.owner::mergeFrom));
            answer.run();
          } else {
            lists.stream()
                .mapToLong(list -> list.range.oldestNeeded())
                .min()
                .ifPresent(call.requests::holdHistory);
            totalBytes = plan(reply);
            frames.add(ReplyParts::close);
            call.output.requireSendable(totalBytes);
            streamFrom(0);
          }
        });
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

  private void stopBuffering() {
    isBuffered = false;
    for (KeyList list : lists) {
      list.measure(list.buffered);
      list.buffered = new ArrayList<>();
    }
    call.memory.releaseAnswers();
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

    private final Message.Builder owner;
    private final Function<List<KeyVersion>, Message> part;
    private final Consumer<RangeResult> onRead;

    /** Null for a range in key order. */
    private final @Nullable SelectiveRange selective;

    private PinnedRange range;
    private List<KeyVersion> buffered = new ArrayList<>();
    private long keys;
    private long serializedBytes;
    private int framesBefore;

    KeyList(
        RangeRequest request,
        PinnedRange range,
        Message.Builder owner,
        Function<List<KeyVersion>, Message> part,
        Consumer<RangeResult> onRead) {
      this.range = range;
      this.owner = owner;
      this.part = part;
      this.onRead = onRead;
      selective = EtcdRanges.isPlain(request) ? null : new SelectiveRange(request, call);
    }

    void read(Runnable then) {
      Consumer<RangeResult> finish =
          found -> {
            range = range.pin(found);
            if (owner instanceof RangeResponse.Builder response) {
              response.setCount(found.count());
              response.setMore(selective == null ? found.count() > keys : selective.hasMore());
            }
            onRead.accept(new RangeResult(found.revision(), buffered, found.count()));
            then.run();
          };
      if (selective == null) {
        range.stream(call.requests.scanning(), this::reserveAndCollect, call.then(finish));
      } else {
        selective.read(range, this::freeMemoryFor, this::collect, finish);
      }
    }

    /** A window may need most of the call's memory, and may wait for it. */
    private void freeMemoryFor(Runnable window) {
      if (call.memory.reservedBytes() > CallMemoryBudget.SMALL_CALL_BYTES) {
        stopBuffering();
      }
      window.run();
    }

    private void reserveAndCollect(List<KeyVersion> page) {
      long bytes = 0;
      for (KeyVersion each : page) {
        bytes += EtcdKeys.bytesOf(each);
      }
      if (isBuffered && bytes > 0 && !call.memory.tryBuffer(bytes, keys == 0)) {
        stopBuffering();
      }
      collect(page);
    }

    private void collect(List<KeyVersion> page) {
      keys += page.size();
      if (isBuffered) {
        buffered.addAll(page);
      } else {
        measure(page);
      }
    }

    private void measure(List<KeyVersion> page) {
      take(page, message -> serializedBytes += message.getSerializedSize());
      call.output.requireSendable(serializedBytes);
    }

    private void take(List<KeyVersion> page, Consumer<Message> sink) {
      if (!page.isEmpty()) {
        sink.accept(part.apply(page));
      }
    }

    void stream(Runnable then) {
      Consumer<List<KeyVersion>> pages =
          page -> take(page, message -> sendFrames(framesBefore).add(message));
      if (selective == null) {
        range.stream(call.requests.streaming(), pages, call.then(_ -> then.run()));
      } else {
        selective.read(range, this::drainBefore, pages, _ -> then.run());
      }
    }

    private void drainBefore(Runnable window) {
      call.requests.whenDrained(
          () -> {
            call.memory.releaseAnswers();
            window.run();
          });
    }
  }
}
