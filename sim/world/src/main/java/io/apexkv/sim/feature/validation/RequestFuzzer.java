package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.WorldObserver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Samples the requests that a run's clients were served, and derives invalid ones from them. */
final class RequestFuzzer implements WorldObserver {
  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;
  private static final int OPERATION_AT = 32;
  private static final int CORRUPTIONS_PER_SAMPLE = 8;

  private static final List<Integer> READS =
      List.of(
          ClientCommand.GET,
          ClientCommand.GET_ITEM,
          ClientCommand.SCAN,
          ClientCommand.READ_TXN,
          ClientCommand.LONG_READ,
          ClientCommand.PREFETCH_TXN,
          ClientCommand.COUNT_KEYS,
          ClientCommand.WATCH,
          ClientCommand.READ_INDEX,
          ClientCommand.GET_GROUP,
          ClientCommand.FETCH_SNAPSHOT,
          ClientCommand.HISTORY_READ);

  private final Prng prng;

  private final Reservoir<ByteBuffer> requests;

  RequestFuzzer(Prng prng) {
    this.prng = prng;
    requests = new Reservoir<>(prng);
  }

  @Override
  public void answered(SimNode node, ByteBuffer request, ByteBuffer answer) {
    if (ClientFrame.command(answer, 0) != ClientAnswer.ERROR) {
      requests.offer(kind(request), () -> request);
    }
  }

  /** Distinguishes commands, the operations of COMMAND, and the clauses of MVCC requests. */
  private static int kind(ByteBuffer request) {
    int command = ClientFrame.command(request, 0);
    boolean isInSession = command == ClientCommand.COMMAND;
    int body = isInSession ? PAYLOAD + OPERATION_AT + 1 : PAYLOAD;
    int operation = isInSession ? request.get(body - 1) : command;
    boolean isMvcc =
        operation == ClientCommand.HISTORY_READ || operation == ClientCommand.HISTORY_WRITE;
    int clause = isMvcc ? request.get(body + RevisionRequest.CLAUSE_AT) : 0;
    return command << 16 | operation << 8 | clause;
  }

  List<Probe> probes() {
    List<Probe> probes = new ArrayList<>();
    for (ByteBuffer sample : requests.samples()) {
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
                  Corruptions.any(payload, OPERATION_AT, prng),
                  Probe.error(ErrorWord.values())));
        } else if (READS.contains(command)) {
          probes.add(
              new Probe("a corrupt read", command, Corruptions.any(payload, 0, prng), _ -> true));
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
}
