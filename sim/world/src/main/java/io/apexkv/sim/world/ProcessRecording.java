package io.apexkv.sim.world;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Inputs;
import io.apexkv.kernel.record.EffectHash;
import io.apexkv.kernel.record.InputEncoder;
import io.apexkv.kernel.record.Recorder;
import io.apexkv.kernel.record.Recording;
import io.apexkv.sim.replay.Replay;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** The recording of a simulated process, in the format that a real node writes. */
public final class ProcessRecording {
  private static final int MAX_BYTES = 1 << 20;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /** Only simulated engines answer late, so their delays are not part of the format. */
  private final ArrayDeque<Long> engineDelays = new ArrayDeque<>();

  private final SubjectFactory factory;
  private final int level;
  private final Recorder recorder;
  final Subject subject;
  final Inputs inputs;

  /** Boots a kernel whose {@link #inputs} are recorded. */
  ProcessRecording(
      SubjectFactory factory, Config config, int level, long seed, Host host, Lateness lateness) {
    this.factory = factory;
    this.level = level;
    recorder = new Recorder(new Output(), Recording.head(config, seed), MAX_BYTES);
    EffectHash effects = new EffectHash(host);
    subject =
        factory.boot(
            config,
            level,
            seed,
            effects,
            (key, occurrence) -> recordDelay(lateness.delayNanos(key, occurrence)));
    inputs = new InputEncoder(subject.inputs(), effects, recorder);
  }

  private long recordDelay(long nanos) {
    engineDelays.addLast(nanos);
    return nanos;
  }

  /** Ends the recording, and feeds it to a new kernel. Can be called once. */
  public Replay.Result replay() {
    recorder.end();
    Lateness recorded = (_, _) -> engineDelays.isEmpty() ? 0 : engineDelays.removeFirst();
    return Replay.run(
        new ByteArrayInputStream(bytes.toByteArray()),
        (_, _) -> {},
        (head, host) -> factory.boot(head.config(), level, head.seed(), host, recorded).inputs());
  }

  private final class Output implements Recorder.Output {
    @Override
    public void append(ByteBuffer buffer, int offset, int length) {
      byte[] copy = new byte[length];
      buffer.get(offset, copy);
      bytes.writeBytes(copy);
    }

    @Override
    public void full(long size) {}
  }
}
