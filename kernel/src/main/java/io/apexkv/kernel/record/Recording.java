package io.apexkv.kernel.record;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.GossipTiming;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.ReadLeaseMode;
import io.apexkv.kernel.Timing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The form of a recording: a head, then inputs, and after every flush the hash of its effects.
 *
 * <pre>
 *   magic u32 "APXR" · version u16 = 3 · flags u8 · durability u8 · seed u64
 *   chunkBytes u32 · chunks u32
 *   cluster u128 · node u32 · members u32: rows of node u32, address string
 *   groups u32 · electionTimeoutNanos u64 · heartbeatNanos u64
 *   with the flag GOSSIP: its times, a u64 each, in the order of {@link GossipTiming}
 *   with the flag SCRUBS: their period u64
 *   with the flag LEASES: their use u32
 *   with the flag SPILLS: the mode u32 · memtableBytes u64
 *   with the flag KNOBS: count u32: rows of name string, value u32
 *   the limits, a u64 each, in the order of {@link Limits} · diskMode string · heldLevel u32
 *   inputs, as docs/internals/contract.md says; after a flush, hash u64
 *   0 u8                      the end, if the recorder could write it
 * </pre>
 */
public final class Recording {

  public static final int MAGIC = 0x41505852;
  public static final int VERSION = 3;

  /** What stands in place of an input's code where a recording ends. */
  public static final int END = 0;

  private static final int JOINED = 1;
  private static final int GOSSIP = 2;
  private static final int SCRUBS = 8;
  private static final int SPILLS = 16;
  private static final int LEASES = 32;
  private static final int KNOBS = 64;

  private Recording() {}

  /** A recording's head, for a kernel of this config and seed. */
  public static ByteBuffer head(Config config, long seed) {
    ByteBuffer head = ByteBuffer.allocate(16_384);
    head.putInt(MAGIC).putShort((short) VERSION);
    GossipTiming gossip = config.timing().gossip();
    int flags = (config.joined() ? JOINED : 0) | (gossip.isOn() ? GOSSIP : 0);
    flags |= config.timing().scrubNanos() > 0 ? SCRUBS : 0;
    flags |= config.timing().readLeases() == ReadLeaseMode.NONE ? 0 : LEASES;
    flags |= config.spilling().equals(MemtableFlushPolicy.NEVER) ? 0 : SPILLS;
    List<Knob> lowered = lowered(config.knobs());
    flags |= lowered.isEmpty() ? 0 : KNOBS;
    head.put((byte) flags);
    head.put((byte) config.durability().ordinal()).putLong(seed);
    head.putInt(config.memory().chunkBytes()).putInt(config.memory().available());
    head.putLong(config.cluster().high()).putLong(config.cluster().low()).putInt(config.node());
    head.putInt(config.members().size());
    for (Member member : config.members()) {
      head.putInt(member.node());
      putString(head, member.address());
    }
    head.putInt(config.groups());
    head.putLong(config.timing().electionTimeoutNanos());
    head.putLong(config.timing().heartbeatNanos());
    if (gossip.isOn()) {
      head.putLong(gossip.intervalNanos()).putLong(gossip.timeoutNanos());
      head.putLong(gossip.minSuspicionNanos()).putLong(gossip.maxSuspicionNanos());
    }
    if ((flags & SCRUBS) != 0) {
      head.putLong(config.timing().scrubNanos());
    }
    if ((flags & LEASES) != 0) {
      head.putInt(config.timing().readLeases().ordinal());
    }
    if ((flags & SPILLS) != 0) {
      head.putInt(config.spilling().mode().ordinal()).putLong(config.spilling().memtableBytes());
    }
    if ((flags & KNOBS) != 0) {
      head.putInt(lowered.size());
      for (Knob knob : lowered) {
        putString(head, knob.name());
        head.putInt(config.knobs().get(knob));
      }
    }
    Limits limits = config.limits();
    head.putLong(limits.maxValueBytes()).putLong(limits.walSegmentBytes());
    head.putLong(limits.logBudgetBytes()).putLong(limits.keptLogBytes());
    head.putLong(limits.tailBytes());
    head.putLong(limits.appendBytes()).putLong(limits.appendWindowBytes());
    head.putLong(limits.pendingBytes()).putLong(limits.connectionBytes());
    head.putLong(limits.sessionWindow()).putLong(limits.sessions());
    head.putLong(limits.sessionMillis());
    putString(head, config.diskMode());
    return head.putInt(config.compatibility().heldLevel()).flip();
  }

  /** Makes memory of a recording's size. */
  public interface MemoryMaker {
    Memory make(int chunkBytes, int chunks);
  }

