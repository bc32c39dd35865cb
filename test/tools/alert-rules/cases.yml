# Run by `npm run test:all -- alert-rules`. The coordinators are a and b.
rule_files: [../../../deploy/prometheus-rules.yml]
evaluation_interval: 1m
tests:
  - name: a probe that stays away for two days alerts all that time, once for both coordinators
    interval: 1m
    input_series:
      - { series: 'up{job="mailscout", instance="a"}', values: 1x3000 }
      - { series: 'mailscout_probe_connected{instance="a", probe="eu-1"}', values: 1x9 0x2900 1x80 }
      - { series: 'mailscout_probe_connected{instance="b", probe="eu-1"}', values: 1x9 0x2900 1x80 }
      - { series: 'mailscout_probe_drained{instance="a", probe="eu-1"}', values: 0x3000 }
      - { series: 'mailscout_probe_drained{instance="b", probe="eu-1"}', values: 0x3000 }
    alert_rule_test:
      - { alertname: MailscoutProbeGone, eval_time: 14m }
      - alertname: MailscoutProbeGone
        eval_time: 15m
        exp_alerts: &gone
          - exp_labels: { severity: warning, probe: eu-1 }
            exp_annotations: { summary: "Probe eu-1 is offline. Restart, drain or retire it." }
      - { alertname: MailscoutProbeGone, eval_time: 48h, exp_alerts: *gone }
      - { alertname: MailscoutProbeGone, eval_time: 2912m }

  - name: the alert outlasts an hour without a coordinator, and ends when the last probe is retired
    interval: 1m
    input_series:
      - { series: 'up{job="mailscout", instance="a"}', values: 1x19 0x59 1x40 }
      - series: mailscout_probe_connected{instance="a", probe="eu-1"}
        values: &restarted 0x19 stale _x59 0x19 stale
      - { series: 'mailscout_probe_drained{instance="a", probe="eu-1"}', values: *restarted }
    alert_rule_test:
      - { alertname: MailscoutProbeGone, eval_time: 21m, exp_alerts: *gone }
      - { alertname: MailscoutProbeGone, eval_time: 79m, exp_alerts: *gone }
      - { alertname: MailscoutProbeGone, eval_time: 81m, exp_alerts: *gone }
      - { alertname: MailscoutProbeGone, eval_time: 101m }

  - name: a probe that reconnects after a restart of the coordinator does not alert
    interval: 1m
    input_series:
      - { series: 'up{job="mailscout", instance="a"}', values: 1x9 0x9 1x20 }
      - { series: 'mailscout_probe_connected{instance="a", probe="eu-1"}', values: 1x8 0 stale _x9 0 1x20 }
      - { series: 'mailscout_probe_drained{instance="a", probe="eu-1"}', values: 0x9 stale _x9 0x20 }
    alert_rule_test:
      - { alertname: MailscoutProbeGone, eval_time: 19m }
      - { alertname: MailscoutProbeGone, eval_time: 20m }

  - name: a drained probe alerts only after its drain, and hides no coordinator or other probe
    interval: 1m
    input_series:
      - { series: 'up{job="mailscout", instance="a"}', values: 1x60 }
      - { series: 'up{job="mailscout", instance="b"}', values: 0x24 1x40 }
      - { series: 'up{job="mailscout-probes", instance="eu"}', values: 1 0x60 }
      - { series: 'mailscout_probe_connected{instance="a", probe="eu-1"}', values: 1 0x60 }
      - { series: 'mailscout_probe_drained{instance="a", probe="eu-1"}', values: 1x29 0x30 }
      - { series: 'mailscout_probe_connected{instance="a", probe="us-1"}', values: 0x24 1x40 }
      - { series: 'mailscout_probe_drained{instance="a", probe="us-1"}', values: 0x60 }
    alert_rule_test:
      - alertname: MailscoutProbeGone
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, probe: us-1 }
            exp_annotations: { summary: "Probe us-1 is offline. Restart, drain or retire it." }
      - alertname: MailscoutDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: mailscout, instance: b }
            exp_annotations: { summary: b is not responding. Read its log. }
      - { alertname: MailscoutProbeGone, eval_time: 35m, exp_alerts: *gone }
      - alertname: MailscoutDown
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: warning, job: mailscout-probes, instance: eu }
            exp_annotations: { summary: eu is not responding. Read its log. }

  - name: a failed notification alerts on any channel
    interval: 1m
    input_series:
      - { series: 'mailscout_notifications{channel="sms", state="failed"}', values: 1x5 }
      - { series: 'mailscout_notifications{channel="voice", state="failed"}', values: 1x5 }
      - { series: 'mailscout_notifications{channel="webhook", state="failed"}', values: 2x5 }
      - { series: 'mailscout_notifications{channel="email", state="accepted"}', values: 9x5 }
    alert_rule_test:
      - alertname: MailscoutSmsGivenUp
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: An SMS could not be sent. See last_error in GET /v1/pages. }
      - alertname: MailscoutNotificationGivenUp
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning, channel: voice }
            exp_annotations:
              summary: A notification by voice could not be sent. See last_error in GET /v1/pages.
          - exp_labels: { severity: warning, channel: webhook }
            exp_annotations:
              summary: A notification by webhook could not be sent. See last_error in GET /v1/pages.
