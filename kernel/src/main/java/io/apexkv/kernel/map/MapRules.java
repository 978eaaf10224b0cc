package io.apexkv.kernel.map;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap.Policy;
import io.apexkv.kernel.map.ServerRow.State;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * Grants or refuses what people ask of the map. A change that is repeated is granted again, and
 * changes nothing. No change moves a partition: the rebalancer does that afterwards.
 *
 * <pre>
 *            Leave     Stay      Replace, if it does not answer
 *   MEMBER   LEAVING   MEMBER    LOST
 *   LEAVING  LEAVING   MEMBER    LOST
 *   LOST     LOST      refused   LOST
 *   gone     gone      refused   gone
 * </pre>
 */
public final class MapRules {

  /**
   * The answer to a change.
   *
   * @param map the same object as before if the change was refused or changed nothing
   * @param refusal empty if the change was granted; else what is wrong and what to do, in ASCII
   */
  public record Verdict(ClusterMap map, String refusal) {}

  private static final int MAX_PORT = 0xFFFF;

  private MapRules() {}

  public static Verdict apply(ClusterMap map, MapChange change, Liveness.Seen seen) {
    return switch (change) {
      case MapChange.Join join -> join(map, join);
      case MapChange.Leave leave -> leave(map, leave.server(), seen);
      case MapChange.Stay stay -> stay(map, stay.server());
      case MapChange.Replace replace -> replace(map, replace.server(), seen);
      case MapChange.GiveUp giveUp -> giveUp(map, giveUp, seen);
      case MapChange.Relabel relabel -> relabel(map, relabel);
      case MapChange.Move move -> move(map, move);
      case MapChange.SetPolicy set -> setPolicy(map, set.policy().withFlags(map.policy().flags()));
      case MapChange.EnableCrossPartitionTransactions _ -> enableTransactions(map);
      case MapChange.CreateKeyspace create -> KeyspaceRules.create(map, create.settings(), seen);
      case MapChange.DropKeyspace drop -> KeyspaceRules.drop(map, drop.id());
    };
  }

  private static Verdict join(ClusterMap map, MapChange.Join join) {
    if (join.token() == 0) {
      return new Verdict(map, "the token of a join is 0; choose a random one");
    }
    for (ServerRow server : map.servers()) {
      if (server.token() == join.token()) {
        return granted(map);
      }
    }
    String problem = problemOfJoin(map, join);
    if (!problem.isEmpty()) {
      return new Verdict(map, problem);
    }
    int id = map.highestServer() + 1;
    ServerRow server =
        new ServerRow(
            id, join.address(), join.zone(), join.virtualNodes(), State.MEMBER, join.token());
    Assignment mapGroup = map.assignment(ClusterMap.GROUP);
    List<Row> target = new ArrayList<>(mapGroup.target());
    target.add(Row.learner(id, id));
    return granted(map.with(server).with(mapGroup.withTarget(target, Assignment.Reason.COPIES)));
  }

  /** Another server may still have the address in the map: two can swap theirs. */
  private static Verdict move(ClusterMap map, MapChange.Move move) {
    ServerRow server = map.server(move.server());
    if (server == null) {
      return noSuchServer(map, move.server());
    }
    String problem = problemOfAddress(move.address());
    if (server.state() == State.LOST) {
      problem = "server " + server.id() + " was declared lost; let it join as a new server";
    }
    return !problem.isEmpty() || server.address().equals(move.address())
        ? new Verdict(map, problem)
        : granted(map.with(server.at(move.address(), true)));
  }

  private static String problemOfAddress(String address) {
    if (!isAddress(address)) {
      return "the address is invalid; expected host:port in at most "
          + ServerRow.MAX_ADDRESS_LENGTH
          + " ASCII characters, for example 10.0.0.4:7001";
    }
    if (address.startsWith("0.0.0.0:") || address.startsWith("[::]:")) {
      return "nobody can connect to "
          + address
          + "; give the address at which others reach the server";
    }
    return "";
  }

