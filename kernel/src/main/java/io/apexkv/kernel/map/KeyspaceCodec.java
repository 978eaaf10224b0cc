package io.apexkv.kernel.map;

import static io.apexkv.kernel.map.FieldReader.require;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of keyspaces in the map, and of reports about them: see {@code
 * docs/reference/map-format.md}.
 */
public final class KeyspaceCodec {

  private KeyspaceCodec() {}

  /** Returns a heap buffer that holds exactly the bytes. */
  public static ByteBuffer encode(KeyspaceReport report) {
    FieldWriter holdings = new FieldWriter();
    for (Holding holding : report.holdings()) {
      holdings.row(fieldsOf(holding));
    }
    FieldWriter clocks = new FieldWriter();
    for (KeyspaceReport.Clock clock : report.clocks()) {
      clocks.number(clock.server()).number(clock.aheadMillis());
    }
    KeyspaceReport.Counts counts = report.counts();
    FieldWriter out =
        new FieldWriter()
            .number(report.wallMillis())
            .number(report.lastStamp())
            .row(holdings)
            .row(
                new FieldWriter()
                    .number(counts.reads())
                    .number(counts.writes())
                    .number(counts.sloppy())
                    .number(counts.repairs())
                    .number(counts.failed()))
            .row(clocks);
    KeyspaceReport.Lead lead = report.lead();
    if (!lead.equals(KeyspaceReport.Lead.NONE) || report.keptMapVersion() != 0) {
      out.number(lead.millis()).number(lead.stampAhead()).number(report.keptMapVersion());
    }
    return out.toBuffer();
  }

  /** Returns null if the bytes are malformed. */
  public static @Nullable KeyspaceReport decodeReport(ByteBuffer buffer, int offset, int length) {
    try {
      return report(new FieldReader(buffer, offset, length));
    } catch (FieldReader.Malformed e) {
      return null;
    }
  }

  /** Returns a heap buffer that holds exactly the bytes. */
  public static ByteBuffer encode(KeyspaceTable table) {
    return fieldsOf(table).toBuffer();
  }

  /** Returns null if the bytes are malformed. */
  public static @Nullable KeyspaceTable decodeTable(ByteBuffer buffer, int offset, int length) {
    try {
      return table(new FieldReader(buffer, offset, length));
    } catch (FieldReader.Malformed e) {
      return null;
    }
  }

  // Writing.

  static FieldWriter fieldsOf(KeyspaceTable table) {
    FieldWriter out = new FieldWriter().number(table.highest());
    for (Keyspace keyspace : table.rows()) {
      Horizons horizons = keyspace.horizons();
      out.row(
          new FieldWriter()
              .number(keyspace.id())
              .row(fieldsOf(keyspace.settings()))
              .number(keyspace.epoch())
              .row(fieldsOf(keyspace.copies()))
              .row(fieldsOf(keyspace.isMoving() ? keyspace.next() : List.of()))
              .number(horizons.sealed())
              .number(horizons.closed())
              .number(horizons.forgotten()));
    }
    return out;
  }

  static boolean isExtended(KeyspaceTable table) {
    return table.clocksMeetMillis() != 0 || !table.droppedNames().isEmpty();
  }

  /** What a table has from level 2 on. It stands at the end of the map, where releases skip it. */
  static FieldWriter extensionOf(KeyspaceTable table) {
    FieldWriter names = new FieldWriter();
    table.droppedNames().forEach(names::text);
    return new FieldWriter().number(table.clocksMeetMillis()).row(names);
  }

  static FieldWriter fieldsOf(KeyspaceSettings settings) {
    return new FieldWriter()
        .text(settings.name())
        .number(settings.copies())
        .number(settings.read())
        .number(settings.write())
        .number(settings.isSloppy() ? 1 : 0)
        .number(settings.graceMillis());
  }

  private static FieldWriter fieldsOf(List<List<Integer>> table) {
    FieldWriter out = new FieldWriter();
    for (List<Integer> servers : table) {
      servers.forEach(out::number);
    }
    return out;
  }

  private static FieldWriter fieldsOf(Holding holding) {
    FieldWriter digests = new FieldWriter();
    holding.digests().forEach(digests::number);
    Holding.Steps steps = holding.steps();
    return new FieldWriter()
        .number(holding.keyspace())
        .number(holding.epoch())
        .number(
            (steps.isFilled() ? 1 : 0)
                | (steps.isRetired() ? 2 : 0)
                | (steps.lacksMemory() ? 4 : 0))
        .number(steps.drained())
        .number(steps.caughtUp())
        .number(holding.keys())
        .number(holding.tombstones())
        .number(holding.oldestTombstone())
        .number(holding.hints())
        .number(holding.differing())
        .row(digests);
  }

