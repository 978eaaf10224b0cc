package io.apexkv.kernel.node;

/** What tests of one group begin with: its servers, its leader, and a client of that leader. */
abstract class OneGroupFixture {

  MiniCluster cluster;
  MiniServer leader;
  MiniClient client;

  OneGroupFixture() {
    this(new MiniCluster(3, 1));
  }

  OneGroupFixture(MiniCluster first) {
    use(first);
  }

  final void use(MiniCluster other) {
    cluster = other;
    leader = cluster.elect(1);
    client = new MiniClient(cluster, leader, 1);
  }

  final String run(String text) {
    return MiniTransaction.run(client, text);
  }

  final long lastIndex() {
    return leader.kernel.view(1).lastIndex();
  }
}
