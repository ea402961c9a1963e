// The responses of GET /overview and GET /problems, for the type checker. docs/openapi.yaml describes the fields.

interface Overview {
  scope: string;
  reported_by: string;
  time: string;
  dcs_reachable: boolean;
  dcs_seen_at?: string;
  pause: boolean;
  synchronous_mode: "off" | "on" | "quorum";
  standby_of?: string;
  scheduled_switchover?: { at: string; to?: string };
  maintenance_run?: MaintenanceRun;
  backups?: Backups;
  lease?: { holder: string; ttl: number; seconds_left?: number };
  members: Member[];
  changes: RoleChange[];
}

interface Backups {
  state: "unknown" | "no_backup" | "first_backup_running" | "restorable";
  restorable_from?: string;
  windows?: { from: string; to_lsn: string; archived_at: string }[];
  archive_gap?: string;
  newest_backup_at?: string;
  error?: string;
  tested_at?: string;
}

interface MaintenanceRun {
  summary: string;
  hint: string;
  steps: { title: string; done: boolean }[];
  owner?: string;
  error?: string;
}

interface Member {
  name: string;
  role: string;
  state: string;
  tags: Record<string, unknown>;
  api_url?: string;
  site?: string;
  address?: string;
  virtual_ip?: string;
  timeline?: number;
  lsn?: string;
  replay_lag?: number;
  upstream?: string;
  action?: string;
  lost_at?: string;
  synchronous?: true;
  replay_paused?: true;
  pending_restart?: true;
  runs_patroni?: true;
  matriarch_copy?: BaseBackup;
}

interface BaseBackup {
  bytes: number;
  rate: number;
  total?: number;
  seconds_left?: number;
  waiting_for?: string;
}

interface RoleChange {
  at: string;
  member: string;
  from: string;
  to: string;
  timeline: number;
  because?: string;
  leader_before?: string;
  outage_at_least?: number;
  outage_at_most?: number;
  lost_bytes?: number;
}

interface ProblemList {
  status: "ok" | "warning" | "critical";
  problems: Problem[];
}

interface Problem {
  code: string;
  severity: "warning" | "critical";
  since: string;
  summary: string;
  remedy: string;
  member?: string;
  evidence?: string;
  command?: string;
}
