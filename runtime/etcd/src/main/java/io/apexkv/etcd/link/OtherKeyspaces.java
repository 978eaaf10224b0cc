package io.apexkv.etcd.link;

import io.apexkv.client.history.HistoryName;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.users.Grant;
import java.util.ArrayList;
import java.util.List;

/** The keyspaces that etcd's authentication does not concern, and that anonymous clients keep. */
public final class OtherKeyspaces {

  /** The history keyspace with etcd's members and alarms. */
  public static final String MEMBERS = "etcd-members";

  private OtherKeyspaces() {}

  /** The ids of all keyspaces but one and {@link #MEMBERS}. */
  public static List<Integer> of(int keyspace, ClusterMap map, List<HistoryName> histories) {
    List<Integer> ids = new ArrayList<>(List.of(Grant.DEFAULT_KEYSPACE));
    map.keyspaces().rows().forEach(quorum -> ids.add(quorum.id()));
    histories.stream()
        .filter(history -> history.id() != keyspace && !history.name().equals(MEMBERS))
        .forEach(history -> ids.add(history.id()));
    return ids;
  }
}