  private static String problemOfJoin(ClusterMap map, MapChange.Join join) {
    String problem = problemOfAddress(join.address());
    if (!problem.isEmpty()) {
      return problem;
    }
    for (ServerRow server : map.servers()) {
      if (server.state() != State.LOST && server.address().equals(join.address())) {
        return "server "
            + server.id()
            + " has the address "
            + join.address()
            + "; choose another one, or first run 'apex server replace "
            + server.id()
            + "' if that server is lost";
      }
    }
    if (map.servers().size() >= Config.MAX_SERVERS) {
      return "the cluster has " + Config.MAX_SERVERS + " servers, the most; remove one first";
    }
    if (map.highestServer() >= Member.MAX_NODE) {
      return "the server ids up to 65535 are used up; restore a backup into a new cluster";
    }
    return problemOfLabels(join.zone(), join.virtualNodes());
  }

  private static Verdict leave(ClusterMap map, int id, Liveness.Seen seen) {
    ServerRow server = map.server(id);
    if (server == null) {
      return grantedIfGone(map, id);
    }
    if (!server.isMember()) {
      return granted(map);
    }
    int others = 0;
    for (ServerRow other : map.servers()) {
      if (other.id() != id && other.isMember() && seen.of(other.id()) != Liveness.DEAD) {
        others++;
      }
    }
    if (others == 0) {
      return new Verdict(map, "server " + id + " is the last live member; add a server first");
    }
    // A server that has nothing, such as one that was never started, needs no successor. An
    // unlisted one may begin to leave first, so that lowering the copies takes no other replica.
    List<Integer> voters = map.policy().voters();
    if (others < map.policy().copies()
        && map.hasPartitionOn(id)
        && (voters.isEmpty() || voters.contains(id))) {
      return new Verdict(
          map,
          "each partition needs "
              + map.policy().copies()
              + " copies, but without server "
              + id
              + (others == 1 ? " there is 1 live member" : " there are " + others + " live members")
              + "; add a server first, or run 'apex server policy --copies "
              + others
              + (others < 3 ? "', which survives no loss of a server" : "'"));
    }
    String problem = KeyspaceRules.problemOfLeave(map, id, others);
    return new Verdict(problem.isEmpty() ? map.with(server.with(State.LEAVING)) : map, problem);
  }

  private static Verdict stay(ClusterMap map, int id) {
    ServerRow server = map.server(id);
    if (server == null) {
      return noSuchServer(map, id);
    }
    if (server.isMember()) {
      return granted(map);
    }
    // Its replica of group 0 has the server's id, so it can't get a second one.
    if (server.state() == State.LOST
        || Configuration.onServer(map.assignment(ClusterMap.GROUP).target(), id) == null) {
      String what = server.state() == State.LOST ? " was declared lost" : " has left already";
      return new Verdict(map, "server " + id + what + "; let it join as a new server");
    }
    return granted(map.with(server.with(State.MEMBER)));
  }

  private static Verdict replace(ClusterMap map, int id, Liveness.Seen seen) {
    ServerRow server = map.server(id);
    if (server == null) {
      return grantedIfGone(map, id);
    }
    if (server.state() == State.LOST) {
      return granted(map);
    }
    if (seen.of(id).answers()) {
      return new Verdict(
          map, "server " + id + " answers, so it is not lost; use 'apex server leave " + id + "'");
    }
    List<Integer> lost = new ArrayList<>();
    for (ServerRow other : map.servers()) {
      if (other.state() == State.LOST || other.id() == id) {
        lost.add(other.id());
      }
    }
    for (Assignment partition : map.partitions()) {
      Row row = partition.reported().onServer(id);
      if (row != null
          && !row.isLearner()
          && !LostMajority.survives(partition.reported().rows(), lost)) {
        return new Verdict(
            map,
            "partition "
                + partition.group()
                + " has no majority without the lost servers "
                + lost
                + "; start server "
                + id
                + " again, or see 'apex refound'");
      }
    }
    return granted(map.with(server.with(State.LOST)));
  }

  private static Verdict giveUp(ClusterMap map, MapChange.GiveUp giveUp, Liveness.Seen seen) {
    for (int id : giveUp.servers()) {
      if (id == 0 || id > map.highestServer()) {
        return noSuchServer(map, id);
      }
      if (!map.isGone(id) && seen.of(id).answers()) {
        return new Verdict(map, "server " + id + " answers, so it is not lost");
      }
    }
    return granted(LostMajority.without(map, giveUp, seen));
  }

