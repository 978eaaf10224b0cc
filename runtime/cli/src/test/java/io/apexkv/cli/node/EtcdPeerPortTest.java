package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.node.Deployment.Instance;
import io.apexkv.cli.users.UserClient;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.Secret;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plain peer port of {@code as-etcd}, before and after {@code auth enable}. */
@Tag("full")
@Tag("long")
@Timeout(600)
class EtcdPeerPortTest {
  private static final String[] GET = {"cli", "--keyspace=etcd", "-c", "GET secret"};

  @TempDir Path root;

  @Test
  void anOldUserTableClosesItsPortAndKeepsItsMembers() throws Exception {
    try (EtcdDeployment cluster = new EtcdDeployment(root)) {
      String token = Secrets.newToken();
      cluster.renew(1);
      Instance first = cluster.members.getFirst();
      cluster.start(first);
      cluster.put(first, "secret", "swordfish");
      cluster.call(first, "auth/user/add", "{'name':'root','password':'pw'}");
      cluster.call(first, "auth/user/grant", "{'user':'root','role':'root'}");
      NodeConnector.configure(_ -> NodeDialer.PLAIN.asMember()); // until the next command
      try (ClusterLink link = ClusterLink.await(List.of(first.address), "etcd")) {
        // All that 'auth enable' of release 0.2.0 has stored.
        RoleRow enabled = new RoleRow(EtcdNames.authEnabled(link.keyspace()), List.of());
        UserClient users = new UserClient(List.of(first.address));
        // A command reads a password only from its variable.
        List<Secret> secrets = List.of(Secrets.ofToken(token));
        users.change(
            table ->
                table
                    .with(enabled)
                    .with(table.newUser("anna").withRoles(List.of("admin")).withSecrets(secrets)));
      }
      Deployment.stop(cluster.members);
      cluster.start(first);
      cluster.logIn("root", "pw");
      Deployment.await(() -> cluster.apex(GET).says("may not read"));
      Deployment.await(() -> cluster.apex("status").says("can pose as a member"));
      String file = root.resolve("backup").toString();
      cluster.apex("backup", file).ended(64);
      cluster.apex("keyspace", "drop", "etcd", "--yes").ended(64);
      cluster.apex("user", "add", "eve", "--role=admin").ended(64);
      String login = "--token-file=" + Files.writeString(root.resolve("token"), token);
      cluster.apex("backup", file, login).ended(0);
      cluster.apex("user", "revoke", "default", "admin", login).said("must keep its permissions");

      Instance second = cluster.newInstance();
      cluster.members.add(second);
      cluster.founders.add(second); // so it starts as "new", and was not added
      String refusal = assertThrows(IOException.class, () -> cluster.start(second)).toString();
      assertTrue(refusal.replaceAll("\\s+", " ").contains("etcdctl member add"), refusal);
      cluster.founders.remove(second);
      cluster.admit(second);
      cluster.start(second);

      Deployment.stop(cluster.members);
      second.address = Deployment.freeAddress();
      cluster.startAll(cluster.members);
      for (Instance member : List.of(first, second)) {
        assertEquals(Map.of("secret", "swordfish"), cluster.read(member, Set.of()));
      }
      cluster.apex(GET).said("may not read");

      Deployment.stop(List.of(second));
      String[] refound = {"refound", "--lost=2", "--accept-loss"};
      Deployment.await(() -> cluster.apex(refound).says("give --user root"));
      cluster.apex("refound", "--lost=2", "--accept-loss", login).ended(0);
      cluster.call(first, "auth/disable", "{}");
      Deployment.await(() -> cluster.apex(GET).says("swordfish"));
    }
  }

  @Test
  void aLostMemberGetsEtcdsAdvice() {
    assertEquals(
        "If it is lost, stop this member, run 'etcdctl member remove' and 'etcdctl member add', and"
            + " start it with an empty directory and --initial-cluster-state existing. Or wait.",
        NodeCommand.withEtcdAdvice(
            "If it is lost, run 'apex server replace 2 --servers 10.0.0.1:2380'; then this node"
                + " joins under a new id. Or wait."));
  }
}
