import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.BatchStrategies;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Spring's cache on Lettuce and on Jedis. The argument is the port. */
void main(String[] arguments) throws Exception {
  var server = new RedisStandaloneConfiguration("127.0.0.1", Integer.parseInt(arguments[0]));
  LettuceConnectionFactory lettuce = new LettuceConnectionFactory(server);
  lettuce.start();
  check("Lettuce", lettuce);
  lettuce.destroy();
  JedisConnectionFactory jedis = new JedisConnectionFactory(server);
  jedis.start();
  check("Jedis", jedis);
  jedis.destroy();
}

void check(String driver, RedisConnectionFactory factory) throws Exception {
  StringRedisTemplate redis = new StringRedisTemplate(factory);
  var timeToIdle =
      RedisCacheConfiguration.defaultCacheConfig().entryTtl(Duration.ofHours(1)).enableTimeToIdle();
  for (RedisCacheWriter writer :
      List.of(
          RedisCacheWriter.nonLockingRedisCacheWriter(factory),
          RedisCacheWriter.lockingRedisCacheWriter(factory, BatchStrategies.scan(100)))) {
    Cache cache =
        RedisCacheManager.builder(writer).cacheDefaults(timeToIdle).build().getCache("books");
    expect(null, cache.putIfAbsent("a", "one"));
    expect("one", cache.putIfAbsent("a", "other").get());
    redis.expire("books::a", Duration.ofMinutes(1));
    expect("one", cache.get("a", String.class));
    expect(true, redis.getExpire("books::a") > 60);
    expect("loaded", cache.get("b", () -> "loaded"));
    cache.put("c", "three");
    await(() -> cache.get("c") != null);
    cache.evict("c");
    await(() -> cache.get("c") == null);
    redis
        .opsForValue()
        .multiSet(
            IntStream.range(0, 5000)
                .boxed()
                .collect(Collectors.toMap(i -> "books::" + i, i -> "v")));
    cache.clear();
    await(() -> redis.keys("books*").isEmpty());
  }
  String version = RedisCacheManager.class.getPackage().getImplementationVersion();
  IO.println("Spring Data Redis " + version + " on " + driver);
}

/** On Lettuce, the cache does not wait for its writes. */
void await(BooleanSupplier condition) {
  Instant end = Instant.now().plusSeconds(60);
  while (!condition.getAsBoolean()) {
    expect(true, Instant.now().isBefore(end));
  }
}

void expect(Object expected, Object got) {
  if (!Objects.equals(expected, got)) {
    throw new AssertionError("got " + got + ", expected " + expected);
  }
}
