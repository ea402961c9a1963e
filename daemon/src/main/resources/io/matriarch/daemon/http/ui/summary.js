// @ts-check
// The row of key figures: leader, lease, replication mode, DCS and backups.

import { bar, element, icon } from "./dom.js";
import { age, moment } from "./format.js";

/** @typedef {import("./dom.js").Child} Child */

const MODES = { off: "Asynchronous", on: "Synchronous", quorum: "Quorum commit" };

/**
 * @param {Overview} overview
 * @param {number} now
 * @param {number} elapsed seconds since the overview was received
 */
export function summary(overview, now, elapsed) {
  const figures = [leader(overview, now), lease(overview, elapsed), replication(overview), dcs(overview, now)];
  return overview.backups ? [...figures, backups(overview.backups, now)] : figures;
}

/**
 * @param {string} title
 * @param {Child[]} value
 * @param {Child[]} details
 */
function figure(title, value, ...details) {
  return element("div.figure", element("dt", title), element("dd.value", ...value), element("dd.note", ...details));
}

/**
 * @param {Overview} overview
 * @param {number} now
 */
function leader({ lease, members, dcs_reachable, scheduled_switchover: switchover }, now) {
  const confirmed = dcs_reachable || lease?.seconds_left !== undefined;
  const title = confirmed ? "Leader" : "Last known leader";
  if (!lease) {
    return figure(title, [icon("critical"), confirmed ? "None" : "Unknown"], confirmed && "no member holds the lease");
  }
  const holder = members.find((member) => member.name === lease.holder);
  if (holder?.state === "unreachable") {
    return figure(title, [icon("critical"), holder.name], "does not respond");
  }
  const notes = [
    holder?.timeline && `timeline ${holder.timeline}`,
    switchover && `switchover${switchover.to ? ` to ${switchover.to}` : ""} at ${moment(switchover.at, now)}`,
  ];
  return figure(title, [lease.holder], notes.filter(Boolean).join(" · "));
}

/**
 * @param {Overview} overview
 * @param {number} elapsed
 */
function lease({ lease, dcs_reachable }, elapsed) {
  const title = "Leader lease";
  if (!lease) {
    return figure(title, [dcs_reachable ? "Not held" : "Unknown"]);
  }
  if (lease.seconds_left === undefined) {
    return figure(title, ["Unknown"], `${lease.holder} does not report it; ttl is ${lease.ttl} s`);
  }
  const left = Math.max(0, lease.seconds_left - elapsed);
  return figure(title, [`${Math.floor(left)} s left`, element("small", `of ${lease.ttl} s`)], bar(left / lease.ttl));
}

/** @param {Overview} overview */
function replication({ members, synchronous_mode, standby_of, pause }) {
  const replicas = members.filter((member) => member.upstream !== undefined || member.state === "lost");
  const streaming = replicas.filter((member) => member.state === "streaming").length;
  const notes = [
    pause && "maintenance mode",
    replicas.length > 0 && `${streaming} of ${replicas.length} replica${replicas.length > 1 ? "s" : ""} streaming`,
  ];
  const mode = standby_of === undefined ? MODES[synchronous_mode] : "Standby cluster";
  return figure("Mode", [mode], notes.filter(Boolean).join(" · "));
}

/**
 * @param {Overview} overview
 * @param {number} now
 */
function dcs({ dcs_reachable, dcs_seen_at, reported_by }, now) {
  if (dcs_reachable) {
    return figure("DCS", ["Reachable"], `from ${reported_by}`);
  }
  const contact = dcs_seen_at ? `last contact ${age(dcs_seen_at, now)} ago` : "no contact yet";
  return figure("DCS", [icon("critical"), "Unreachable"], contact);
}

/**
 * @param {Backups} backups
 * @param {number} now
 */
function backups({ state, restorable_from, windows, archive_gap, newest_backup_at, error, tested_at }, now) {
  const title = "Point-in-time recovery";
  const tested = tested_at ? `last restored ${age(tested_at, now)} ago` : "no restore has been tested";
  if (restorable_from && newest_backup_at) {
    const newest = windows?.at(-1);
    const end = newest ? `to the WAL archived ${age(newest.archived_at, now)} ago` : "if the WAL archive is complete";
    const span = [`From ${moment(restorable_from, now)}`, element("small", end)];
    return archive_gap
      ? figure(title, [icon("warning"), ...span], "a gap in the WAL archive follows")
      : figure(title, span, `newest backup ${age(newest_backup_at, now)} ago · ${tested}`);
  }
  if (state === "restorable") {
    return figure(title, [icon("warning"), windows ? "Not possible" : "Unknown"], "the WAL archive is incomplete");
  }
  if (state === "unknown") {
    return error
      ? figure(title, [icon("warning"), "Unknown"], "the repository cannot be read")
      : figure(title, ["Unknown"], `the backup tool cannot list its backups · ${tested}`);
  }
  return figure(title, [icon("warning"), "No backup"], state === "first_backup_running" && "the first one is running");
}
