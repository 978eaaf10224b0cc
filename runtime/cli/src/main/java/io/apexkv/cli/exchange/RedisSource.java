package io.apexkv.cli.exchange;

import io.apexkv.cli.exchange.RedisConnection.RedisReply;
import io.apexkv.cli.exchange.SkippedItem.Cause;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.credentials.Loopback;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.Limits;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the strings of one database of a running Redis. It only reads. For each page of a SCAN, it
 * asks for types and lengths first, so that it fetches a bounded number of bytes at a time.
 */
final class RedisSource implements ImportSource {

  private static final String PAGE_KEYS = "512";
  private static final int BATCH_BYTES = 2 << 20;
  private static final int SHORT_REPLY_BYTES = 64;
  private static final long ABSENT = -2;
  private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d{1,9}):keys=(\\d{1,18})");

  private record SizedKey(byte[] key, long valueBytes) {}

  private final RedisUrl url;
  private final RedisConnection link;
  private final String keyspace;
  private final Duration timeout;
  private final boolean allowsStale;
  private long scanned;
  private long keys;

  private RedisSource(
      RedisUrl url, RedisConnection link, String keyspace, Duration timeout, boolean allowsStale) {
    this.timeout = timeout;
    this.allowsStale = allowsStale;
    this.url = url;
    this.link = link;
    this.keyspace = keyspace;
  }

  /**
   * Connects, logs in, and chooses the database.
   *
   * @throws UserMistake if any of that fails
   */
  static RedisSource open(
      RedisUrl url,
      RedisTlsOptions tls,
      boolean allowsPlainText,
      String keyspace,
      Duration timeout,
      boolean allowsStale) {
    boolean isLoopbackOnly = url.password() != null && !url.hasTls() && !allowsPlainText;
    if (isLoopbackOnly && Loopback.excludes(url.toString())) {
      throw exposedPassword(url);
    }
    try {
      RedisConnection link = RedisConnection.connect(url, tls, timeout);
      try {
        if (isLoopbackOnly && !link.isLoopback()) { // the name has other addresses too
          throw exposedPassword(url);
        }
        logIn(url, link);
      } catch (IOException | UserMistake failed) {
        link.close();
        throw failed;
      }
      return new RedisSource(url, link, keyspace, timeout, allowsStale);
    } catch (IOException failed) {
      String reason =
          failed instanceof UnknownHostException ? "the host is unknown" : failed.getMessage();
      throw new UserMistake(
          Reachable.CANNOT_CONNECT,
          "can't read Redis at " + url + ": " + reason + ".",
          url.hasTls()
              ? "Check the address and --redis-cacert. If Redis requires a client certificate, give"
                  + " --redis-cert and --redis-key."
              : "Check the address. If it needs TLS, write rediss://.");
    }
  }

  private static UserMistake exposedPassword(RedisUrl url) {
    return new UserMistake(
        "Redis at " + url + ": " + Loopback.ONLY + ".",
        "Write rediss://, or accept the risk with --allow-plain-text.");
  }

  private static void logIn(RedisUrl url, RedisConnection link) throws IOException {
    String password = url.password();
    String howToLogIn =
        "Check the user. Give the password with --password-file, or in the variable REDISCLI_AUTH.";
    if (password != null) {
      RedisReply reply =
          url.user().isEmpty()
              ? link.ask("AUTH", password)
              : link.ask("AUTH", url.user(), password);
      if (reply.isError()) { // some errors repeat the arguments
        String reason = reply.text().replace(password, "...");
        throw new UserMistake(
            "Redis refuses the login: " + JsonLineFields.shown(reason) + ".", howToLogIn);
      }
    }
    if (link.ask("PING").text().startsWith("NOAUTH")) {
      throw new UserMistake("Redis at " + url + " needs a password.", howToLogIn);
    }
    if (database(url) != 0) {
      RedisReply reply = link.ask("SELECT", Integer.toString(database(url)));
      if (reply.isError()) {
        throw new UserMistake(
            "Redis refuses database " + database(url) + ": " + shown(reply) + ".",
            "Check the number at the end of the address.");
      }
    }
  }

  private static int database(RedisUrl url) {
    return Objects.requireNonNullElse(url.database(), 0);
  }

  private static String shown(RedisReply reply) {
    return ValueText.excerpt(reply.bytes());
  }

  @Override
  public void read(Receiver receiver) throws IOException {
    try {
      RedisReply info = link.ask("INFO");
      RedisReplication before = new RedisReplication(info.text());
      boolean needsMaster = before.isReplica() && !allowsStale;
      if (needsMaster) {
        before.awaitMaster(link, timeout);
      }
      survey(needsMaster ? link.ask("INFO") : info, receiver);
      String cursor = "0";
      do {
        RedisReply page = link.ask("SCAN", cursor, "COUNT", PAGE_KEYS);
        if (page.type() != '*' || page.number() != 2) {
          throw new IOException("it refuses SCAN: " + shown(page));
        }
        cursor = link.read(SHORT_REPLY_BYTES).text();
        fetch(strings(readKeys(receiver), receiver), receiver);
      } while (!cursor.equals("0"));
      if (needsMaster && !RedisReplication.of(link).follows(before)) {
        String problem = "this replica has lost its master meanwhile; import from the master";
        receiver.skipped(new SkippedItem(Cause.CUT_OFF, "", null, problem));
      }
    } catch (IOException failed) {
      throw new IOException("can't read Redis at " + url + ": " + failed.getMessage(), failed);
    }
  }

  /** Reports the databases and cluster nodes that a SCAN of this database does not cover. */
  private void survey(RedisReply info, Receiver receiver) {
    if (info.isError()) {
      String problem =
          "Redis refuses INFO, so it may be a stale replica, or have more keys in other databases"
              + " or nodes; give its user +info";
      receiver.skipped(new SkippedItem(Cause.UNREAD, "", null, problem));
      return;
    }
    if (info.text().contains("cluster_enabled:1")) {
      String problem = "this is one node of a Redis Cluster; import from each of its masters";
      receiver.skipped(new SkippedItem(Cause.UNREAD, "", null, problem));
    }
    for (Matcher row = DATABASE.matcher(info.text()); row.find(); ) {
      int database = Integer.parseInt(row.group(1));
      long count = Long.parseLong(row.group(2));
      String problem =
          "it has %s; to import that database, end the address with /%d"
              .formatted(Amounts.count(count, "key"), database);
      if (database == database(url)) {
        keys = count;
      } else if (url.database() == null) { // the user may think that all databases are read
        receiver.skipped(new SkippedItem(Cause.UNREAD, "database " + database, null, problem));
      } else {
        receiver.note("database " + database + " is not read: " + problem);
      }
    }
  }

  private List<byte[]> readKeys(Receiver receiver) throws IOException {
    List<byte[]> page = new ArrayList<>();
    for (long left = link.read(0).number(); left > 0; left--) {
      RedisReply key = link.read(Limits.MAX_KEY_BYTES);
      scanned++;
      if (key.number() > Limits.MAX_KEY_BYTES) {
        receiver.skipped(
            SkippedItem.tooLarge("", key.bytes(), "key", key.number(), Limits.MAX_KEY_BYTES));
      } else {
        page.add(key.bytes());
      }
    }
    return page;
  }

  private List<SizedKey> strings(List<byte[]> page, Receiver receiver) throws IOException {
    for (byte[] key : page) {
      link.send("TYPE", key);
      link.send("STRLEN", key);
    }
    List<SizedKey> strings = new ArrayList<>();
    for (byte[] key : page) {
      RedisReply type = link.read(SHORT_REPLY_BYTES);
      RedisReply length = link.read(SHORT_REPLY_BYTES);
      if (type.isError()) {
        receiver.skipped(refused(key, type));
      } else if (!type.text().equals("string") && !type.text().equals("none")) {
        String problem = "it is a " + type.text() + ", and ApexKV has only strings";
        receiver.skipped(new SkippedItem(Cause.REDIS_TYPE, "", key, problem));
      } else if (length.number() > ClientRequest.MAX_VALUE_BYTES) {
        receiver.skipped(tooLarge(key, length));
      } else {
        strings.add(new SizedKey(key, length.number()));
      }
    }
    return strings;
  }

  private void fetch(List<SizedKey> strings, Receiver receiver) throws IOException {
    for (int from = 0, to = 0; from < strings.size(); from = to) {
      for (long bytes = 0; to < strings.size() && bytes < BATCH_BYTES; to++) {
        link.send("GET", strings.get(to).key());
        link.send("PTTL", strings.get(to).key());
        bytes += strings.get(to).valueBytes();
      }
      // The receiver may block on the cluster, so read all TTLs first, before they go stale.
      List<PortableEntry> batch = new ArrayList<>();
      for (SizedKey string : strings.subList(from, to)) {
        readValue(string.key(), batch, receiver);
      }
      batch.forEach(key -> receiver.key("", key));
    }
  }

  /** A key that is gone by now is no loss: Redis does not have it either. */
  private void readValue(byte[] key, List<PortableEntry> batch, Receiver receiver)
      throws IOException {
    RedisReply value = link.read(ClientRequest.MAX_VALUE_BYTES);
    RedisReply millis = link.read(SHORT_REPLY_BYTES);
    if (value.isError() || millis.isError()) {
      receiver.skipped(refused(key, value.isError() ? value : millis));
    } else if (value.number() > ClientRequest.MAX_VALUE_BYTES) {
      receiver.skipped(tooLarge(key, value));
    } else if (value.number() >= 0 && millis.number() != ABSENT) {
      Instant expiry = millis.number() < 0 ? null : Instant.now().plusMillis(millis.number());
      batch.add(new PortableEntry(keyspace, key, value.bytes(), expiry));
    }
  }

  private static SkippedItem refused(byte[] key, RedisReply error) {
    return new SkippedItem(Cause.UNREAD, "", key, "Redis answers " + shown(error));
  }

  private static SkippedItem tooLarge(byte[] key, RedisReply length) {
    return SkippedItem.tooLarge("", key, "value", length.number(), ClientRequest.MAX_VALUE_BYTES);
  }

  @Override
  public long done() {
    return scanned;
  }

  @Override
  public long all() {
    return keys;
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
