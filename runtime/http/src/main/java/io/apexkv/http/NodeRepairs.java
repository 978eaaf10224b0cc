package io.apexkv.http;

import io.apexkv.admin.ClusterStatus;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.RangeText;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairReport.OpenDamage;
import io.apexkv.kernel.RepairReport.Scrubs;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Fetches the nodes' corruption and scrub reports. */
final class NodeRepairs {

  private NodeRepairs() {}

  static Optional<RepairReport> own(ServedNode node) {
    return node.admin(node.localAddress()).tryCall(NodeConnection::repairs);
  }

  /** The members must have described themselves as nodes of this cluster a moment ago. */
  static List<ObjectNode> forDashboard(ServedNode node, List<Member> members) {
    var reports = new ClusterStatus(node.addresses(members), node::admin).repairs();
    return reports.entrySet().stream().map(one -> json(one.getKey(), one.getValue())).toList();
  }

  private static ObjectNode json(int node, RepairReport report) {
    Scrubs scrubs = report.scrubs();
    ObjectNode json =
        HttpCall.JSON
            .createObjectNode()
            .put("node", node)
            .put("repaired", report.repaired())
            .put("diskHangs", report.diskHangs())
            .put("scrubbing", scrubs.isRunning())
            .put("scrubReadBytes", scrubs.readBytes())
            .put("scrubTotalBytes", scrubs.totalBytes())
            .put("scrubAgeMillis", scrubs.ageMillis() == Scrubs.NEVER ? null : scrubs.ageMillis())
            .put("tables", report.tables().tables())
            .put("tableBytes", report.tables().bytes())
            .put("tableRuns", report.tables().maxRuns())
            .put("cacheBytes", report.tables().cacheBytes())
            .put("overflowBytes", report.tables().overflowBytes())
            .put("writableBytes", report.tables().writableBytes())
            .putPOJO("laggingPeers", report.laggingPeers());
    report.disk().forEachPart(json.putObject("diskUsageBytes")::put);
    ArrayNode damages = json.putArray("damages");
    for (OpenDamage damage : report.damages()) {
      damages
          .addObject()
          .put("part", damage.place().part().label())
          .put("group", damage.place().isOfGroup(damage.group()) ? damage.group() : null)
          .put("stuck", damage.isStuck());
    }
    ArrayNode ranges = json.putArray("ranges");
    for (CorruptRange range : report.ranges()) {
      ranges.addObject().put("keys", RangeText.of(range)).put("lost", range.isLost());
    }
    return json;
  }
}
