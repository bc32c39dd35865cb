# Expects the coordinators in the job `mailscout`, and probes with a PORT in `mailscout-probes`.
groups:
  - name: mailscout
    rules:
      - alert: MailscoutDown
        # A scrape does not say which probe it is. During a drain, MailscoutProbeGone covers the others.
        expr: |
          up{job=~"mailscout.*", job!="mailscout-probes"} == 0
          or (up{job="mailscout-probes"} == 0 unless on () last_over_time(mailscout_probe_drained[5m]) == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not responding. Read its log."
      - alert: MailscoutBlind
        expr: absent(up{job="mailscout"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No coordinator is running, so no alerts are sent. Run mailscout doctor."
      - alert: MailscoutNotReady
        expr: max by (item) (mailscout_unready) > 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Readiness check {{ $labels.item }} is failing. The dashboard says how to fix it."
      - alert: MailscoutWorkWaits
        expr: max by (kind) (mailscout_due_work_oldest_seconds) > 30
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The {{ $labels.kind }} queue is behind. For page, check the SMS gateways, otherwise the database."
      - alert: MailscoutSmsGivenUp
        expr: max(mailscout_notifications{state="failed", channel="sms"}) > 0
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: "An SMS could not be sent. See last_error in GET /v1/pages."
      - alert: MailscoutNotificationGivenUp
        # SMS have the rule above. This is only a warning, because a customer's dead webhook counts too.
        expr: max by (channel) (mailscout_notifications{state="failed", channel!="sms"}) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "A notification by {{ $labels.channel }} could not be sent. See last_error in GET /v1/pages."
      - alert: MailscoutProbeGone
        # Every coordinator reports every probe. While none answers, the alerts that are firing stay.
        expr: |
          max by (probe) (mailscout_probe_connected + mailscout_probe_drained) == 0
          or (
            max by (probe) (ALERTS{alertname="MailscoutProbeGone", alertstate="firing"})
            unless on () up{job="mailscout"} == 1
          )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Probe {{ $labels.probe }} is offline. Restart, drain or retire it."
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
          summary: "{{ $labels.instance }} starts its tests late. Add a probe in its region."
      - alert: MailscoutRecordsSetAside
        expr: sum(increase(mailscout_records_set_aside_total[1h])) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "A probe's record could not be stored. The coordinator's log contains it."
      - alert: MailscoutBackgroundJobFails
        # The window is longer than the hour after which a backup is tried again.
        expr: sum by (task) (increase(mailscout_background_failures_total[90m])) > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "The background job {{ $labels.task }} keeps failing. Read the log."
      - alert: MailscoutWorkerLimit
        expr: sum by (task) (increase(mailscout_heavy_tasks_total{outcome=~"timeout|crashed"}[1h])) > 0
        for: 0m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.task }} was stopped at a worker's time or memory limit. The log names the customer."
      - alert: MailscoutRollupsBehind
        expr: max(mailscout_rollup_age_seconds) > 3 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Results are not being rolled up, so old ones are not deleted. Read the log."
