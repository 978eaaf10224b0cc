package io.apexkv.sim.feature.scans;

import static io.apexkv.sim.client.TransactionJournal.text;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.scans.ScanPages.Question;
import io.apexkv.sim.feature.transactions.TransactionGenerator;
import io.apexkv.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Scans keys while they change, with cores of the real Java client. It does three things at once:
 *
 * <ul>
 *   <li>It writes {@link ScanKeys}, one transaction at a time.
 *   <li>It scans them on other connections, page by page. {@link ScanPages} judges these pages.
 *   <li>It scans the keys of the clients of transactions, and keys of its own that have just
 *       expired. Such a page counts as a transaction that reads all these keys.
 * </ul>
 *
 * <p>It uses no sessions, so it takes none from others. Its writes can be repeated all the same,
 * because each compares the counter.
 */
final class ScanClient extends SimClient {

  private static final long MEAN_THINK_NANOS = 15_000_000;
  private static final long NAG_NANOS = 100_000_000;
  private static final int MOST_PENDING = 32;
  private static final int MANY_KEYS = 800;
  private static final int FEW_KEYS = 20;

  /** More keys than one page of the server's tree holds. */
  private static final int DEEP_KEYS = 300;

  /** A family whose keys get times to live, and that no other client uses. */
  private static final int OWN_FAMILY = TransactionGenerator.FAMILIES + 1;

  private final ScanPages oracle;
  private final TransactionJournal journal;
  private final Prng prng;
  private final ScanKeys keys;
  private final TransactionGenerator baits;
  private final Placement placement;
  private final CoreDriver writer;
  private final CoreDriver reader;
  private long pages;

  ScanClient(World world, ScanPages oracle, TransactionJournal journal) {
    super(world);
    this.oracle = oracle;
    this.journal = journal;
    prng = new Prng(world.luck().draw(Purpose.SCANS, 0, 0, 0));
    keys = new ScanKeys(prng, world.plan().cluster().hasFewChunks() ? FEW_KEYS : MANY_KEYS);
    baits = new TransactionGenerator(prng, 0, world.plan());
    placement = Placement.dealt(world.plan().cluster().groups());
    // In two places of the network, so that the reader can be cut off with an old leader.
    writer = CoreDriver.withoutSessions(world, 0);
    reader = CoreDriver.withoutSessions(world, Math.max(0, world.plan().workload().clients() - 1));
  }

  @Override
  public void start() {
    think(this::write);
    think(this::scan);
    think(this::scanFamily);
    nag(0);
  }

  /** Deletes all keys that it writes where memory is small. It must be stopped. */
  @Override
  public void deleteAll() {
    delete(ScanKeys.COUNTER, 0);
  }

  private void delete(String key, int next) {
    submit(
        writer,
        ClientRequest.delete(bytes(key)),
        outcome -> {
          if (next < FEW_KEYS) {
            delete(ScanKeys.key(next), next + 1);
          }
        });
  }

  private void write() {
    Map<String, @Nullable String> changes = keys.nextWrite();
    oracle.writes(changes);
    Transaction transaction =
        keys.writes() == 1
            ? new Transaction().ifAbsent(ScanKeys.COUNTER)
            : new Transaction().ifValue(ScanKeys.COUNTER, Integer.toString(keys.writes() - 1));
    changes.forEach(
        (key, value) -> {
          if (value == null) {
            transaction.delete(bytes(key));
          } else {
            transaction.put(bytes(key), bytes(value));
          }
        });
    repeat(transaction.otherwise().get(ScanKeys.COUNTER));
  }

  /** The counter is the lowest key. So in both branches the first result has its version. */
  private void repeat(Transaction transaction) {
    submit(
        writer,
        ClientRequest.transact(transaction),
        outcome -> {
          if (outcome instanceof TransactionResult result) {
            oracle.wrote(result.get(0).version());
            think(this::write);
          } else {
            think(() -> repeat(transaction));
          }
        });
  }

  private void scan() {
    ask(keys.nextQuestion());
  }

  /** While no page comes, it asks for more. A leader that wakes up deposed finds these waiting. */
  private void nag(long pagesBefore) {
    long pagesNow = pages;
    if (pagesNow == pagesBefore && pending() < MOST_PENDING) {
      ask(keys.nextQuestion(), (asked, page) -> {}, () -> {});
    }
    later(NAG_NANOS, () -> nag(pagesNow));
  }

