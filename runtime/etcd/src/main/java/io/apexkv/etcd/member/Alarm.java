package io.apexkv.etcd.member;

import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.wire.ErrorCause;
import java.util.ArrayList;
import java.util.List;

/** The conditions of a node for which etcd would raise an alarm. */
public enum Alarm {
  NOSPACE(1),
  CORRUPT(2);

  /** etcd's AlarmType. */
  final int type;

  Alarm(int type) {
    this.type = type;
  }

  static List<Alarm> of(ClusterDescription node, RepairReport repairs) {
    List<Alarm> alarms = new ArrayList<>();
    if (ErrorCause.DISK_FULL.matches(node.diskMode())) {
      alarms.add(NOSPACE);
    }
    if (repairs.damages().stream().anyMatch(RepairReport.OpenDamage::isStuck)
        || repairs.ranges().stream().anyMatch(CorruptRange::isLost)) {
      alarms.add(CORRUPT);
    }
    return alarms;
  }
}
