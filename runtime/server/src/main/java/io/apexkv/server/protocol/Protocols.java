package io.apexkv.server.protocol;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.server.protocol.codec.Codec;
import io.apexkv.server.protocol.redis.NodeAdmin;
import io.apexkv.server.protocol.redis.RedisAtomicity;
import io.apexkv.server.protocol.redis.RedisCodec;
import io.apexkv.server.protocol.redis.RedisNodeInfo;
import io.apexkv.server.protocol.redis.RedisPort;
import io.apexkv.server.tls.ServerTls;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The protocols that clients may speak on a node's port. Used by the event loop's thread. */
public final class Protocols {

  private final int node;
  private final Placement placement;
  private final LongSupplier wallMillis;

  private RedisAtomicity atomicity = RedisAtomicity.WHOLE;
  private Supplier<RedisNodeInfo> facts = () -> RedisNodeInfo.NONE;
  private Function<FeatureGate, @Nullable String> refusals = _ -> null;
  private @Nullable NodeAdmin admin;
  private Runnable onRedisSplit = () -> {};

  /** Made for the first client that needs it. */
  private @Nullable RedisPort redis;

  /**
   * @param placement the cluster's, which never changes
   * @param wallMillis the time since 1970, for commands that give an expiry as a date
   */
  public Protocols(int node, Placement placement, LongSupplier wallMillis) {
    this.node = node;
    this.placement = placement;
    this.wallMillis = wallMillis;
  }

  /** Tells the Redis port its setting and its node, before the first connection. */
  public void serveRedis(
      RedisAtomicity itsAtomicity,
      Supplier<RedisNodeInfo> itsFacts,
      Function<FeatureGate, @Nullable String> itsRefusals,
      NodeAdmin itsAdmin) {
    refusals = itsRefusals;
    admin = itsAdmin;
    atomicity = itsAtomicity;
    facts = itsFacts;
  }

  /** See {@link RedisPort#onSplit}. Call it before the first connection. */
  public void onRedisSplit(Runnable listener) {
    onRedisSplit = listener;
  }

  /**
   * A codec for a new connection.
   *
   * @param firstByte the first that came, 1 to 255; 0 is another server's
   * @return null if no protocol begins with this byte
   */
  public @Nullable Codec codec(int firstByte) {
    if (firstByte == BinaryCodec.FIRST_BYTE) {
      return new LoginCodec(node);
    }
    if (!RedisCodec.beginsWith(firstByte)) {
      return null;
    }
    if (redis == null) {
      redis = new RedisPort(placement, wallMillis, atomicity, facts);
      redis.setAdmin(admin);
      redis.setRefusals(refusals);
      redis.onSplit(onRedisSplit);
    }
    return new RedisCodec(redis);
  }

  /**
   * Tells a client for which there is no {@link #codec} what is spoken here, in an ERROR frame.
   *
   * @return the sentence that it was told
   */
  public String refuse(int firstByte, Codec.ByteSink to) {
    String sentence =
        "the first byte of a connection is 0xA9 (client protocol), 0x00 (another server) or text"
            + " (Redis), but got 0x"
            + HexFormat.of().withUpperCase().toHexDigits((byte) firstByte)
            + (firstByte == ServerTls.FIRST_BYTE ? ", which begins TLS; this node has none" : "");
    new BinaryCodec(node).refuse(ErrorWord.MALFORMED, sentence, to);
    return sentence;
  }
}
