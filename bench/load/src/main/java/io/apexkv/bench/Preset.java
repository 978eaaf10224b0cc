package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.console.command.UserMistake;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The loads that have names. */
public enum Preset {
  PUT_32("put-32", Shape.of(8, 32, 0)),
  PUT_64("put-64", Shape.of(8, 64, 0)),
  GET_32("get-32", Shape.of(8, 32, 100)),
  PUT_1("put-1", Shape.of(1, 1, 0)),
  GET_1("get-1", Shape.of(1, 1, 100)),
  PUT_MANY("put-many", Shape.ofManyKeys(8, 64, 0)),
  GET_MANY("get-many", Shape.ofManyKeys(8, 64, 100));

  private final String word;
  private final Shape shape;

  Preset(String word, Shape shape) {
    this.word = word;
    this.shape = shape;
  }

  /**
   * What a load is like unless options say otherwise.
   *
   * @param readPercent share of GETs
   */
  public record Shape(int connections, int depth, int readPercent, int keys, int valueBytes) {

    public static Shape of(int connections, int depth, int readPercent) {
      return new Shape(connections, depth, readPercent, 100_000, 256);
    }

    /** So many that no processor's cache holds them. */
    static Shape ofManyKeys(int connections, int depth, int readPercent) {
      return new Shape(connections, depth, readPercent, 5_000_000, 64);
    }

    Load during(int warmUpSeconds, int seconds) {
      return new Load(
          connections,
          depth,
          keys,
          valueBytes,
          readPercent,
          0,
          false,
          0,
          1,
          TimeUnit.SECONDS.toNanos(warmUpSeconds),
          TimeUnit.SECONDS.toNanos(seconds));
    }
  }

  /** As the user writes it. */
  public String word() {
    return word;
  }

  public Shape shape() {
    return shape;
  }

  /** Its load, with so many seconds of warm-up and of measurement. */
  public Load during(int warmUpSeconds, int seconds) {
    return shape.during(warmUpSeconds, seconds);
  }

  /** The load that a user has named. */
  public static Preset named(String name) {
    List<String> words = Arrays.stream(values()).map(Preset::word).toList();
    if (!words.contains(name)) {
      throw new UserMistake(
          "there is no load '" + name + "'.",
          "Expected some of "
              + String.join(", ", words)
              + ", or your own load with --connections, --depth and --read-share.");
    }
    return values()[words.indexOf(name)];
  }

  /** Those that run if none is named: the others take long to write their keys. */
  public static List<Preset> usual() {
    return List.of(PUT_32, PUT_64, GET_32, PUT_1, GET_1);
  }
}
