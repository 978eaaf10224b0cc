package io.apexkv.http;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.QuorumStamp;
import io.apexkv.client.core.Scan;
import io.apexkv.client.core.Stamped;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.util.HexFormat;
import java.util.List;

/** What the endpoints for keys and lists do differently with {@code ?keyspace=}. */
final class QuorumKeys {

  private static final List<String> CONDITIONS = List.of("If-Match", "If-None-Match");

  private final KeyClients clients;
  private final String ownAddress;

  QuorumKeys(KeyClients clients, String ownAddress) {
    this.clients = clients;
    this.ownAddress = ownAddress;
  }

  /** Refuses what a quorum keyspace can't do, and returns the keyspace's name. */
  static String check(HttpCall call, byte[] key) throws HttpRefusal {
    QueryString query = new QueryString(call, QueryString.KEYSPACE, "ttl", "replica", "stale");
    for (String parameter : List.of("ttl", "replica", "stale")) {
      if (query.has(parameter)) {
        throw HttpRefusal.onlyInDefaultKeyspace("the parameter " + parameter);
      }
    }
    for (String header : CONDITIONS) {
      if (!call.isRead() && call.header(header) != null) {
        throw HttpRefusal.onlyInDefaultKeyspace("a write with " + header);
      }
    }
    if (key.length > KeyspaceFrames.MAX_KEY_BYTES) {
      throw HttpRefusal.tooLong("The key", key.length, KeyspaceFrames.MAX_KEY_BYTES);
    }
    return query.keyspace();
  }

  Stamped get(HttpCall call, String keyspace, byte[] key) throws HttpRefusal {
    Stamped found = (Stamped) answer(ClientRequest.getIn(keyspace, key));
    call.rights().requireAgain();
    return found;
  }

  Stamped write(HttpCall call, ClientRequest request) throws HttpRefusal {
    call.rights().requireAgain(); // the body may have come late
    return (Stamped) answer(request);
  }

  /** The first keys of a scan. */
  Page page(HttpCall call, String keyspace, Scan scan) throws HttpRefusal {
    Page page = (Page) answer(ClientRequest.scanIn(keyspace, scan));
    call.rights().requireAgain();
    return page;
  }

  /**
   * Lets this node coordinate a request. A write through another node would end as unknown if that
   * one had just been cut off.
   */
  private Outcome answer(ClientRequest request) throws HttpRefusal {
    return switch (clients.ask(request.through(ownAddress)).join()) {
      case Stamped stamped -> stamped;
      case Page page -> page;
      case Outcome.Failed(String message) when ErrorWord.of(message) == ErrorWord.REFUSED ->
          throw HttpRefusal.noSuchKeyspace();
      case Outcome.Failed(String message) ->
          throw HttpRefusal.told(503, message, "Nothing was changed.");
      case Outcome.Unknown(String message) ->
          throw HttpRefusal.told(
              504, message, "If you repeat it, it gets a new stamp and may replace a later write.");
      case Outcome other -> throw HttpRefusal.of(other);
    };
  }

  /** It has a fixed width, so the higher stamp is also higher as text. */
  static String text(QuorumStamp stamp) {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(stamp.time()) + "-" + hex.toHexDigits(stamp.origin());
  }

  static void setHeaders(HttpCall call, Stamped answer) {
    call.setHeader("Apex-Stamp", text(answer.stamp()));
    call.setHeader("Apex-Sloppy", Boolean.toString(answer.isSloppy()));
  }
}
