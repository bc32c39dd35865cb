# Expects the coordinators in the job `mailscout`, and probes with a PORT in `mailscout-probes`.
groups:
  - name: mailscout
    rules:
      - alert: MailscoutDown
        expr: up{job=~"mailscout.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not responding. Check its log."
      - alert: MailscoutBlind
        expr: absent(up{job="mailscout"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No coordinator is up, so no alerts are sent. Run mailscout doctor."
      - alert: MailscoutNotReady
        expr: max by (item) (mailscout_unready) > 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Readiness check {{ $labels.item }} is failing. See the dashboard for the fix."
      - alert: MailscoutWorkWaits
        expr: max by (kind) (mailscout_due_work_oldest_seconds) > 30
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Overdue work: {{ $labels.kind }}. Check the SMS gateways (kind page) or the database."
      - alert: MailscoutSmsGivenUp
        expr: max(mailscout_pages{state="failed"}) > 0
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "An SMS could not be sent. See GET /v1/pages for the reason."
      - alert: MailscoutProbeGone
        expr: sum(mailscout_probe_sessions) < quantile_over_time(0.9, sum(mailscout_probe_sessions)[1d:5m])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Fewer probes are connected than in the last day."
      - alert: MailscoutProbeRefused
        expr: max by (probe) (mailscout_blocked_monitors) > 0
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "Mail servers reject {{ $labels.probe }}. Run mailscout doctor there."
      - alert: MailscoutFiledAsJunk
        expr: max by (probe) (mailscout_junk_monitors) > 0
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "Replies to {{ $labels.probe }} land in the spam folder."
      - alert: MailscoutProbeLate
        expr: rate(mailscout_probe_slots_late_total[15m]) + rate(mailscout_probe_slots_missed_total[15m]) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is starting tests late or missing them. Add a probe in its region."
      - alert: MailscoutRollupsBehind
        expr: max(mailscout_rollup_age_seconds) > 3 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Rollups are behind, so old results are not deleted. Check the coordinator's log."
