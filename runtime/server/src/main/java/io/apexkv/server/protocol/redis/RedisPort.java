package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.Placement;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What the Redis and text connections of a node share. Words, plan, frame, answer and writer are
 * work space: their content is valid during one call of a codec.
 */
public final class RedisPort {

  final Placement placement;
  final LongSupplier wallMillis;
  final RedisAtomicity atomicity;
  final SplittableRandom random = new SplittableRandom(new SecureRandom().nextLong());
  final RedisWords words = new RedisWords();
  final InlineCommand inline = new InlineCommand();
  final ClausePlan plan;
  final KeyCommands keyCommands;
  final RequestFrame frame = new RequestFrame(() -> has(FeatureGate.DATES));
  final AnswerReader answer = new AnswerReader();
  final RespWriter out = new RespWriter();
  final ScanCursors cursors = new ScanCursors(random, ScanCursors.BYTES);
  final ReplicatedScanCursors sharedCursors = new ReplicatedScanCursors(this);
  final HeldMemory memory = new HeldMemory(HeldMemory.NODE_BYTES, HeldMemory.CONNECTION_BYTES);
  final LargeCommandQueue heavy;

  /** Null for a port without a node behind it. */
  @Nullable NodeAdmin admin;

  Runnable onSplit = () -> {};

  private final Supplier<RedisNodeInfo> facts;
  private final Map<Long, HiddenKeys> hiddenKeys = new HashMap<>();
  private long lastId;
  private Function<FeatureGate, @Nullable String> refusals = _ -> null;

  public RedisPort(
      Placement placement,
      LongSupplier wallMillis,
      RedisAtomicity atomicity,
      Supplier<RedisNodeInfo> facts) {
    this.wallMillis = wallMillis;
    this.atomicity = atomicity;
    this.facts = facts;
    this.placement = placement;
    heavy = new LargeCommandQueue(wallMillis);
    plan = new ClausePlan(placement);
    keyCommands = new KeyCommands(plan, wallMillis);
  }

  public void setAdmin(@Nullable NodeAdmin newAdmin) {
    admin = newAdmin;
  }

  /** Sets the source of {@link io.apexkv.kernel.node.Kernel#refusal}. */
  public void setRefusals(Function<FeatureGate, @Nullable String> source) {
    refusals = source;
  }

  /** Sets the listener for commands that lose their atomicity. */
  public void onSplit(Runnable listener) {
    onSplit = listener;
  }

  RedisNodeInfo facts() {
    return facts.get();
  }

  /** Whether the cluster is known to have a feature. */
  boolean has(FeatureGate gate) {
    return refusals.apply(gate) == null;
  }

  /** Whether the cluster is known to lack a feature. A node that lags knows neither. */
  private boolean lacks(FeatureGate gate) {
    return gate.refusal().equals(refusals.apply(gate));
  }

  /** Whether a command may go key by key: on request, or in a cluster that is held at level 4. */
  boolean maySplit() {
    return atomicity == RedisAtomicity.PARTITION || lacks(FeatureGate.SLICES);
  }

  /** Whether there are several partitions, and transactions across them are known to be off. */
  boolean lacksTransactions() {
    RedisNodeInfo now = facts();
    return placement.partitions() > 1 && !now.crossPartitionTransactions() && !now.awaitsPolicy();
  }

  /** Whether pipelines keep their order across partitions. Level 4 has no cheap way to do that. */
  boolean keepsOrder() {
    return atomicity == RedisAtomicity.WHOLE && !lacks(FeatureGate.PIPELINES);
  }

  /** The names of a group's hidden keys. */
  HiddenKeys hiddenKeys(long group) {
    return hiddenKeys.computeIfAbsent(group, each -> new HiddenKeys(placement, each));
  }

  /** The id of a new connection, from 1. */
  long nextId() {
    return ++lastId;
  }
}
