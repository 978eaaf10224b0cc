package io.apexkv.sim.feature.keyspaces;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.network.ClientConnection;
import io.apexkv.sim.network.ClientPort;
import io.apexkv.sim.world.Violation;
import io.apexkv.sim.world.World;
import io.apexkv.sim.world.WriteStamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Scans the quorum keyspaces page by page, at one node after another. */
final class QuorumScanClient extends SimClient implements ClientPort {

  private static final long MEAN_THINK_NANOS = 15_000_000;
  private static final long TIMEOUT_NANOS = 2_000_000_000L;

  /** The request for a page. */
  private record Query(
      UsedKeyspace keyspace,
      String from,
      String to,
      boolean isBackwards,
      int limit,
      boolean hasValues) {

    Query after(String resumeKey) {
      return new Query(
          keyspace,
          isBackwards ? from : resumeKey,
          isBackwards ? resumeKey : to,
          isBackwards,
          limit,
          hasValues);
    }
  }

  private final List<UsedKeyspace> keyspaces;
  private final Prng prng;

  private @Nullable ClientConnection connection;
  private int node;
  private boolean isOpen;
  private Query query;

  /** The history's logical time at which the query was sent; 0 if none is in flight. */
  private long sentAt;

  private long waitsSinceNanos;

  /** This client is partitioned together with client 0. */
  QuorumScanClient(World world, List<UsedKeyspace> keyspaces, int number) {
    super(world);
    this.keyspaces = keyspaces;
    prng = new Prng(world.luck().draw(Purpose.KEYSPACES, number, 1, 0));
    query = newScan();
  }

  private Query newScan() {
    UsedKeyspace keyspace = keyspaces.get((int) prng.below(keyspaces.size()));
    int limit = 1 + (int) prng.below(prng.chance(1, 2) ? 8 : ScanRange.MOST_KEYS);
    return new Query(keyspace, bound(), bound(), prng.chance(1, 3), limit, limit % 4 != 0);
  }

  private String bound() {
    return prng.chance(1, 4) ? "k" + prng.below(100) : "";
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::act);
  }

  @Override
  public boolean isUnderWay() {
    return sentAt != 0;
  }

  private void act() {
    ClientConnection present = connection;
    if (present == null) {
      node = 1 + (int) prng.below(world.size());
      waitsSinceNanos = world.nowNanos();
      connection = world.clients().connect(0, node, this);
    } else if (isOpen && sentAt == 0 && !prng.chance(1, 16)) {
      waitsSinceNanos = world.nowNanos();
      sentAt = query.keyspace.history().nextMoment();
      world.clients().request(present, frame());
    } else if ((isOpen && sentAt == 0) || world.nowNanos() - waitsSinceNanos > TIMEOUT_NANOS) {
      world.clients().closeFromClient(present);
      disconnected(present);
    }
    start();
  }

  private byte[] frame() {
    String name = query.keyspace.name();
    int bytes = 17 + ScanRange.FIXED_BYTES + (name + query.from + query.to).length();
    ByteBuffer payload = ByteBuffer.allocate(bytes);
    RawFrames.string(payload, name.getBytes(ISO_8859_1));
    int options =
        (query.hasValues ? ScanRange.VALUES : 0) | (query.isBackwards ? ScanRange.BACKWARDS : 0);
    payload.put((byte) ClientCommand.SCAN).putLong(0).put((byte) options).putInt(query.limit);
    for (String bound : List.of("", query.from, query.to)) {
      RawFrames.string(payload, bound.getBytes(ISO_8859_1));
    }
    return RawFrames.frame(ClientCommand.IN_KEYSPACE, 0, 0, payload.array());
  }

  @Override
  public void connected(ClientConnection made) {
    isOpen |= made == connection;
  }

  @Override
  public void disconnected(ClientConnection lost) {
    if (lost == connection) {
      connection = null;
      isOpen = false;
      sentAt = 0;
    }
  }

  @Override
  public void received(ClientConnection from, byte[] frame) {
    if (from != connection) {
      return;
    }
    ByteBuffer answer = ByteBuffer.wrap(frame);
    int code = ClientFrame.command(answer, 0);
    boolean isRefused = code == ClientAnswer.ERROR && ErrorWord.of(RawFrames.text(answer)) != null;
    if (sentAt == 0 || (code != ClientAnswer.PAGE && !isRefused)) {
      throw new Violation("client-protocol", "a keyspace's SCAN at node " + node + " got " + code);
    }
    String resumeKey = isRefused ? "" : recordPage(answer);
    query = resumeKey.isEmpty() ? newScan() : query.after(resumeKey);
    sentAt = 0;
  }

  /** Records a page in the history, and returns the key at which the scan continues. */
  private String recordPage(ByteBuffer page) {
    page.position(ClientFrame.HEADER_BYTES + ScanRange.PAGE_HEAD_BYTES - Integer.BYTES);
    List<QuorumScanPage.Item> items = new ArrayList<>();
    for (int left = page.getInt(); left > 0; left--) {
      String key = string(page);
      if (query.hasValues) {
        WriteStamp stamp = new WriteStamp(page.getLong(), (int) page.getLong());
        items.add(new QuorumScanPage.Item(key, stamp, string(page)));
      } else {
        items.add(query.keyspace.history().listed(key));
      }
    }
    String resumeKey = string(page);
    if (!query.keyspace.steward().isDropping()) {
      QuorumScanPage got =
          new QuorumScanPage(
              query.from, query.to, query.isBackwards, query.limit, items, resumeKey);
      query.keyspace.history().scanned(got, node, sentAt);
    }
    return resumeKey;
  }

  private static String string(ByteBuffer page) {
    byte[] bytes = new byte[page.getInt()];
    page.get(bytes);
    return new String(bytes, ISO_8859_1);
  }
}
