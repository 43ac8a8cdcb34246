# Prometheus rules, for nodes scraped as the job "fengsui". The health checks cover the line upward, clock, certificates, disk and backups.
groups:
  - name: fengsui
    rules:
      - alert: FengsuiDown
        expr: up{job="fengsui"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: See systemctl status fengsui and journalctl -u fengsui.
      - alert: FengsuiFailing
        expr: fengsui_health == 2
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} fails its check {{ $labels.check }}"
          description: fengsui node doctor says why and what to do.
      - alert: FengsuiDegraded
        expr: fengsui_health == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is degraded in {{ $labels.check }}"
          description: fengsui node doctor says why and what to do.
      - alert: FengsuiNoLeader
        expr: max by (site) (fengsui_ledger_leader * on (instance) group_left (site) fengsui_node_info) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.site }} has no leader"
          description: Bring back a majority of its nodes. Alerts wait on disk meanwhile.
      - alert: FengsuiRecordsLost
        expr: increase(fengsui_intake_shed_total[10m]) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} gives up alerts"
          description: Queue and spool are full. Restore the quorum, or raise limits.spool.
      - alert: FengsuiEventsLost
        expr: increase(fengsui_events_missed_total[10m]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gives up events"
          description: See the event store in fengsui node status.
      - alert: FengsuiEvidenceNotKept
        expr: increase(fengsui_evidence_not_kept_total[10m]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not keep the packets of some alerts"
          description: Open alert groups fill evidence.bytes, alerts come too fast, or the disk is slow or failing. Its log says which.
      - alert: FengsuiEvidenceFull
        expr: increase(fengsui_evidence_displaced_total[10m]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} deletes the packets of open alert groups or incidents"
          description: Raise evidence.bytes, or suppress noisy rules.
      - alert: FengsuiPacketsDropped
        expr: rate(fengsui_capture_dropped_total[5m]) > 0.01 * rate(fengsui_capture_packets_total[5m])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops over 1 % of {{ $labels.source }}"
          description: Give it more workers, a larger ring or a narrower filter.
      - alert: FengsuiNoTraffic
        expr: rate(fengsui_capture_packets_total[5m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees nothing on {{ $labels.source }}"
          description: Look at the cable and the mirror port.
      - alert: FengsuiBlind
        expr: fengsui_blind_spots{severity="blind"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} misses attacks, or tells nobody of them"
          description: fengsui node status names the cause and the remedy.
      - alert: FengsuiDiskFilling
        expr: predict_linear(fengsui_disk_free_bytes[6h], 3 * 86400) < 2 ^ 30
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will have a full disk within three days"
          description: Enlarge the volume.
      - alert: FengsuiBackupOld
        expr: time() - max by (site) (fengsui_backup_timestamp_seconds * on (instance) group_left (site) fengsui_node_info) > 2 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.site }} has no backup of the last two days"
          description: Set backup.dir, and run fengsui node backup.
      - alert: FengsuiVersionsDiffer
        expr: count by (site) (count by (site, version) (fengsui_node_info)) > 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.site }} runs more than one version"
          description: See fengsui upgrade status.