  // Reading.

  static KeyspaceTable table(FieldReader in) {
    int highest = in.intUpTo(KeyspaceTable.MAX_ID);
    List<Keyspace> rows = new ArrayList<>();
    while (in.hasMore()) {
      Keyspace keyspace = keyspace(in.row());
      require(keyspace.id() > (rows.isEmpty() ? 0 : rows.getLast().id()));
      require(keyspace.id() <= highest && rows.size() < KeyspaceTable.MAX_ROWS);
      rows.add(keyspace);
    }
    return new KeyspaceTable(highest, rows);
  }

  static KeyspaceTable extended(KeyspaceTable table, FieldReader in) {
    long clocksMeetMillis = count(in);
    List<String> names = new ArrayList<>();
    for (FieldReader row = in.row(); row.hasMore(); ) {
      require(names.size() < KeyspaceTable.MAX_NAMES);
      names.add(row.text());
    }
    return new KeyspaceTable(table.highest(), table.rows(), names, clocksMeetMillis);
  }

  static KeyspaceSettings settings(FieldReader in) {
    int any = Integer.MAX_VALUE;
    return new KeyspaceSettings(
        in.text(),
        in.intUpTo(any),
        in.intUpTo(any),
        in.intUpTo(any),
        in.intUpTo(1) == 1,
        count(in));
  }

  private static Keyspace keyspace(FieldReader in) {
    int id = in.intUpTo(KeyspaceTable.MAX_ID);
    KeyspaceSettings settings = settings(in.row());
    require(settings.problem().isEmpty());
    int epoch = in.intUpTo(Integer.MAX_VALUE);
    List<List<Integer>> copies = servers(in.row(), settings.copies());
    List<List<Integer>> next = servers(in.row(), settings.copies());
    require(copies.isEmpty() == (epoch == 0) && next.size() <= copies.size());
    Horizons horizons = new Horizons(count(in), count(in), count(in));
    return new Keyspace(id, settings, epoch, copies, next.isEmpty() ? copies : next, horizons);
  }

  private static List<List<Integer>> servers(FieldReader in, int copies) {
    List<List<Integer>> table = new ArrayList<>();
    while (in.hasMore() && table.size() < Keyspace.PARTITIONS) {
      List<Integer> servers = new ArrayList<>();
      while (servers.size() < copies) {
        servers.add(in.intUpTo(Member.MAX_NODE));
      }
      table.add(servers);
    }
    require(!in.hasMore() && (table.isEmpty() || table.size() == Keyspace.PARTITIONS));
    return table;
  }

  private static KeyspaceReport report(FieldReader in) {
    long wallMillis = in.bits();
    long lastStamp = count(in);
    List<Holding> holdings = new ArrayList<>();
    for (FieldReader table = in.row(); table.hasMore(); ) {
      require(holdings.size() < KeyspaceTable.MAX_ROWS);
      holdings.add(holding(table.row()));
    }
    FieldReader row = in.row();
    KeyspaceReport.Counts counts =
        new KeyspaceReport.Counts(count(row), count(row), count(row), count(row), count(row));
    List<KeyspaceReport.Clock> clocks = new ArrayList<>();
    for (FieldReader table = in.row(); table.hasMore(); ) {
      require(clocks.size() < ClusterMap.MAX_PEERS);
      clocks.add(new KeyspaceReport.Clock(table.intUpTo(Member.MAX_NODE), table.bits()));
    }
    if (!in.hasMore()) {
      return new KeyspaceReport(wallMillis, lastStamp, holdings, counts, clocks);
    }
    KeyspaceReport.Lead lead = new KeyspaceReport.Lead(count(in), count(in));
    return new KeyspaceReport(wallMillis, lastStamp, holdings, counts, clocks, lead, count(in));
  }

  private static Holding holding(FieldReader in) {
    int keyspace = in.intUpTo(KeyspaceTable.MAX_ID);
    int epoch = in.intUpTo(Integer.MAX_VALUE);
    long flags = in.bits();
    Holding.Steps steps =
        new Holding.Steps(
            (flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0, count(in), count(in));
    return new Holding(
        keyspace,
        epoch,
        steps,
        count(in),
        count(in),
        count(in),
        count(in),
        in.intUpTo(Keyspace.PARTITIONS),
        digests(in.row()));
  }

  private static List<Long> digests(FieldReader in) {
    List<Long> digests = new ArrayList<>();
    while (in.hasMore()) {
      require(digests.size() < Keyspace.PARTITIONS);
      digests.add(in.bits());
    }
    return digests;
  }

  private static long count(FieldReader in) {
    return in.longUpTo(Long.MAX_VALUE);
  }
}
