package io.apexkv.http;

import io.apexkv.client.FailedException;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.wire.ScanRange;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/kv?prefix=}: keys in order, a bounded part with each request. */
final class ListEndpoint {

  static final String PATH = "/v1/kv";

  /** Each may bring a value of 1 MiB. */
  private static final int PAGES_AT_ONCE = 4;

  private final Quota lists = new Quota(4, "lists of keys");

  /** Without a leader, waiting lists of the default keyspace take all the places above. */
  private final Quota quorumLists = new Quota(4, "lists of quorum keyspaces");

  private final KeyClients clients;
  private final QuorumKeys quorumKeys;

  ListEndpoint(KeyClients clients, String ownAddress) {
    this.clients = clients;
    quorumKeys = new QuorumKeys(clients, ownAddress);
  }

  void answer(HttpCall call) throws IOException, HttpRefusal {
    QueryString query =
        new QueryString(
            call, "prefix", "from", "to", "limit", "reverse", "keys", QueryString.KEYSPACE);
    boolean isQuorum = QueryString.namesQuorumKeyspace(call);
    boolean isBackwards = query.flag("reverse");
    boolean keysOnly = query.flag("keys");
    int limit = limit(query);
    call.rights().requireRange(query.key("prefix"), query.key("from"), query.key("to"));
    Scan scan = Scan.prefix(query.key("prefix")).from(query.key("from")).to(query.key("to"));
    scan = isBackwards ? scan.backwards() : scan;
    scan = keysOnly ? scan.keysOnly() : scan;
    try (Quota.Claim claim = (isQuorum ? quorumLists : lists).claim(call.connection())) {
      claim.take();
      FirstKeys first = new FirstKeys(isBackwards, limit);
      if (isQuorum) {
        first.add(quorumKeys.page(call, query.keyspace(), scan.limit(limit)));
      } else {
        read(call, scan.limit(limit), first);
      }
      byte[] rest = first.rest();
      StreamedAnswer answer = call.stream("application/json");
      answer.object(
          json -> {
            json.writeArrayPropertyStart("items");
            first.items().forEach(item -> write(json, item, keysOnly, isQuorum));
            json.writeEndArray();
            if (rest != null) {
              String bound = isBackwards ? "to" : "from";
              json.writeStringProperty("next", PATH + "?" + query.with(bound, rest));
            }
          });
      answer.end();
    }
  }

  private static int limit(QueryString query) throws HttpRefusal {
    String expected = "1 to " + ScanRange.MOST_KEYS + ". For more keys, follow the link in next";
    String text = query.matching("limit", "[1-9][0-9]{0,8}", expected);
    int limit = text == null ? ScanRange.MOST_KEYS : Integer.parseInt(text);
    if (limit > ScanRange.MOST_KEYS) {
      throw query.invalid("limit", expected);
    }
    return limit;
  }

  private void read(HttpCall call, Scan scan, FirstKeys first) throws HttpRefusal {
    List<Long> groups = groups(scan);
    for (List<Long> some : groups.stream().gather(Gatherers.windowFixed(PAGES_AT_ONCE)).toList()) {
      Scan narrowed = first.narrow(scan);
      for (var asked : some.stream().map(group -> ask(group, narrowed)).toList()) {
        Outcome outcome = asked.join();
        if (!(outcome instanceof Page page)) {
          throw HttpRefusal.of(outcome);
        }
        first.add(page);
      }
    }
    if (!groups.isEmpty()) {
      clients.confirm(call, groups.getLast());
    }
  }

  private List<Long> groups(Scan scan) throws HttpRefusal {
    try {
      return clients.direct().groups(scan);
    } catch (FailedException failed) {
      throw HttpRefusal.of(failed);
    }
  }

  private CompletableFuture<Outcome> ask(long group, Scan scan) {
    return clients.ask(ClientRequest.scan(group, scan));
  }

  private static void write(JsonGenerator json, KeyValue item, boolean keysOnly, boolean isQuorum) {
    json.writeStartObject();
    StreamedAnswer.bytes(json, "key", item.key());
    if (!keysOnly) {
      StreamedAnswer.bytes(json, "value", item.value());
      if (isQuorum) {
        json.writeStringProperty("stamp", QuorumKeys.text(item.stamp()));
      } else {
        json.writeNumberProperty("version", item.version());
      }
    }
    json.writeEndObject();
  }
}
