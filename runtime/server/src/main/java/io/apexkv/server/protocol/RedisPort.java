package io.apexkv.server.protocol;

import io.apexkv.kernel.wire.Placement;
import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * What the Redis and text connections of a node share. Words, plan, frame, answer and writer are
 * work space: their content is valid during one call of a codec.
 */
final class RedisPort {

  final Placement placement;
  final RedisWords words = new RedisWords();
  final InlineCommand inline = new InlineCommand();
  final ClausePlan plan;
  final KeyCommands keyCommands;
  final RequestFrame frame = new RequestFrame();
  final AnswerReader answer = new AnswerReader();
  final RespWriter out = new RespWriter();
  final ScanCursors cursors = new ScanCursors(new SecureRandom().nextLong(), ScanCursors.BYTES);
  final HeldMemory memory = new HeldMemory(HeldMemory.NODE_BYTES, HeldMemory.CONNECTION_BYTES);
  private long lastId;

  RedisPort(Placement placement, LongSupplier wallMillis) {
    this.placement = placement;
    plan = new ClausePlan(placement);
    keyCommands = new KeyCommands(plan, wallMillis);
  }

  /** The id of a new connection, from 1. */
  long nextId() {
    return ++lastId;
  }
}
