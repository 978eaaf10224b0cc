package io.apexkv.kernel.backup;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.TreeMap;

/** Parses the pieces of one node's {@link ChangeStream}, and tracks how far each group has come. */
public final class ChangeStreamReader {

  /** Receives a group's changes in log order. */
  public interface Listener {
    /** The item may be a tombstone, and is valid during the call. */
    void changed(long version, ValueRef item);
  }

  /** The capture of one group. */
  public static final class Capture {
    private final Listener listener;
    private long version;
    private boolean isLost;

    private Capture(long version, Listener listener) {
      this.version = version;
      this.listener = listener;
    }

    /** The listener has received all changes from the capture's start up to this version. */
    public long version() {
      return version;
    }

    /** Whether no more changes will come. */
    public boolean isLost() {
      return isLost;
    }
  }

  private final TreeMap<Long, Capture> captures = new TreeMap<>();
  private final GrowingBuffer unparsed = new GrowingBuffer();
  private final ValueRef item = new ValueRef();

  /** The node has answered CAPTURE_CHANGES with this version. */
  public Capture begin(long group, long version, Listener listener) {
    Capture capture = new Capture(version, listener);
    Check.that(captures.put(group, capture) == null, "a stream captures a group once", group);
    return capture;
  }

  /** Takes the remaining bytes of an answer to FETCH_CHANGES. */
  public void accept(ByteBuffer piece) {
    unparsed.add(piece, piece.position(), piece.remaining());
    int at = 0;
    for (int end = recordEnd(at); end <= unparsed.length(); end = recordEnd(at)) {
      parse(unparsed.buffer(), at);
      at = end;
    }
    unparsed.removeFirst(at);
  }

  /** The end of a record, or a lower bound beyond the received bytes. */
  private int recordEnd(int at) {
    int body = at + ChangeStream.HEADER_BYTES;
    if (body > unparsed.length() || unparsed.buffer().get(at) != ChangeStream.ITEM) {
      return body;
    }
    boolean hasLength = body + Items.HEADER_BYTES <= unparsed.length();
    return body + (hasLength ? Items.bytes(unparsed.buffer(), body) : Items.HEADER_BYTES);
  }

  private void parse(ByteBuffer buffer, int at) {
    long group = buffer.getShort(at + ChangeStream.GROUP_AT);
    long version = buffer.getLong(at + ChangeStream.VERSION_AT);
    Capture capture = Objects.requireNonNull(captures.get(group));
    Check.that(
        version >= capture.version || buffer.get(at) == ChangeStream.LOST,
        "changes come in log order",
        version);
    if (buffer.get(at) == ChangeStream.ITEM) {
      item.set(buffer, at + ChangeStream.HEADER_BYTES);
      capture.listener.changed(version, item);
    } else if (buffer.get(at) == ChangeStream.APPLIED) {
      capture.version = version;
    } else {
      capture.isLost = true;
      captures.remove(group);
    }
  }

  /** The stream has ended, so all its captures are lost. */
  public void close() {
    captures.values().forEach(capture -> capture.isLost = true);
  }
}
