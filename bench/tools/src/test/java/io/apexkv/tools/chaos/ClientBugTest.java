package io.apexkv.tools.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.checker.history.ByteString;
import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.client.core.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client that sends an UNKNOWN write again under another session is convicted, and one that takes
 * UNKNOWN for an answer is not, in the same story: the write was applied, its answer was lost.
 */
class ClientBugTest {

  private static final ByteString KEY = ByteString.of("k");
  private static final Invocation.Read READ = new Invocation.Read(KEY);

  @TempDir private Path directory;

  private final ModelStore store = new ModelStore();

  /** What others do between the lost answer and the end of the first client's operation. */
  private interface Meanwhile {
    void happens(HistoryRecorder recorder);
  }

  @Test
  void aValueThatComesBackAfterItWasOverwrittenShowsTheBug() throws Exception {
    HistoryCheck check = retried(write("mine"), this::othersReadAndOverwrite);
    assertEquals(Verdict.NOT_LINEARIZABLE, check.verdict());
    assertTrue(check.explanation().getFirst().contains("read of mine"), check::toString);
  }

  @Test
  void aSwapThatIsReportedAsRefusedShowsTheBug() throws Exception {
    Invocation cas = new Invocation.Cas(KEY, null, ByteString.of("mine"));
    HistoryCheck check = retried(cas, recorder -> act(recorder, READ));
    assertEquals(Verdict.NOT_LINEARIZABLE, check.verdict());
    assertTrue(check.explanation().toString().contains("refused"), check::toString);
  }

  @Test
  void whoTakesUnknownForAnAnswerIsAcquitted() throws Exception {
    HistoryCheck check = left(write("mine"), this::othersReadAndOverwrite);
    assertEquals(Verdict.LINEARIZABLE, check.verdict());
    Invocation cas = new Invocation.Cas(KEY, null, ByteString.of("mine"));
    assertEquals(Verdict.LINEARIZABLE, left(cas, recorder -> act(recorder, READ)).verdict());
  }

  private void othersReadAndOverwrite(HistoryRecorder recorder) {
    act(recorder, READ);
    act(recorder, write("theirs"));
    act(recorder, READ);
  }

  /** The operation's answer is lost, others act, and it is tried again under another session. */
  private HistoryCheck retried(Invocation operation, Meanwhile others) throws Exception {
    Path file = directory.resolve("buggy.jsonl");
    try (HistoryRecorder recorder = new HistoryRecorder(Files.newBufferedWriter(file))) {
      BuggyInvoker buggy =
          new BuggyInvoker(() -> store, () -> others.happens(recorder), () -> false);
      int process = recorder.newProcess();
      store.loseNextAnswer();
      recorder.invoked(process, operation);
      recorder.returned(process, operation, buggy.invoke(operation));
      act(recorder, READ);
    }
    return HistoryCheck.of(file, Duration.ofMinutes(1));
  }

  /** The same, but nobody tries again. */
  private HistoryCheck left(Invocation operation, Meanwhile others) throws Exception {
    Path file = directory.resolve("honest.jsonl");
    try (HistoryRecorder recorder = new HistoryRecorder(Files.newBufferedWriter(file))) {
      store.invoke(new Invocation.Delete(KEY));
      int process = recorder.newProcess();
      store.loseNextAnswer();
      recorder.invoked(process, operation);
      Outcome outcome = store.invoke(operation);
      others.happens(recorder);
      recorder.returned(process, operation, outcome);
      act(recorder, READ);
      assertEquals(Optional.of(1L), Optional.of(recorder.unknown()));
    }
    return HistoryCheck.of(file, Duration.ofMinutes(1));
  }

  private void act(HistoryRecorder recorder, Invocation operation) {
    int process = recorder.newProcess();
    recorder.invoked(process, operation);
    recorder.returned(process, operation, store.invoke(operation));
  }

  private static Invocation write(String value) {
    return new Invocation.Write(KEY, ByteString.of(value));
  }
}
