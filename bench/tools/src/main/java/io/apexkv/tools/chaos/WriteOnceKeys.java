package io.apexkv.tools.chaos;

import io.apexkv.checker.history.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A workload that writes each key once, so that every acknowledged write can be read back. */
final class WriteOnceKeys {

  private final ChaosRun run;
  private final List<NewKeysScript> writers = new ArrayList<>();
  private final AtomicInteger read = new AtomicInteger();
  private final List<String> lost = Collections.synchronizedList(new ArrayList<>());

  WriteOnceKeys(ChaosRun run) {
    this.run = run;
  }

  /** A client that writes new keys until the time is up. No other client may use its prefix. */
  ChaosClient writer(String prefix, Invoker invoker, OperationPace pace) {
    writers.add(new NewKeysScript(prefix));
    return new ChaosClient(
        invoker, writers.getLast(), pace, run.recorder, run.meter, run::isTimeUp);
  }

  List<ByteString> acknowledged() {
    return writers.stream().flatMap(writer -> writer.acknowledged().stream()).toList();
  }

  /** All keys that may exist, acknowledged or not. */
  List<ByteString> attempted() {
    return writers.stream().flatMap(writer -> writer.tried().stream()).toList();
  }

  /** Reads the acknowledged keys, and returns how many reads succeeded. */
  int readBack(Invoker reader) throws InterruptedException {
    return FinalReads.read(acknowledged(), reader, run.recorder, this::compare);
  }

  private void compare(ByteString key, Optional<ByteString> value) {
    read.incrementAndGet();
    if (!value.equals(Optional.of(NewKeysScript.valueOf(key)))) {
      lost.add(key.printable().orElseThrow());
    }
  }

  /** How far {@link #readBack} is. Thread-safe. */
  String progress() {
    return String.format(Locale.ROOT, "%,d of them read back; %,d lost", read.get(), lost.size());
  }

  /** Fails the run if a key is lost or unread. The run also had to read {@code otherKeys} keys. */
  void report(ChaosReport report, int otherKeys) {
    int acknowledged = acknowledged().size();
    if (!lost.isEmpty()) {
      String part = fraction(lost.size(), acknowledged);
      report.fail(part + " acknowledged new keys are lost, '" + lost.getFirst() + "' among them");
    }
    int toRead = acknowledged + otherKeys;
    int unread = toRead - report.counts.keysRead();
    if (unread > 0) {
      report.fail(fraction(unread, toRead) + " keys could not be read at the end");
    }
    if (report.counts.writes() == 0) {
      report.fail("no write was acknowledged");
    }
    report.fields.add("keysToRead", toRead).add("lostKeys", lost);
  }

  private static String fraction(int part, int all) {
    return String.format(Locale.ROOT, "%,d of %,d", part, all);
  }
}