  private static Verdict relabel(ClusterMap map, MapChange.Relabel relabel) {
    ServerRow old = map.server(relabel.server());
    if (old == null) {
      return noSuchServer(map, relabel.server());
    }
    String problem = problemOfLabels(relabel.zone(), relabel.virtualNodes());
    if (!problem.isEmpty()) {
      return new Verdict(map, problem);
    }
    ServerRow server =
        new ServerRow(
            old.id(),
            old.address(),
            relabel.zone(),
            relabel.virtualNodes(),
            old.state(),
            old.token(),
            old.hasMoved());
    return granted(server.equals(old) ? map : map.with(server));
  }

  private static Verdict enableTransactions(ClusterMap map) {
    Policy policy = map.policy().withCrossPartitionTransactions();
    return granted(policy.equals(map.policy()) ? map : map.with(policy));
  }

  private static Verdict setPolicy(ClusterMap map, Policy policy) {
    if (policy.copies() < 1 || policy.copies() > Policy.MAX_COPIES) {
      return new Verdict(
          map, "expected 1 to " + Policy.MAX_COPIES + " copies, but got " + policy.copies());
    }
    if (policy.voters().size() > Config.MAX_SERVERS) {
      return new Verdict(map, "expected at most " + Config.MAX_SERVERS + " voters");
    }
    long millis = policy.deadAfterMillis();
    if (millis < Policy.MIN_DEAD_AFTER_MILLIS || millis > Policy.MAX_DEAD_AFTER_MILLIS) {
      return new Verdict(
          map, "expected a dead-after time from 100 ms to a year, but got " + millis + " ms");
    }
    return granted(policy.equals(map.policy()) ? map : map.with(policy));
  }

  /** What is wrong with a zone or a weight; empty if nothing is. */
  public static String problemOfLabels(String zone, int virtualNodes) {
    if (zone.length() > ServerRow.MAX_ZONE_LENGTH || !consistsOf(zone, "-_.")) {
      return "the zone is invalid; expected at most "
          + ServerRow.MAX_ZONE_LENGTH
          + " ASCII letters, digits, '-', '_' and '.'";
    }
    if (virtualNodes < 1 || virtualNodes > ServerRow.MAX_VIRTUAL_NODES) {
      return "expected 1 to "
          + ServerRow.MAX_VIRTUAL_NODES
          + " virtual nodes, but got "
          + virtualNodes;
    }
    return "";
  }

  /** Whether a text is "host:port". An IPv6 host stands in brackets. */
  private static boolean isAddress(String address) {
    int colon = address.lastIndexOf(':');
    if (colon <= 0 || address.length() > ServerRow.MAX_ADDRESS_LENGTH) {
      return false;
    }
    boolean isBracketed = colon > 2 && address.charAt(0) == '[' && address.charAt(colon - 1) == ']';
    boolean isHost =
        isBracketed
            ? consistsOf(address.substring(1, colon - 1), "-_.:%")
            : consistsOf(address.substring(0, colon), "-_.");
    return isHost && isPort(address.substring(colon + 1));
  }

  private static boolean isPort(String digits) {
    int port = 0;
    for (int i = 0; i < digits.length(); i++) {
      char digit = digits.charAt(i);
      port = 10 * port + (digit - '0');
      if (digit < '0' || digit > '9' || port == 0 || port > MAX_PORT) {
        return false;
      }
    }
    return port > 0;
  }

  /** Whether a text has only ASCII letters, digits, and some other characters. */
  static boolean consistsOf(String text, String others) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > '~' || (!Character.isLetterOrDigit(c) && others.indexOf(c) < 0)) {
        return false;
      }
    }
    return true;
  }

  private static Verdict granted(ClusterMap map) {
    return new Verdict(map, "");
  }

  private static Verdict grantedIfGone(ClusterMap map, int id) {
    return id > 0 && map.isGone(id) ? granted(map) : noSuchServer(map, id);
  }

  private static Verdict noSuchServer(ClusterMap map, int id) {
    return new Verdict(map, "the cluster has no server " + id + "; see 'apex server list'");
  }
}
