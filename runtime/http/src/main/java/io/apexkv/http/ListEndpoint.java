package io.apexkv.http;

import io.apexkv.client.FailedException;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.KeyValue;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Page;
import io.apexkv.client.core.Scan;
import io.apexkv.kernel.wire.ScanRange;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/kv?prefix=}: keys in order, a bounded part with each request. */
final class ListEndpoint {

  static final String PATH = "/v1/kv";

  /** The client's thread merges each page as it arrives, so these do not pile up on the heap. */
  private static final int PAGES_AT_ONCE = 128;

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
        List<Long> groups = groups(scan);
        int pageKeys = pageKeys(limit, groups.size());
        read(groups, scan.limit(pageKeys), first);
        if (first.isCutBy(pageKeys)) { // keys with one hash tag are all in one group
          first = new FirstKeys(isBackwards, limit);
          read(groups, scan.limit(limit), first);
        }
        if (!groups.isEmpty()) {
          clients.confirm(call, groups.getLast());
        }
      }
      Collection<KeyValue> items = first.items();
      byte[] rest = first.rest();
      StreamedAnswer answer = call.stream("application/json");
      answer.object(
          json -> {
            json.writeArrayPropertyStart("items");
            items.forEach(item -> write(json, item, keysOnly, isQuorum));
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

  /** A group's share of an answer, plus four standard deviations. */
  private static int pageKeys(int limit, int groups) {
    double share = (double) limit / Math.max(1, groups);
    return (int) Math.min(limit, share + 4 * Math.sqrt(share) + 4);
  }

  private void read(List<Long> groups, Scan scan, FirstKeys first) throws HttpRefusal {
    for (List<Long> some : groups.stream().gather(Gatherers.windowFixed(PAGES_AT_ONCE)).toList()) {
      Scan narrowed = first.narrow(scan);
      List<CompletableFuture<Optional<Outcome>>> failures =
          some.stream().map(group -> ask(group, narrowed, first)).toList();
      for (var failure : failures.reversed()) { // waits about once
        if (failure.join().isPresent()) {
          throw HttpRefusal.of(failure.join().orElseThrow());
        }
      }
    }
  }

  private List<Long> groups(Scan scan) throws HttpRefusal {
    try {
      return clients.direct().groups(scan);
    } catch (FailedException failed) {
      throw HttpRefusal.of(failed);
    }
  }

  /** Adds a group's page; the result is the outcome if that is no page. */
  private CompletableFuture<Optional<Outcome>> ask(long group, Scan scan, FirstKeys first) {
    return clients
        .ask(ClientRequest.scan(group, scan))
        .thenApply(
            outcome -> {
              if (!(outcome instanceof Page page)) {
                return Optional.of(outcome);
              }
              first.add(page);
              return Optional.empty();
            });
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
