package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.console.command.UserMistake;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The pipeline, before a store that applies the newest pending write first. */
class ImportPipelineTest {

  private record Sent(Transaction.Clause put, Completion completion) {}

  private final Deque<Sent> pending = new ArrayDeque<>();
  private final Map<String, String> store = new HashMap<>();
  private int maxPending;
  private int answersToLose;

  @Test
  void theLastLineOfAKeyWinsThoughWritesAreReorderedAndRepeated() {
    answersToLose = 1;
    ImportPipeline writes = writes(Duration.ofHours(1));
    writes.add("", key("a", "first"));
    writes.add("", key("b", "only"));
    writes.add("", key("a", "last"));
    writes.finish();
    assertEquals(Map.of("a", "last", "b", "only"), store);
    assertEquals(3, writes.written());
  }

  @Test
  void manyWritesArePendingAtOnceButNotAll() {
    ImportPipeline writes = writes(Duration.ofHours(1));
    for (int i = 0; i < ImportPipeline.MAX_PENDING + 10; i++) {
      writes.add("", key("k" + i, ""));
    }
    assertEquals(ImportPipeline.MAX_PENDING, maxPending);
  }

  @Test
  void aWriteThatNeverSucceedsStopsTheImportAndIsNamed() {
    answersToLose = Integer.MAX_VALUE;
    ImportPipeline writes = writes(Duration.ZERO);
    writes.add("line 7", key("a", "b"));
    UserMistake stop = assertThrows(UserMistake.class, writes::finish);
    assertTrue(stop.paragraph().matches(".*'a' of line 7.*DISCONNECTED.*"), stop::paragraph);
    assertEquals(0, writes.written());
  }

  private ImportPipeline writes(Duration timeout) {
    return new ImportPipeline(this::submit, timeout, this::answerAll);
  }

  private void submit(ClientRequest request, Completion completion) {
    pending.push(
        new Sent(Objects.requireNonNull(request.meaning()).clauses().getFirst(), completion));
    maxPending = Math.max(maxPending, pending.size());
  }

  private void answerAll() {
    for (Sent sent = pending.poll(); sent != null; sent = pending.poll()) {
      if (answersToLose-- > 0) {
        sent.completion().completed(new Outcome.Unknown("DISCONNECTED: it has gone"));
      } else {
        store.put(new String(sent.put().key(), UTF_8), new String(sent.put().value(), UTF_8));
        sent.completion().completed(new Outcome.Done());
      }
    }
  }

  private static PortableEntry key(String key, String value) {
    return new PortableEntry("default", key.getBytes(UTF_8), value.getBytes(UTF_8), null);
  }
}
