package io.apexkv.bench;

/** How a load talks to ApexKV. */
public enum LoadProtocol {
  /** Binary frames that go to the leader, with answers in any order. */
  BINARY(""),
  /** Binary frames without flags. */
  ORDERED(" ordered"),
  /** Like {@link #BINARY}, but each write is a transaction that sets four keys. */
  TRANSACTIONS(" txn"),
  /** SET and GET of Redis. */
  RESP(" resp"),
  /** Binary frames for a quorum keyspace, to all nodes, with answers in any order. */
  QUORUM(" quorum");

  /** What follows a load's name in a report. */
  public final String suffix;

  LoadProtocol(String suffix) {
    this.suffix = suffix;
  }
}
