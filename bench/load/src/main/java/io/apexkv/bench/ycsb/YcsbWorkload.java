package io.apexkv.bench.ycsb;

import java.util.Map;

/** YCSB's core workloads. Those that add records come last. */
public enum YcsbWorkload {
  A(50, "read", "update", "zipfian"),
  B(95, "read", "update", "zipfian"),
  C(100, "read", "update", "zipfian"),
  F(50, "read", "readmodifywrite", "zipfian"),
  D(95, "read", "insert", "latest"),
  E(95, "scan", "insert", "zipfian");

  /** YCSB's defaults for a record. */
  public static final int FIELDS = 10;

  public static final int FIELD_BYTES = 100;

  /** The exponent of YCSB's Zipfian distributions. */
  public static final double ZIPF = 0.99;

  private final int readPercent;
  private final String read;
  private final String write;
  private final String distribution;

  YcsbWorkload(int readPercent, String read, String write, String distribution) {
    this.readPercent = readPercent;
    this.read = read;
    this.write = write;
    this.distribution = distribution;
  }

  /** The percentage of read-only operations. */
  public int readPercent() {
    return readPercent;
  }

  /** The properties of YCSB's {@code CoreWorkload} that tell the workloads apart. */
  public Map<String, String> properties() {
    return Map.of(
        "readproportion", proportion("read"),
        "scanproportion", proportion("scan"),
        "updateproportion", proportion("update"),
        "insertproportion", proportion("insert"),
        "readmodifywriteproportion", proportion("readmodifywrite"),
        "requestdistribution", distribution,
        "maxscanlength", "100");
  }

  private String proportion(String operation) {
    int percent = operation.equals(write) ? 100 - readPercent : 0;
    return Double.toString((operation.equals(read) ? readPercent : percent) / 100.0);
  }
}
