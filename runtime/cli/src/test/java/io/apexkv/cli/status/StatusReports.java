package io.apexkv.cli.status;

import io.apexkv.admin.health.CertificateSurvey;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.admin.health.HistorySurvey;
import io.apexkv.admin.health.RepairStatus;
import io.apexkv.admin.health.StatusReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Status reports for tests, without lag, certificates and history keyspaces. */
final class StatusReports {
  private StatusReports() {}

  static StatusReport of(ClusterView view) {
    return of(view, RepairStatus.NONE);
  }

  static StatusReport of(ClusterView view, RepairStatus repairs) {
    return new StatusReport(
        view,
        view.surveyKeyspaces(ClusterView::client),
        repairs,
        List.of(),
        new CertificateSurvey(Map.of(), Instant.EPOCH),
        new HistorySurvey(List.of(), List.of()),
        false);
  }
}
