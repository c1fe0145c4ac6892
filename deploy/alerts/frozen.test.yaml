# promtool test rules deploy/alerts/*.test.yaml
# Each test compares all alerts that fire with a list, so a rule that fires without cause fails it too.
rule_files: [rules.yaml]
evaluation_interval: 1s
tests:
  - name: an election is not an alert, and a lost quorum is one within seconds
    interval: 1s
    input_series:
      - { series: 'up{job="etcd", instance="1"}', values: 1x40 }
      - { series: 'up{job="etcd", instance="2"}', values: 1x19 0x20 }
      - { series: 'up{job="etcd", instance="3"}', values: 1x9 0x30 }
      - { series: 'etcd_server_has_leader{job="etcd", instance="1"}', values: 1x9 0 0 1x30 }
      - { series: 'etcd_server_has_leader{job="etcd", instance="2"}', values: 1x9 0 0 1x7 stale }
      - { series: 'etcd_server_has_leader{job="etcd", instance="3"}', values: 1x9 stale }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[19s])', eval_time: 19s, exp_samples: [] }
      - expr: &firing count by (alertname, cause) (ALERTS{alertstate="firing"})
        eval_time: 24s
        exp_samples:
          - { labels: '{alertname="ControlPlaneFrozen", cause="quorum"}', value: 1 }

  - name: no member and no API server responds
    interval: 1s
    input_series:
      - { series: 'up{job="etcd", instance="1"}', values: 0x9 }
      - { series: 'up{job="etcd", instance="2"}', values: 0x9 }
      - { series: 'up{job="apiserver", instance="1"}', values: 0x9 }
    promql_expr_test:
      - expr: *firing
        eval_time: 4s
        exp_samples:
          - { labels: '{alertname="ControlPlaneFrozen", cause="quorum"}', value: 1 }
          - { labels: '{alertname="KubeAPIDown"}', value: 1 }
