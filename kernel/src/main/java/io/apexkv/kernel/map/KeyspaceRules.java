package io.apexkv.kernel.map;

import io.apexkv.kernel.map.MapRules.Verdict;
import java.util.ArrayList;
import java.util.List;

/** The part of the {@link MapRules} that is about quorum keyspaces. */
final class KeyspaceRules {
  private KeyspaceRules() {}

  static Verdict create(ClusterMap map, KeyspaceSettings settings, Liveness.Seen seen) {
    KeyspaceTable table = map.keyspaces();
    Keyspace same = table.named(settings.name());
    if (same != null && same.settings().equals(settings)) {
      return new Verdict(map, "");
    }
    String problem = settings.problem().isEmpty() ? problemOf(map, settings) : settings.problem();
    problem = problem.isEmpty() ? problemOfName(map, settings.name(), seen) : problem;
    return problem.isEmpty()
        ? new Verdict(map.with(table.with(Keyspace.unplaced(table.highest() + 1, settings))), "")
        : new Verdict(map, problem);
  }

  /** If all servers answer, the new keyspace only waits until they have heard of the drop. */
  private static String problemOfName(ClusterMap map, String name, Liveness.Seen seen) {
    KeyspaceTable table = map.keyspaces();
    if (table.rows().size() + table.droppedNames().size() >= KeyspaceTable.MAX_NAMES) {
      return "too many keyspaces were dropped while a server was away; start or replace it";
    }
    for (ServerRow server : map.servers()) {
      if (table.droppedNames().contains(name)
          && server.state() != ServerRow.State.LOST
          && !seen.of(server.id()).answers()) {
        return "server "
            + server.id()
            + " does not answer, and may still take writes for the dropped keyspace '"
            + name
            + "', which would be lost; start or replace that server, or choose another name";
      }
    }
    return "";
  }

  private static String problemOf(ClusterMap map, KeyspaceSettings settings) {
    KeyspaceTable table = map.keyspaces();
    Keyspace same = table.named(settings.name());
    if (same != null) {
      KeyspaceSettings other = same.settings();
      return "keyspace '"
          + settings.name()
          + "' exists with other settings (N = "
          + other.copies()
          + ", R = "
          + other.read()
          + ", W = "
          + other.write()
          + (other.isSloppy() ? ", sloppy" : ", not sloppy")
          + ", grace "
          + other.graceMillis()
          + " ms); choose another name, or drop it first";
    }
    if (table.rows().size() >= KeyspaceTable.MAX_ROWS) {
      return "the cluster has " + KeyspaceTable.MAX_ROWS + " keyspaces, the most; drop one first";
    }
    if (table.highest() >= KeyspaceTable.MAX_ID) {
      return "the keyspace ids up to 65535 are used up; make a new cluster";
    }
    int members = 0;
    for (ServerRow server : map.servers()) {
      members += server.isMember() ? 1 : 0;
    }
    return members >= settings.copies()
        ? ""
        : settings.copies()
            + " copies need as many servers, but the cluster has "
            + members
            + "; add servers, or lower --copies";
  }

  static Verdict drop(ClusterMap map, int id) {
    KeyspaceTable table = map.keyspaces();
    if (id == 0 || id > table.highest()) {
      return new Verdict(map, "the cluster has no keyspace " + id + "; see 'apex keyspace list'");
    }
    Keyspace dropped = table.find(id);
    if (dropped == null) {
      return new Verdict(map, "");
    }
    List<String> names = new ArrayList<>(table.droppedNames());
    if (!names.contains(dropped.name())) {
      names.add(dropped.name());
    }
    return new Verdict(map.with(table.without(id).withDroppedNames(names)), "");
  }

  /** Why a server can't leave if so many other members stay; empty if it can. */
  static String problemOfLeave(ClusterMap map, int server, int others) {
    for (Keyspace keyspace : map.keyspaces().rows()) {
      if (others < keyspace.settings().copies() && keyspace.partitionsOn(server) != 0) {
        return "keyspace '"
            + keyspace.name()
            + "' needs "
            + keyspace.settings().copies()
            + " servers, but without server "
            + server
            + (others == 1 ? " there is 1 live member" : " there are " + others + " live members")
            + "; add a server first, or drop the keyspace";
      }
    }
    return "";
  }
}
