# For Zabbix 6.0 and later. docs/providers/other-monitors.md says how to use it.
zabbix_export:
  version: '6.0'
  groups:
    - uuid: a571c0d144b14fd4a87a9d9b2aa9fcd6
      name: Templates/Applications
  templates:
    - uuid: 056efb60c807439ab6654763288a573c
      template: Mailscout by HTTP
      name: Mailscout by HTTP
      description: 'Discovers the monitors of a Mailscout installation, and reports their status.'
      groups:
        - name: Templates/Applications
      macros:
        - macro: '{$MAILSCOUT.URL}'
          value: 'https://mailscout.example'
          description: 'The coordinator, without a final slash'
        - macro: '{$MAILSCOUT.KEY}'
          type: SECRET_TEXT
          description: 'An API key. A read-only one is enough'
        - macro: '{$MAILSCOUT.INTERVAL}'
          value: 1m
          description: 'How often to ask'
        - macro: '{$MAILSCOUT.SILENCE}'
          value: 5m
          description: 'How long the coordinator may fail to answer'
      items:
        - uuid: 5df25512c9ac408abfd443f8011f4e9a
          name: 'Mailscout: metrics'
          type: HTTP_AGENT
          key: mailscout.metrics
          delay: '{$MAILSCOUT.INTERVAL}'
          history: '0'
          trends: '0'
          value_type: TEXT
          url: '{$MAILSCOUT.URL}/v1/metrics'
          timeout: 20s
          follow_redirects: 'NO'
          verify_peer: 'YES'
          verify_host: 'YES'
          headers:
            - name: Authorization
              value: 'Bearer {$MAILSCOUT.KEY}'
        - uuid: c7efb60ce204448eade0d6b39a686a37
          name: 'Mailscout: monitors'
          type: DEPENDENT
          key: mailscout.monitors
          delay: '0'
          master_item:
            key: mailscout.metrics
          preprocessing:
            - type: PROMETHEUS_PATTERN
              parameters: [mailscout_monitor_state, function, count]
          triggers:
            - uuid: 7b46aeada88f4197b38d7858eb664848
              expression: 'nodata(/Mailscout by HTTP/mailscout.monitors,{$MAILSCOUT.SILENCE})=1'
              name: 'Mailscout does not answer'
              priority: HIGH
              description: 'The status of its monitors is not known. Check the coordinator, the URL and the key.'
      discovery_rules:
        - uuid: 22cbd2d98bff4ea0be8216a508be03c1
          name: Monitors
          type: DEPENDENT
          key: mailscout.discovery
          delay: '0'
          # A deleted monitor must not keep its problem open for long.
          lifetime: 1h
          master_item:
            key: mailscout.metrics
          preprocessing:
            - type: PROMETHEUS_TO_JSON
              parameters: [mailscout_monitor_state]
          lld_macro_paths:
            - lld_macro: '{#ID}'
              path: $.labels.monitor_id
            - lld_macro: '{#MONITOR}'
              path: $.labels.monitor
            - lld_macro: '{#CUSTOMER}'
              path: $.labels.customer
          item_prototypes:
            - uuid: 97ee5bad2f76411abcd35d29a93decea
              name: '{#CUSTOMER}, {#MONITOR}: status'
              type: DEPENDENT
              key: 'mailscout.state[{#ID}]'
              delay: '0'
              master_item:
                key: mailscout.metrics
              valuemap:
                name: Mailscout status
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['mailscout_monitor_state{monitor_id="{#ID}"}', value, '']
              tags:
                - tag: customer
                  value: '{#CUSTOMER}'
              trigger_prototypes:
                - uuid: c4d91e923fba47498abe3ce159a7540e
                  expression: 'last(/Mailscout by HTTP/mailscout.state[{#ID}])=2'
                  name: '{#CUSTOMER}, {#MONITOR}: down'
                  priority: HIGH
                  description: 'Mailscout has confirmed an outage. Its incident has the diagnosis.'
                - uuid: a284febc58a148888b1c5ce6554a3652
                  expression: 'last(/Mailscout by HTTP/mailscout.state[{#ID}])=1'
                  name: '{#CUSTOMER}, {#MONITOR}: warning'
                  priority: WARNING
                  description: 'It is slow, fails from some locations, or has an open warning.'
                - uuid: e7afc0763c654b1c839592b96aa5702d
                  expression: 'last(/Mailscout by HTTP/mailscout.state[{#ID}])=3'
                  name: '{#CUSTOMER}, {#MONITOR}: status unknown'
                  priority: AVERAGE
                  description: 'It is paused, has never passed, cannot be confirmed, or has no recent test.'
            - uuid: 1a132d0bff234ee8ace285067ec65231
              name: '{#CUSTOMER}, {#MONITOR}: test time'
              type: DEPENDENT
              key: 'mailscout.time[{#ID}]'
              delay: '0'
              value_type: FLOAT
              units: s
              description: 'The longest of the latest tests of its locations. Failed tests have no time.'
              master_item:
                key: mailscout.metrics
              preprocessing:
                - type: PROMETHEUS_PATTERN
                  parameters: ['mailscout_monitor_test_seconds{monitor_id="{#ID}"}', function, max]
                  error_handler: DISCARD_VALUE
              tags:
                - tag: customer
                  value: '{#CUSTOMER}'
      valuemaps:
        - uuid: b41288cefe7f48ceb8bbb9830cc1111b
          name: Mailscout status
          mappings:
            - { value: '0', newvalue: OK }
            - { value: '1', newvalue: Warning }
            - { value: '2', newvalue: Down }
            - { value: '3', newvalue: Unknown }
