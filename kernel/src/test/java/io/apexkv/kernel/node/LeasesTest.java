package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.ResultCodes;
import org.junit.jupiter.api.Test;

/** The keys of a lease are renewed, removed and expire together. */
final class LeasesTest extends OneGroupFixture {

  @Test
  void keysLiveAsLongAsTheirLeaseIsRenewed() {
    run("GRANT l - #100");
    long lease = lastIndex();
    assertEquals("THEN #1 #1", run("LEASE l #" + lease + "; PUT_LEASED a 1; PUT_LEASED b 2"));
    for (int i = 0; i < 5; i++) {
      cluster.run(60);
      assertEquals("THEN done", run("LEASE l #" + lease + "; RENEW l #100"));
    }
    assertEquals("THEN 1 2", run("VERSION l #" + lease + "; GET a; GET b"), "no new version");
    cluster.run(120);
    assertEquals("THEN absent absent absent", run("GET l; GET a; GET b"));
    assertEquals("LEASE_ENDED 0", run("LEASE l #" + lease + "; PUT_LEASED a 1"));
    assertEquals("THEN absent", run("RENEW l #100"));
    cluster.assertEqualReplicas(1);
  }

  @Test
  void whatKeepsAKeyInItsLeaseAndWhatTakesItOut() {
    run("GRANT other - #9000");
    run("GRANT l - #9000");
    for (String key : "a b c d e f g".split(" ", -1)) {
      run("LEASE l; PUT_LEASED " + key + " 1");
    }
    run("INCR a #1; APPEND b 1; PUT c 2; EXPIRE d #9000; PERSIST e");
    client.write("f", "2");
    run("LEASE other; PUT_LEASED g 2");
    assertEquals("THEN done", run("REVOKE l"));
    assertEquals(
        "THEN absent absent absent 2 1 1 2 2",
        run("GET l; GET a; GET b; GET c; GET d; GET e; GET f; GET g"));
    assertEquals("THEN absent", run("REVOKE c"), "it belongs to no lease");
    assertEquals("THEN 2", run("GET c"));
  }

  @Test
  void aLaterLeaseWithTheSameNameEndsTheRenewalsOfTheEarlierOne() {
    run("GRANT l - #100");
    long first = lastIndex();
    run("LEASE l; PUT_LEASED a 1");
    run("GRANT l - #9000");
    assertEquals("LEASE_ENDED 0", run("LEASE l #" + first + "; RENEW l #9000"));
    cluster.run(120);
    assertEquals("THEN - absent", run("GET l; GET a"));
  }

  @Test
  void theNameOfALeaseDestroysNoValue() {
    run("PUT a 1");
    run("GRANT l - #9000");
    run("LEASE l; PUT_LEASED b 2");
    assertEquals("NAME_TAKEN 0NAME_TAKEN 0", run("GRANT a - #5") + run("GRANT b - #5"));
    assertEquals("THEN 1 2", run("GET a; GET b"));
  }

  @Test
  void aFullLeaseTakesNoFurtherKeyButNewValues() {
    run("GRANT l - #90000");
    for (int i = 1; i < ResultCodes.LEASE_KEYS; i++) {
      assertEquals("THEN #1", run("LEASE l; PUT_LEASED k" + i + " 1"));
    }
    assertEquals("LEASE_FULL 2", run("LEASE l; PUT_LEASED k1 2; PUT_LEASED more 1"));
    assertEquals("THEN 1 #1", run("LEASE l; GET k1; PUT_LEASED k1 2"));
    assertEquals("THEN done", run("RENEW l #50"));
    cluster.run(100);
    assertEquals("THEN absent absent", run("GET k1; GET k1023"));
    cluster.assertEqualReplicas(1);
  }

  @Test
  void malformedUsesGetASentence() {
    assertTrue(run("PUT_LEASED a 1").endsWith("no LEASE before it names the lease"));
    assertTrue(run("LEASE a; LEASE b").endsWith("a transaction has one LEASE at most"));
    assertTrue(run("PUT a 1; REVOKE l").endsWith("allow no other operation"));
    assertTrue(run("PRESENT l; RENEW l #5; ELSE; GET a").endsWith("allow no other operation"));
    assertTrue(run("GRANT l -").endsWith("a time to live is 1 ms to 100 years, not 0 ms"));
  }

  @Test
  void aSnapshotHasTheLeaseAsItWasAndARestartKnowsItsKeys() {
    use(new MiniCluster(1, 1, Configs.SMALL.but().keptLogBytes(1L << 29).build()));
    run("GRANT l - #3000");
    for (int i = 0; i < 60; i++) {
      run("LEASE l; PUT_LEASED k" + i + " " + "v".repeat(8000));
    }
    TestSnapshots.beginAndHold(cluster, leader, client);
    MiniTransaction.send(client, "RENEW l #90000");
    cluster.run(50);
    assertEquals(lastIndex() - 1, leader.kernel.view(1).appliedIndex(), "it waits for the disk");
    leader.snapshotsHeld = false;
    cluster.await(() -> leader.traced("SNAPSHOT_WRITTEN") == 1, "the snapshot is written");
    cluster.restart(leader);
    use(cluster);
    cluster.await(() -> leader.traced("SNAPSHOT_LOADED") == 1, "the snapshot is loaded");
    cluster.run(4000);
    assertEquals("THEN", run("PRESENT k0; PRESENT k59"));
    run("REVOKE l");
    assertEquals("THEN", run("ABSENT k0; ABSENT k59"));
  }
}
