package io.apexkv.cli.status;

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
        view.surveyKeyspaces(),
        repairs,
        List.of(),
        new CertificateSurvey(Map.of(), Instant.EPOCH),
        HistorySurvey.NONE);
  }
}
