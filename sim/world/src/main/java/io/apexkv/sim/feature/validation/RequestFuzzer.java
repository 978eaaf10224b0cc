package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Samples the requests that a run's clients were served, and derives invalid ones from them. */
final class RequestFuzzer implements WorldObserver {
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int OPERATION_AT = 32;
  private static final int CORRUPTIONS_PER_SAMPLE = 4;

  private static final Set<Integer> READS =
      Set.of(
          ClientCommand.GET,
          ClientCommand.GET_ITEM,
          ClientCommand.SCAN,
          ClientCommand.WATCH,
          ClientCommand.READ_INDEX,
          ClientCommand.GET_GROUP,
          ClientCommand.FETCH_SNAPSHOT,
          ClientCommand.HISTORY_READ);

  private final Prng prng;

  /** A reservoir of one request for each command, and for each operation of COMMAND. */
  private final Map<Integer, ByteBuffer> samples = new TreeMap<>();

  private final Map<Integer, Long> seen = new TreeMap<>();

  RequestFuzzer(Prng prng) {
    this.prng = prng;
  }

  @Override
  public void answered(SimNode node, ByteBuffer request, ByteBuffer answer) {
    if (ClientFrame.command(answer, 0) != ClientAnswer.ERROR) {
      int command = ClientFrame.command(request, 0);
      int kind = command == ClientCommand.COMMAND ? -request.get(PAYLOAD + OPERATION_AT) : command;
      if (prng.below(seen.merge(kind, 1L, Long::sum)) == 0) {
        samples.put(kind, request);
      }
    }
  }

  List<Probe> probes() {
    List<Probe> probes = new ArrayList<>();
    for (ByteBuffer sample : samples.values()) {
      int command = ClientFrame.command(sample, 0);
      byte[] payload = Probe.remaining(sample.duplicate().position(PAYLOAD));
      probes.add(resized("a trailing byte", command, payload, payload.length + 1));
      if (payload.length > 0) {
        probes.add(resized("a missing last byte", command, payload, payload.length - 1));
        probes.add(resized("an empty payload", command, payload, 0));
      }
      for (int i = 0; i < CORRUPTIONS_PER_SAMPLE; i++) {
        if (command == ClientCommand.COMMAND) {
          ByteBuffer.wrap(payload).putLong(Long.BYTES, Probe.UNKNOWN_SESSION);
          probes.add(
              new Probe(
                  "a corrupt operation",
                  command,
                  corrupt(payload, OPERATION_AT),
                  Probe.error(ErrorWord.values())));
        } else if (READS.contains(command)) {
          probes.add(new Probe("a corrupt read", command, corrupt(payload, 0), _ -> true));
        }
      }
    }
    return probes;
  }

  private static Probe resized(String description, int command, byte[] payload, int length) {
    return new Probe(
        description,
        command,
        Arrays.copyOf(payload, length),
        Probe.error(ErrorWord.MALFORMED, ErrorWord.TOO_LARGE));
  }

  /** Changes one byte near the start, where lengths and options are. The result may be valid. */
  private byte[] corrupt(byte[] payload, int from) {
    byte[] copy = payload.clone();
    int at = from + (int) prng.below(Math.min(copy.length - from, 96));
    copy[at] = (byte) (prng.chance(1, 3) ? 0xFF : copy[at] ^ 1 << prng.below(Byte.SIZE));
    return copy;
  }
}
