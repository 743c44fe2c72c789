# Alert rules for the metrics of `muster serve`. The runbook describes each alert and what to do. It is installed beside this
# file as /usr/share/muster/alerts.md; in the repository it is docs/guides/alerts.md and docs/raft/guides/alerts.md.
#
# The alerts about clusters select from the diagnosis of `muster status`. `muster_findings` has its causes,
# `muster_symptoms` also has their effects, and `muster_cluster_health` sums them up.
#
# Held nodes raise no alert when they stop, because the severity of a planned outage is `notice`.
groups:
  - name: muster
    rules:
      - alert: MusterDown
        expr: up{job="muster"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          runbook_url: file:///usr/share/muster/alerts.md#musterdown
      - alert: MusterLogUnreadable
        expr: muster_log_readable == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot read the log."
          runbook_url: file:///usr/share/muster/alerts.md#musterlogunreadable
      - alert: MusterLogUnsafe
        expr: muster_log_unsafe_settings > 0
        labels:
          severity: critical
        annotations:
          summary: "A setting of Muster's topics puts its records at risk."
          description: "`muster status` names the cause. See `muster help logSettings`."
          runbook_url: file:///usr/share/muster/alerts.md#musterlogunsafe
      - alert: MusterDecisionsSuspended
        expr: muster_log_suspended == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Muster decides nothing, because its log is not whole, visible and owned."
          description: "`muster status` names the cause. See `muster help journalDamaged`, `muster help inputsLost`, `muster help noManager`."
          runbook_url: file:///usr/share/muster/alerts.md#musterdecisionssuspended
      - alert: MusterNoManager
        expr: sum without (cluster, code, severity) (muster_findings{code=~"noManager|decisionsLate|logFull|kafkaFault"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No manager runs or can write to the log, or decisions are overdue."
          description: "`muster status` names the cause. See `muster help noManager`, `muster help decisionsLate`, `muster help logFull`, `muster help kafkaFault`."
          runbook_url: file:///usr/share/muster/alerts.md#musternomanager
      - alert: MusterMajorityLost
        expr: sum without (code, problem, severity) (muster_symptoms{severity="outage",problem=""}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }} has a group without a healthy majority, or is a list without a ready member."
          description: "`muster status` names the cause. See `muster help majorityLost`."
          runbook_url: file:///usr/share/muster/alerts.md#mustermajoritylost
      - alert: MusterHealthUnknown
        expr: muster_cluster_health == 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Nobody is heard who could tell whether {{ $labels.cluster }} works."
          description: "`muster status` names the cause. See `muster help leaderUnknown`."
          runbook_url: file:///usr/share/muster/alerts.md#musterhealthunknown
      - alert: MusterRemovalsFrozen
        expr: muster_cluster_health == 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Removals of {{ $labels.cluster }} are frozen."
          description: "`muster status` names the cause. See `muster help removalsSuspended`."
          runbook_url: file:///usr/share/muster/alerts.md#musterremovalsfrozen
      - alert: MusterTroubled
        expr: muster_cluster_health == 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "`muster status --cluster {{ $labels.cluster }}` lists problems."
          description: "`muster status` names the cause. `muster help CODE` explains its code."
          runbook_url: file:///usr/share/muster/alerts.md#mustertroubled
      - alert: MusterWritesRefused
        expr: sum without (code, severity) (muster_symptoms{problem=~"noSpace|corrupt"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }} has an alarm ({{ $labels.problem }}) and may accept no writes."
          description: "`muster status` names the cause. See `muster help diskFull`, `muster help dataCorrupt`."
          runbook_url: file:///usr/share/muster/alerts.md#musterwritesrefused
      - alert: MusterServerDown
        expr: sum without (code, severity) (muster_symptoms{problem=~"serverDown|serverSilent",severity="problem"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Servers of {{ $labels.cluster }} do not answer, but their agents run."
          description: "`muster status` names the cause. See `muster help serverDown`, `muster help serverSilent`."
          runbook_url: file:///usr/share/muster/alerts.md#musterserverdown
      - alert: MusterNodeProblem
        expr: >-
          sum without (code, severity) (muster_symptoms{problem!~"|noSpace|corrupt|serverDown|serverSilent|other",severity="problem"}
          or muster_symptoms{problem=~"diskSlow|certificateExpiring"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Nodes of {{ $labels.cluster }} report a problem: {{ $labels.problem }}."
          description: "`muster status` names the cause. `muster help CODE` explains its code."
          runbook_url: file:///usr/share/muster/alerts.md#musternodeproblem
      - alert: MusterMemberDown
        expr: sum without (code, problem, severity) (muster_symptoms{code=~"memberDown|agentSilent",severity="problem"}) > 0
        for: 1m
        labels:
          severity: warning
          status: down
        annotations:
          summary: "{{ $value }} members of {{ $labels.cluster }} are down, or their agents are."
          description: "`muster status` names the cause. See `muster help memberDown`, `muster help agentSilent`."
          runbook_url: file:///usr/share/muster/alerts.md#mustermemberdown
      - alert: MusterGroupsDegraded
        expr: sum without (code, problem, severity) (muster_symptoms{code="tooFewVoters"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Groups of {{ $labels.cluster }} have too few voters."
          description: "`muster status` names the cause. See `muster help tooFewVoters`."
          runbook_url: file:///usr/share/muster/alerts.md#mustergroupsdegraded
      - alert: MusterRemovalBlocked
        expr: sum without (code, problem, severity) (muster_symptoms{code="removalBlocked",severity="problem"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "A removal in {{ $labels.cluster }} is blocked."
          description: "`muster status` names the cause. See `muster help removalBlocked`."
          runbook_url: file:///usr/share/muster/alerts.md#musterremovalblocked
      - alert: MusterChangeStalled
        expr: sum without (code, problem, severity) (muster_symptoms{code="changeStuck",severity="problem"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A change in {{ $labels.cluster }} is stalled."
          description: "`muster status` names the cause. See `muster help changeStuck`."
          runbook_url: file:///usr/share/muster/alerts.md#musterchangestalled
      - alert: MusterNodeAvoided
        expr: muster_placement_node_failures >= 3
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} in {{ $labels.cluster }} gets no {{ $labels.kind }}: {{ $labels.reason }}"
          description: "`muster status` names the cause. See `muster help nodeAvoided`."
          runbook_url: file:///usr/share/muster/alerts.md#musternodeavoided
      - alert: MusterProposalWaiting
        expr: sum without (code, severity) (muster_findings{code="approvalWaits"}) > 0
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "Automation has proposed a change of {{ $labels.cluster }}."
          description: "`muster status` names the cause. See `muster help approvalWaits`."
          runbook_url: file:///usr/share/muster/alerts.md#musterproposalwaiting
      - alert: MusterInputsQuarantined
        expr: increase(muster_quarantined_inputs_total[15m]) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: "Inputs could not be understood."
          runbook_url: file:///usr/share/muster/alerts.md#musterinputsquarantined
      - alert: MusterCertificateExpiring
        expr: muster_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.address }} expires within three weeks."
          runbook_url: file:///usr/share/muster/alerts.md#mustercertificateexpiring
