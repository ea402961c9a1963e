# Alerting rules for Prometheus. List this file under rule_files.
# The section "Alerts" of docs/operating.md gives the cause and the fix for each alert.
groups:
  - name: matriarch
    rules:
      - alert: MemberDown
        expr: up{job="matriarch"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The daemon at {{ $labels.instance }} is not responding.
      - alert: NoPrimary
        expr: sum by (scope) ((patroni_primary + patroni_standby_leader) * patroni_postgres_running) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} has no running primary.
      - alert: TwoPrimaries
        expr: sum by (scope) (patroni_primary * patroni_postgres_running) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Split-brain in cluster {{ $labels.scope }}: {{ $value }} members are running as primary.'
      - alert: PostgresHangs
        expr: matriarch_health_probe_failed == 1
        labels: {severity: critical}
        annotations:
          summary: PostgreSQL on {{ $labels.name }} hangs, and its {{ $labels.probe }} probe gets no response.
      - alert: TakeoverStuck
        expr: |
          matriarch_takeover_timestamp_seconds{step="lease_gained"} > 0
            unless ignoring (step) matriarch_takeover_timestamp_seconds{step="writable"} > 0
            unless on (scope) patroni_standby_leader == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The new leader of cluster {{ $labels.scope }} is not accepting writes (reported by {{ $labels.name }}).
      - alert: LoopStandsStill
        expr: matriarch_loop_delay_seconds > 10
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The HA loop of {{ $labels.name }} is stalled, although its REST API responds.
      - alert: StoreSilent
        expr: time() - patroni_dcs_last_seen > 60
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.name }} has not reached the DCS for {{ $value | humanizeDuration }}.'
      # These two leave out the codes that have an alert of their own.
      - alert: CriticalProblem
        expr: |
          max by (scope, code, member) (matriarch_problem{severity="critical",
            code!~"no_primary|multiple_primaries|primary_cannot_commit|dcs_unreachable"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Cluster {{ $labels.scope }} has the critical problem {{ $labels.code }} {{ $labels.member }}; run matriarchctl explain.'
      - alert: Problem
        expr: |
          max by (scope, code, member) (matriarch_problem{severity="warning",
            code!~"member_down|not_streaming|guardian_not_protecting|maintenance_mode|postgres_updated|restart_pending|backup_.*"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Cluster {{ $labels.scope }} has the problem {{ $labels.code }} {{ $labels.member }}; run matriarchctl explain.'
      - alert: PrimaryUnguarded
        expr: matriarch_guardian_armed == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The guardian of {{ $labels.name }} is missing or cannot find PostgreSQL.
      - alert: LeaseRenewedLate
        expr: matriarch_lease_margin_seconds < 0.4 * matriarch_lease_seconds
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.name }} renewed the leader lease with only {{ $value | humanizeDuration }} left.'
      - alert: StoreCallsFail
        expr: sum by (scope, name) (rate(matriarch_store_calls_total{outcome=~"failed|unknown"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: DCS requests from {{ $labels.name }} are failing or timing out.
      - alert: LeaderChangesOften
        expr: sum by (scope) (increase(matriarch_role_changes_total{role="primary"}[1h])) > 2.5
        labels: {severity: warning}
        annotations:
          summary: 'Cluster {{ $labels.scope }} had {{ $value | humanize }} new primaries within an hour.'
      - alert: StandbyNotReplicating
        expr: |
          patroni_replica * patroni_postgres_running == 1
            and patroni_postgres_streaming + patroni_postgres_in_archive_recovery == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Standby {{ $labels.name }} is running but is not receiving WAL.
      - alert: ReplayLags
        expr: matriarch_replay_lag_bytes > 100e6
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The replay lag of {{ $labels.name }} is {{ $value | humanize1024 }}B.
      - alert: BackupMissing
        expr: max by (scope) (matriarch_problem{code="backup_missing"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} has no usable backup, a backup was deleted, or a tablespace has none.
      - alert: BackupTooOld
        expr: max by (scope) (matriarch_problem{code="backup_too_old"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The newest backup of cluster {{ $labels.scope }} is older than restore.backup_max_age.
      - alert: BackupDamaged
        expr: max by (scope) (matriarch_backup_damaged) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The newest backup of cluster {{ $labels.scope }} has found damaged pages.
      - alert: ArchiveIsBehind
        expr: max by (scope) (matriarch_problem{code=~"archive_lagging|archiver_failing"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: WAL archiving of cluster {{ $labels.scope }} fails or falls behind.
      - alert: ArchiveIsIncomplete
        expr: max by (scope) (matriarch_problem{code=~"archive_gap|archiving_overridden"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The WAL archive of cluster {{ $labels.scope }} has a gap, or ALTER SYSTEM overrides archiving.
      - alert: BackupRepositoryFull
        expr: max by (scope) (matriarch_problem{code="backup_repository_full"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The backup repository of cluster {{ $labels.scope }} is full, or nearly so.
      - alert: BackupRepositoryUnreadable
        expr: min by (scope) (matriarch_backup_repository_readable) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The leader of cluster {{ $labels.scope }} cannot read the backup repository.
      - alert: PausedForLong
        expr: min by (scope) (patroni_is_paused) == 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} is in maintenance mode, so automatic failover is off.
      - alert: RestartPending
        expr: patroni_pending_restart == 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: PostgreSQL on {{ $labels.name }} needs a restart to apply changed parameters.