  /**
   * What a recording's head says.
   *
   * @param config the recorded node's, with memory of the same size
   * @param seed the recorded kernel's
   */
  public record Head(Config config, long seed) {}

  /**
   * Reads a recording's head.
   *
   * @throws IllegalArgumentException if it is none, saying what was found
   */
  public static Head readHead(InputSource source, MemoryMaker memory) {
    int magic = source.u32();
    if (magic != MAGIC) {
      throw new IllegalArgumentException(
          "a recording begins with 'APXR', but this begins with 0x" + Integer.toHexString(magic));
    }
    int versionAndMode = source.u32();
    int version = versionAndMode >>> 16;
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "this is a recording of version " + version + ", expected version " + VERSION);
    }
    int flags = versionAndMode >> Byte.SIZE & (JOINED | GOSSIP | SCRUBS | SPILLS | LEASES | KNOBS);
    DurabilityMode durability = durability(versionAndMode & 0xFFFF & ~(flags << Byte.SIZE));
    boolean joined = (flags & JOINED) != 0;
    long seed = source.u64();
    Memory chunks = memory.make(source.u32(), source.u32());
    ClusterId cluster = new ClusterId(source.u64(), source.u64());
    int node = source.u32();
    int members = source.u32();
    List<Member> list = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      list.add(new Member(source.u32(), string(source)));
    }
    int groups = source.u32();
    Timing timing = new Timing(source.u64(), source.u64());
    if ((flags & GOSSIP) != 0) {
      timing =
          timing.with(new GossipTiming(source.u64(), source.u64(), source.u64(), source.u64()));
    }
    if ((flags & SCRUBS) != 0) {
      timing = timing.withScrubs(source.u64());
    }
    if ((flags & LEASES) != 0) {
      timing = timing.with(readLeases(source.u32()));
    }
    MemtableFlushPolicy spilling =
        (flags & SPILLS) == 0 ? MemtableFlushPolicy.NEVER : spilling(source);
    Knobs knobs = (flags & KNOBS) == 0 ? Knobs.DEFAULT : knobs(source);
    Limits limits =
        Limits.DEFAULT
            .but()
            .maxValueBytes((int) source.u64())
            .walSegmentBytes((int) source.u64())
            .logBudgetBytes(source.u64())
            .keptLogBytes(source.u64())
            .tailBytes(source.u64())
            .appendBytes((int) source.u64())
            .appendWindowBytes((int) source.u64())
            .pendingBytes((int) source.u64())
            .connectionBytes((int) source.u64())
            .sessionWindow((int) source.u64())
            .sessions((int) source.u64())
            .sessionMillis(source.u64())
            .build();
    String diskMode = string(source);
    Compatibility compatibility = new Compatibility(source.u32());
    return new Head(
        new Config(
            cluster,
            node,
            list,
            groups,
            timing,
            limits,
            chunks,
            durability,
            diskMode,
            joined,
            compatibility,
            spilling,
            knobs),
        seed);
  }

  private static List<Knob> lowered(Knobs knobs) {
    List<Knob> lowered = new ArrayList<>(List.of(Knob.values()));
    lowered.removeIf(knob -> knobs.get(knob) == knob.defaultValue());
    return lowered;
  }

  private static Knobs knobs(InputSource source) {
    Knobs knobs = Knobs.DEFAULT;
    for (int left = source.u32(); left > 0; left--) {
      knobs = knobs.with(Knob.valueOf(string(source)), source.u32());
    }
    return knobs;
  }

  private static ReadLeaseMode readLeases(int code) {
    if (code < 0 || code >= ReadLeaseMode.values().length) {
      throw new IllegalArgumentException("this recording has an unknown use of leases: " + code);
    }
    return ReadLeaseMode.values()[code];
  }

  private static MemtableFlushPolicy spilling(InputSource source) {
    int mode = source.u32();
    if (mode < 0 || mode >= MemtableFlushPolicy.Mode.values().length) {
      throw new IllegalArgumentException("this recording has an unknown mode of spilling: " + mode);
    }
    return new MemtableFlushPolicy(MemtableFlushPolicy.Mode.values()[mode], source.u64());
  }

  private static DurabilityMode durability(int code) {
    DurabilityMode[] modes = DurabilityMode.values();
    if (code >= modes.length) {
      throw new IllegalArgumentException(
          "this recording has durability " + code + ", expected less than " + modes.length);
    }
    return modes[code];
  }

  private static void putString(ByteBuffer buffer, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    buffer.putInt(bytes.length).put(bytes);
  }

  private static String string(InputSource source) {
    int length = source.u32();
    ByteBuffer bytes = source.bytes(length);
    byte[] copy = new byte[length];
    bytes.get(0, copy);
    return new String(copy, StandardCharsets.UTF_8);
  }
}
