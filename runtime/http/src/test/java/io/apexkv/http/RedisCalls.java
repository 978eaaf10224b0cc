package io.apexkv.http;

import io.apexkv.server.protocol.redis.RedisSocket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Redis' commands for {@link PartitionsDifferentialTest}: alone, after MULTI, and in pipelines. */
record RedisCalls(RedisSocket redis, Draws draws, Set<String> used)
    implements PartitionsDifferentialTest.Calls {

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
                  + "|TTL $k|PTTL $k|EXPIRETIME $k|PEXPIRETIME $k|PERSIST $k"
                  + "|SET $k $v PX 3600000|SET $k $v EXAT 4000000000"
                  + "|EVALSHA f4a7da3e5d8ea3b46642af08427151cae0190400 1 $k 2" // increments
                  + "|EVALSHA c3f8721cbb97f72bc19e972846bd7aaf91901658 1 $k $v" // releases
                  + "|EVALSHA f335028e570b0f7f958d558097d9857b8dd9b09b 1 $k $v 3600000"
                  + " 1") // extends
              .split("\\|"));

  /** They use no key. EVAL is EVALSHA with a script's text. */
  private static final String LEFT_OUT =
      "EVAL|SCRIPT|QUIT|RESET|AUTH|PING|ECHO|TIME|HELLO|SELECT|CLIENT|INFO|COMMAND|CONFIG|APEXKV"
          + "|CLUSTER";

  @Override
  public List<String> unused() throws IOException {
    return words(redis.call("COMMAND LIST").toUpperCase(Locale.ROOT))
        .filter(name -> !used.contains(name) && !name.matches(LEFT_OUT))
        .toList();
  }

  @Override
  public List<Callable<String>> all() {
    List<Callable<String>> calls = new ArrayList<>();
    ON_KEYS.forEach(form -> calls.add(() -> pipeline(List.of(form))));
    for (int i = 0; i < 4; i++) {
      calls.add(() -> pipeline(some(40)));
      calls.add(() -> multi(List.of("MULTI"), "EXEC"));
    }
    calls.add(() -> multi(List.of("WATCH $k $k", "SET $k $v", "MULTI"), "EXEC"));
    calls.add(() -> multi(List.of("WATCH $k", "UNWATCH", "MULTI"), "DISCARD"));
    calls.add(() -> "KEYS: " + words(call("KEYS " + draws.prefix() + "*")).sorted().toList());
    calls.add(() -> pipeline(List.of("DBSIZE")));
    calls.add(() -> pipeline(List.of("FLUSHDB", "DBSIZE", "MSET $n($k $v)")));
    calls.add(() -> pipeline(List.of("FLUSHALL", "DBSIZE", "MSET $n($k $v)")));
    calls.add(this::text);
    calls.add(this::scan);
    calls.add(this::largeBatch);
    return calls;
  }

  private String call(String command) throws IOException {
    used.add(command.split(" ")[0]);
    return redis.call(command);
  }

  /** The text protocol sorts keys only within each group. */
  private String text() throws IOException {
    List<String> replies = new ArrayList<>();
    for (String form : List.of("SET $k $v", "GET $k", "DEL $k", "KEYS k")) {
      redis.send(fill(form) + "\n");
      replies.addAll(Stream.of(redis.line().strip().split(" ")).sorted().toList());
    }
    return "text: " + replies;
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
      List<String> page = words(call("SCAN " + cursor + " MATCH k* COUNT 20")).toList();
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
      used.add(command.split(" ")[0]);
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
