package io.apexkv.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.ZRangeParams;

/**
 * The YCSB binding for Redis, with one Jedis connection per thread. {@code redis.servers} has the
 * address. A record is a hash, and a sorted set indexes a table's keys for scans.
 */
@SuppressWarnings("NullAway.Init") // YCSB calls init first
public final class RedisBinding extends Binding {

  /** Redis may not respond while it syncs a rewritten AOF. */
  private static final int TIMEOUT_MILLIS = 60_000;

  private Jedis redis;

  public RedisBinding() {
    super("redis");
  }

  @Override
  void connect(String address) {
    redis =
        new Jedis(
            HostAndPort.from(address),
            DefaultJedisClientConfig.builder().socketTimeoutMillis(TIMEOUT_MILLIS).build());
  }

  @Override
  Map<String, byte[]> record(String table, String key) {
    return named(redis.hgetAll(hash(table, key)));
  }

  @Override
  List<Map<String, byte[]>> records(String table, String firstKey, int count) {
    List<String> keys =
        redis.zrange(table, ZRangeParams.zrangeByLexParams("[" + firstKey, "+").limit(0, count));
    List<Response<Map<byte[], byte[]>>> answers;
    try (Pipeline all = redis.pipelined()) {
      answers = keys.stream().map(key -> all.hgetAll(hash(table, key))).toList();
    }
    return answers.stream().map(answer -> named(answer.get())).toList();
  }

  @Override
  @SuppressWarnings("ArrayAsKeyOfSetOrMap") // as Jedis wants it
  void write(String table, String key, Map<String, byte[]> fields, boolean isNew) {
    Map<byte[], byte[]> values = HashMap.newHashMap(fields.size());
    fields.forEach((field, value) -> values.put(field.getBytes(UTF_8), value));
    if (!isNew) {
      redis.hset(hash(table, key), values);
      return;
    }
    try (Transaction both = redis.multi()) {
      List<Response<Long>> answers =
          List.of(both.hset(hash(table, key), values), both.zadd(table, 0, key));
      both.exec();
      answers.forEach(Response::get); // throws if Redis rejected a command
    }
  }

  @Override
  void remove(String table, String key) {
    try (Transaction both = redis.multi()) {
      List<Response<Long>> answers = List.of(both.del(hash(table, key)), both.zrem(table, key));
      both.exec();
      answers.forEach(Response::get);
    }
  }

  private static byte[] hash(String table, String key) {
    return (table + "/" + key).getBytes(UTF_8);
  }

  private static Map<String, byte[]> named(Map<byte[], byte[]> hash) {
    Map<String, byte[]> record = HashMap.newHashMap(hash.size());
    hash.forEach((field, value) -> record.put(new String(field, UTF_8), value));
    return record;
  }

  @Override
  public void cleanup() {
    redis.close();
  }
}
