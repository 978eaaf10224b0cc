package io.apexkv.etcd.gateway;

import com.google.common.base.Equivalence;
import com.google.protobuf.Message;
import io.apexkv.etcd.service.InboundStream;
import io.apexkv.etcd.service.SharedBytes;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Encodes the events of a large watch response once for all streams that get them together. So a
 * thousand stalled streams hold little more memory than one. Used on the services' thread.
 */
public final class SharedEvents {

  private static final int MIN_SHARED_BYTES = 4 << 10;

  private record Encoded(ByteBuf bytes, SharedBytes charge) {}

  /** By the identity of the events. An entry lasts until the present batch has been served. */
  private final Map<Object, Encoded> recent = new HashMap<>();

  private final Function<WatchResponse, ByteBuf> encoder;
  private final Function<ByteBuf, Object> framing;

  /**
   * @param encoder encodes a response that has only events
   * @param framing wraps bytes in the channel's message type
   */
  public SharedEvents(Function<WatchResponse, ByteBuf> encoder, Function<ByteBuf, Object> framing) {
    this.encoder = encoder;
    this.framing = framing;
  }

  /** Whether a reply is a watch response that is worth sharing. */
  public static boolean isShared(Message reply) {
    return reply instanceof WatchResponse response
        && response.getEventsCount() > 0
        && response.getSerializedSize() >= MIN_SHARED_BYTES;
  }

  /** How many bytes {@link #send} writes. */
  int sizeOf(WatchResponse response, InboundStream<?> inbound) {
    return encode(response, inbound).bytes().readableBytes();
  }

  private Encoded encode(WatchResponse response, InboundStream<?> inbound) {
    Object key = Equivalence.identity().<Event>pairwise().wrap(response.getEventsList());
    Encoded encoded = recent.get(key);
    if (encoded == null) {
      ByteBuf bytes =
          encoder.apply(WatchResponse.newBuilder().addAllEvents(response.getEventsList()).build());
      encoded = new Encoded(bytes, new SharedBytes(bytes.readableBytes()));
      recent.put(key, encoded);
      inbound.later(
          () -> {
            recent.remove(key);
            bytes.release();
          });
    }
    return encoded;
  }

  /** Sends the events of a response, after the caller has written its other fields. */
  public void send(WatchResponse response, Channel channel, InboundStream<?> inbound) {
    Encoded encoded = encode(response, inbound);
    SharedBytes charge = encoded.charge();
    inbound.buffered(charge);
    channel
        .writeAndFlush(
            new SliceWriter.Sliced(
                encoded.bytes().retainedDuplicate(), framing, () -> inbound.drained(0)))
        .addListener(_ -> inbound.drained(charge));
  }
}
