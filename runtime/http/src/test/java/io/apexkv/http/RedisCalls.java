package io.apexkv.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.server.protocol.redis.RedisSocket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Redis' commands for {@link PartitionsDifferentialTest}: alone, after MULTI, and in pipelines. */
record RedisCalls(RedisSocket redis, Draws draws) {

  /** {@code $k} is a key, {@code $v} a value, and {@code $n(...)} repeats its words. */
  private static final List<String> ON_KEYS =
      List.of(
          ("GET $k|SET $k $v|SET $k $v NX|SET $k $v XX GET|SET $k $v EX 3600000|SET $k $v KEEPTTL"
                  + "|SETNX $k $v|SETEX $k 3600000 $v|PSETEX $k 3600000 $v|GETSET $k $v|GETDEL $k"
                  + "|GETEX $k PERSIST|GETEX $k EX 3600000|APPEND $k 0|STRLEN $k|GETRANGE $k 1 2"
                  + "|SUBSTR $k 0 0|SETRANGE $k 1 7|TYPE $k|INCR $k|DECR $k|INCRBY $k 2|DECRBY $k 2"
                  + "|INCRBYFLOAT $k 1|MGET $n($k)|MSET $n($k $v)|MSETNX $n($k $v)|DEL $n($k)"
                  + "|UNLINK $k $k|EXISTS $n($k)|TOUCH $n($k)|RENAME $k $k|RENAMENX $k $k"
                  + "|COPY $k $k|COPY $k $k REPLACE|EXPIRE $k 3600000|EXPIRE $k 3600000 NX"
                  + "|PEXPIRE $k 3600000 XX|EXPIREAT $k 4000000000|PEXPIREAT $k 4000000000000"
                  + "|TTL $k|PTTL $k|EXPIRETIME $k|PEXPIRETIME $k|PERSIST $k")
              .split("\\|"));

  /** They have a call of their own below, name no key, or are transactions on one key. */
  private static final String OTHERS =
      "MULTI|EXEC|DISCARD|WATCH|UNWATCH|SCAN|KEYS|DBSIZE|FLUSHALL|FLUSHDB|EVAL|EVALSHA|SCRIPT|QUIT"
          + "|RESET|AUTH|PING|ECHO|TIME|HELLO|SELECT|CLIENT|INFO|COMMAND|CONFIG|APEXKV|CLUSTER";

  List<Callable<String>> all() throws IOException {
    assertEquals(
        List.of(),
        words(redis.call("COMMAND LIST").toUpperCase(Locale.ROOT))
            .filter(name -> !name.matches(OTHERS))
            .filter(name -> ON_KEYS.stream().noneMatch(form -> form.startsWith(name + " ")))
            .toList(),
        "give each command a form");
    List<Callable<String>> calls = new ArrayList<>();
    ON_KEYS.forEach(form -> calls.add(() -> pipeline(List.of(form))));
    for (int i = 0; i < 4; i++) {
      calls.add(() -> pipeline(some(40)));
      calls.add(() -> multi(List.of("MULTI"), "EXEC"));
    }
    calls.add(() -> multi(List.of("WATCH $k $k", "SET $k $v", "MULTI"), "EXEC"));
    calls.add(() -> multi(List.of("WATCH $k", "UNWATCH", "MULTI"), "DISCARD"));
    calls.add(() -> "KEYS: " + words(redis.call("KEYS " + draws.prefix() + "*")).sorted().toList());
    calls.add(() -> pipeline(List.of("DBSIZE")));
    calls.add(() -> pipeline(List.of(draws.oneOf(List.of("FLUSHDB", "FLUSHALL")), "DBSIZE")));
    calls.add(this::scan);
    calls.add(this::largeBatch);
    return calls;
  }

  private List<String> some(int most) {
    int count = 1 + draws.random().nextInt(most);
    return Stream.generate(() -> draws.oneOf(ON_KEYS)).limit(count).toList();
  }

  private String multi(List<String> before, String end) throws IOException {
    return pipeline(Stream.of(before, some(12), List.of(end)).flatMap(List::stream).toList());
  }

  private String largeBatch() throws IOException {
    List<String> keys = IntStream.range(0, 2000).mapToObj(i -> "batch" + i).toList();
    String all = String.join(" ", keys);
    return "batch: "
        + redis.call("MSET " + String.join(" v ", keys) + " v")
        + redis.call("MSETNX " + String.join(" w ", keys) + " w")
        + redis.call("MGET " + all).hashCode()
        + redis.call("EXISTS " + all)
        + redis.call("DEL " + all);
  }

  private String scan() throws IOException {
    TreeSet<String> keys = new TreeSet<>();
    String cursor = "0";
    do {
      List<String> page = words(redis.call("SCAN " + cursor + " MATCH k* COUNT 20")).toList();
      cursor = page.getFirst();
      keys.addAll(page.subList(1, page.size()));
    } while (!cursor.equals("0"));
    return "SCAN: " + keys;
  }

  private String pipeline(List<String> forms) throws IOException {
    List<String> commands = forms.stream().map(this::fill).toList();
    redis.send(
        commands.stream()
            .map(each -> RedisSocket.array(each.split(" ")))
            .collect(Collectors.joining()));
    List<String> results = new ArrayList<>();
    for (String command : commands) {
      results.add(command + ": " + withoutTimes(redis.reply()));
    }
    return String.join("\n", results);
  }

  private String fill(String form) {
    String repeated =
        Pattern.compile(" \\$n\\((.*)\\)")
            .matcher(form)
            .replaceAll(_ -> " $1".repeat(draws.oneOf(List.of(1, 2, 5, 100))));
    return Pattern.compile("\\$[kv]")
        .matcher(repeated)
        .replaceAll(word -> word.group().equals("$k") ? draws.key() : draws.value());
  }

  /** TTLs and dates have at least four digits. */
  static String withoutTimes(String text) {
    return text.replaceAll("(?<![\\d\"])\\d{4,}", "#");
  }

  private static Stream<String> words(String reply) {
    return Pattern.compile("\"([^\"]*)\"")
        .matcher(reply)
        .results()
        .map((MatchResult it) -> it.group(1));
  }
}
