package io.apexkv.kernel.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientFrame;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Answers that come before their turn, when there is no memory for more of them. */
final class AnswerOrderTest {

  private static final int BLOCKS = HeapMemory.CHUNK_BYTES / KeptFrames.BLOCK_BYTES;

  private final TestHost host = new TestHost();
  private final HeapMemory memory = new HeapMemory(3);
  private final ReplyQueue replies = new ReplyQueue(memory, 1);
  private final KernelClock clock = new KernelClock.Setter().clock();
  private final Admission admission =
      new Admission(
          TestHost.CONFIG,
          clock,
          MemoryPools.of(TestHost.CONFIG),
          replies,
          new ForwardLink(TestHost.CONFIG, new Outbox(TestHost.CONFIG)));
  private final AnswerOrder order =
      new AnswerOrder(clock, admission, replies, new KeptFrames(memory, 1));

  private void answer(long connection, int number) {
    Request to = new Request();
    to.origin = connection;
    to.answerNumber = number;
    ClientFrame.header(replies.buffer(), replies.offset(), ClientAnswer.PONG, 0, 1, 0, number);
    order.add(to, ClientFrame.HEADER_BYTES);
  }

  private List<String> effects(String kind) {
    replies.endFlush(host);
    return host.effects.stream().filter(effect -> effect.startsWith(kind)).toList();
  }

  @Test
  void whoFillsTheMemoryPaysForIt() {
    admission.opened(1);
    admission.opened(2);
    for (int number = 2; number < BLOCKS + 2; number++) {
      answer(1, number);
    }
    assertEquals(List.of(), effects("close"));
    answer(2, 2);
    assertEquals(List.of("closeConnection 1"), effects("close"));
    answer(2, 1);
    assertEquals(2, effects("reply 2").size(), "both in their turn");
    answer(1, 1);
    assertEquals(List.of(), effects("reply 1"), "nothing more after a gap");
  }
}