  private void ask(Question question) {
    ask(question, this::took, () -> think(this::scan));
  }

  private void ask(Question question, BiConsumer<Question, Page> then, Runnable otherwise) {
    Scan scan =
        Scan.prefix(bytes(question.prefix()))
            .from(bytes(question.from()))
            .to(bytes(question.to()))
            .limit(question.limit());
    scan = question.backwards() ? scan.backwards() : scan;
    scan = question.values() ? scan : scan.keysOnly();
    ScanPages.Asked asked = oracle.asks(question);
    submit(
        reader,
        ClientRequest.scan(groupOf(ScanKeys.PREFIX), scan),
        outcome -> {
          if (outcome instanceof Page page) {
            pages++;
            List<ScanPages.Row> rows = page.items().stream().map(ScanClient::row).toList();
            oracle.answered(asked, new ScanPages.Answer(rows, page.index(), text(page.rest())));
            then.accept(question, page);
          } else {
            otherwise.run();
          }
        });
  }

  private void took(Question last, Page page) {
    String rest = text(page.rest());
    if (keys.size() > DEEP_KEYS) {
      world.mark(ScanFeature.SCAN_OF_MANY_KEYS);
    }
    if (!page.isLast() && page.items().size() < last.limit()) {
      world.mark(ScanFeature.SCAN_PAGE_FULL);
    }
    if (isStopped() || page.isLast() || prng.chance(1, 3)) {
      think(this::scan);
      return;
    }
    world.mark(ScanFeature.SCAN_CONTINUED);
    String from = last.backwards() ? last.from() : rest;
    String to = last.backwards() ? rest : last.to();
    ask(new Question(last.prefix(), from, to, last.backwards(), last.values(), last.limit()));
  }

  private static ScanPages.Row row(KeyValue item) {
    return new ScanPages.Row(text(item.key()), text(item.value()), item.version(), item.created());
  }

  private void scanFamily() {
    if (prng.chance(2, 3)) {
      scanFamily((int) prng.below(TransactionGenerator.FAMILIES));
      return;
    }
    TransactionGenerator.Drawn bait = baits.bait(OWN_FAMILY);
    int number = journal.invoked(bait.meaning());
    submit(
        writer,
        bait.request(),
        outcome -> {
          journal.ended(number, outcome);
          later(TransactionGenerator.BITE_NANOS, () -> scanFamily(OWN_FAMILY));
        });
  }

  /** Only a page with the whole family is judged. */
  private void scanFamily(int family) {
    List<String> names = TransactionGenerator.family(family);
    Transaction reads = new Transaction();
    boolean isKeysOnly = sendsUncommonRequests() && prng.chance(1, 3);
    if (isKeysOnly) {
      reads.ifPresent(names.get(1));
    } else {
      names.forEach(reads::get);
    }
    int number = journal.invoked(reads);
    String prefix = "t{" + family + "}";
    Scan scan =
        sendsUncommonRequests() && prng.chance(1, 2)
            ? Scan.prefix(prefix).backwards()
            : Scan.prefix(prefix);
    submit(
        reader,
        ClientRequest.scan(groupOf(prefix), isKeysOnly ? scan.keysOnly() : scan),
        outcome -> {
          journal.ended(
              number,
              outcome instanceof Page page && page.isLast()
                  ? results(names, page, isKeysOnly)
                  : new Outcome.Failed("CLOSED: no whole page came"));
          think(this::scanFamily);
        });
  }

  private static TransactionResult results(List<String> names, Page page, boolean isKeysOnly) {
    List<OperationResult> results = new ArrayList<>();
    for (String name : names) {
      results.add(
          page.items().stream()
              .filter(item -> item.keyText().equals(name))
              .map(
                  item ->
                      new OperationResult(true, item.version(), item.created(), 0, item.value()))
              .findFirst()
              .orElse(new OperationResult(false, 0, 0, 0, null)));
    }
    return isKeysOnly
        ? new TransactionResult(results.get(1).found(), List.of())
        : new TransactionResult(true, results);
  }

  private long groupOf(String prefix) {
    return Scan.prefix(prefix).groups(placement).getFirst();
  }

  private void think(Runnable action) {
    later(thinkNanos(prng, MEAN_THINK_NANOS), action);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
