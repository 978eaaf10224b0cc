package io.apexkv.cli.repl;

import io.apexkv.client.core.AtomicPage;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.MergedScan;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.wire.Placement;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;

/** Runs SCAN or KEYS, and prints a line for each key as its page comes. */
final class ScanRun {

  /** After so many lines it looks whether anybody still reads them. */
  private static final int LINES_BETWEEN_CHECKS = 512;

  /** A request had no answer, so the scan ends early. */
  private static final class Unanswered extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient Outcome outcome;

    Unanswered(Outcome outcome) {
      this.outcome = outcome;
    }
  }

  private final Interpreter.Target target;
  private final Screen screen;
  private final Interpreter.Form form;
  private final Statement.Listing listing;
  private final ChosenKeyspace keyspace;

  ScanRun(
      Interpreter.Target target,
      Screen screen,
      Interpreter.Form form,
      Statement.Listing listing,
      ChosenKeyspace keyspace) {
    this.target = target;
    this.screen = screen;
    this.form = form;
    this.listing = listing;
    this.keyspace = keyspace;
  }

  /** To find no key is fine. */
  Result run() {
    long began = System.nanoTime();
    OutcomeText end = new OutcomeText("OK", "(no keys)", Style.DIM, Result.FINE);
    long lines = 0;
    try {
      for (Iterator<KeyValue> items = items(); items.hasNext(); ) {
        print(items.next());
        if (++lines % LINES_BETWEEN_CHECKS == 0 && screen.out().checkError()) {
          break;
        }
      }
    } catch (Unanswered failure) {
      end = OutcomeText.of(failure.outcome, false, screen.terminal());
    }
    if (form == Interpreter.Form.JSON) {
      screen.say(end.json(listing.verb(), System.nanoTime() - began));
    } else if (end.result() != Result.FINE) {
      screen.out().flush();
      screen.err().println(end.text());
    } else if (lines == 0 && form == Interpreter.Form.TIMED) {
      screen.say(screen.paint(end.style(), end.text()));
    }
    return end.result();
  }

  private Iterator<KeyValue> items() {
    if (!keyspace.isDefault() && listing.isAtomic()) {
      throw new Unanswered(
          new Outcome.Failed(
              "UNSUPPORTED: a quorum keyspace has no atomic scan; leave out --atomic"));
    }
    if (!keyspace.isDefault()) {
      return new MergedScan(
          listing.scan(),
          List.of(0L),
          (_, scan) -> () -> ask(ClientRequest.scanIn(keyspace.name(), scan), Page.class));
    }
    Outcome.Described cluster = ask(ClientRequest.describe(null), Outcome.Described.class);
    if (listing.isAtomic()) {
      return atomicItems(cluster.description().placement()).iterator();
    }
    List<Long> groups = listing.scan().groups(cluster.description().placement());
    return new MergedScan(
        listing.scan(),
        groups,
        (group, scan) -> () -> ask(ClientRequest.scan(group, scan), Page.class));
  }

  private List<KeyValue> atomicItems(Placement placement) {
    NavigableMap<byte[], KeyValue> items = AtomicPage.newMap();
    byte[] continuation = {};
    do {
      ClientRequest request = ClientRequest.scanAtomic(listing.scan(), placement, continuation);
      AtomicPage page = AtomicPage.decode(ask(request, Outcome.Value.class).bytes());
      if (page == null) {
        throw new Unanswered(
            new Outcome.Failed("MALFORMED: the answer is no page of an atomic scan"));
      }
      page.applyTo(items);
      continuation = page.continuation();
    } while (continuation.length > 0);
    return listing.scan().select(items);
  }

  private <T extends Outcome> T ask(ClientRequest request, Class<T> expected) {
    Outcome outcome = target.ask(request);
    if (!expected.isInstance(outcome)) {
      throw new Unanswered(outcome);
    }
    return expected.cast(outcome);
  }

  private void print(KeyValue item) {
    boolean hasValue = listing.verb() == Verb.SCAN;
    if (form != Interpreter.Form.JSON) {
      // As on a terminal, also in a pipe: a key or value with a line break must stay on its line.
      String key = ValueText.shown(item.key(), true);
      screen.say(hasValue ? key + " = " + ValueText.shown(item.value(), true) : key);
      return;
    }
    Facts json = new Facts().add("key", item.key());
    if (hasValue) {
      writeHistory(item, json.add("value", item.value()));
    }
    screen.say(json.json());
  }

  private void writeHistory(KeyValue item, Facts json) {
    if (keyspace.isDefault()) {
      json.add("version", item.version());
      json.add("created", item.created());
    } else {
      OutcomeText.write(item.stamp(), json);
    }
  }
}
