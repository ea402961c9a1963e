// @ts-check
// The replication topology: a tree of members, drawn as nested lists.

import { bar, element, icon, withAttributes } from "./dom.js";
import { age, capitalized, duration, size } from "./format.js";

/** @typedef {{member: Member, children: Branch[]}} Branch */

/** Widths in rem. The tree runs from left to right if its cards and arrows fit. */
const MIN_CARD_WIDTH = 12.5;
const MAX_CARD_WIDTH = 20;
const ARROW_WIDTH = 7;

/** @type {Record<string, string>} */
const ROLES = {
  standby_leader: "standby leader",
  promoted: "being promoted",
  demoted: "former primary",
  uninitialized: "no data yet",
  unknown: "role unknown",
};

/**
 * @param {Overview} overview
 * @param {Problem[]} problems
 * @param {number} now
 * @param {number} width of the diagram, in rem
 */
export function topology(overview, problems, now, width) {
  const sites = [...new Set(overview.members.map((member) => member.site))].sort();
  if (sites.every((site) => site === undefined)) {
    return diagram(overview, undefined, problems, now, width);
  }
  const groups = sites.map((site) =>
    element(
      "div.site",
      element("p.site-name", site === undefined ? "No site" : `Site ${site}`),
      diagram(overview, site, problems, now, width),
    ),
  );
  return element("div.sites", ...groups);
}

/**
 * The members of one site.
 *
 * @param {Overview} overview
 * @param {string | undefined} site
 * @param {Problem[]} problems
 * @param {number} now
 * @param {number} width
 */
function diagram(overview, site, problems, now, width) {
  const roots = trees({ ...overview, members: overview.members.filter((member) => member.site === site) });
  const leader = overview.members.find((member) => member.name === overview.lease?.holder);
  /** @type {(root: Branch) => Member | undefined} */
  const remoteUpstream = ({ member }) =>
    overview.members.find((other) => other.name === member.upstream && other.site !== site);
  /** @type {(root: Branch) => boolean} */
  const isStandbyLeader = ({ member }) => overview.standby_of !== undefined && member === leader;
  const levels = Math.max(
    ...roots.map((root) => depth(root) + (isStandbyLeader(root) || remoteUpstream(root) ? 1 : 0)),
  );
  const cardWidth = (width - (levels - 1) * ARROW_WIDTH) / levels;

  /**
   * @param {Branch} branch
   * @param {boolean} linked whether an arrow leads to the member
   * @returns {HTMLElement}
   */
  const item = ({ member, children }, linked) =>
    element(
      "li",
      linked && arrow(member, overview.synchronous_mode),
      card(
        member,
        leader,
        problems.find((problem) => problem.member === member.name),
        now,
      ),
      children.length > 0 && element("ul", ...children.map((child) => item(child, true))),
    );

  /** @type {(source: HTMLElement, branches: Branch[]) => HTMLElement} */
  const fedBy = (source, branches) => element("li", source, element("ul", ...branches.map((it) => item(it, true))));
  const items = [...new Set(roots.map(remoteUpstream))].flatMap((upstream) => {
    const branches = roots.filter((root) => remoteUpstream(root) === upstream);
    return upstream
      ? [fedBy(remoteCard(upstream), branches)]
      : branches.map((root) =>
          isStandbyLeader(root) ? fedBy(sourceCard(overview.standby_of), [root]) : item(root, false),
        );
  });
  const style = `--card: ${Math.min(cardWidth, MAX_CARD_WIDTH).toFixed(1)}rem;`;
  return withAttributes(element(`ul.tree.${cardWidth >= MIN_CARD_WIDTH ? "wide" : "narrow"}`, ...items), { style });
}

/**
 * Arranges the members by upstream. The leader's tree is first, and the lost members are last.
 *
 * @param {Overview} overview
 */
function trees({ members, lease }) {
  /** @type {Set<Member>} */
  const placed = new Set();
  /** @type {(member: Member) => Branch[]} */
  const place = (member) => {
    if (placed.has(member)) {
      return [];
    }
    placed.add(member);
    return [{ member, children: members.filter((other) => other.upstream === member.name).flatMap(place) }];
  };
  // Members whose replicatefrom tags form a cycle have no root. They are placed by the third line.
  return [
    ...members.filter((member) => member.name === lease?.holder),
    ...members.filter((member) => !members.some((other) => other.name === member.upstream) && member.state !== "lost"),
    ...members.filter((member) => member.state !== "lost"),
    ...members,
  ].flatMap(place);
}

/** @type {(branch: Branch) => number} */
const depth = (branch) => 1 + Math.max(0, ...branch.children.map(depth));

/**
 * @param {Member} member at which the arrow ends
 * @param {Overview["synchronous_mode"]} mode
 */
function arrow(member, mode) {
  if (member.state !== "streaming") {
    const label = member.state === "unreachable" ? "unknown" : "not streaming";
    return element("div.arrow.broken", element("span", label));
  }
  if (member.synchronous) {
    return element("div.arrow.synchronous", element("span", mode === "quorum" ? "quorum" : "sync"));
  }
  return element("div.arrow", element("span", "async"));
}

/** @param {Member} upstream in another site */
function remoteCard({ name, site }) {
  const where = site === undefined ? "" : ` in site ${site}`;
  return element("div.member.external", element("p", `From ${name}${where}`));
}

/** @param {string | undefined} url of the primary cluster; empty if only its archive is read */
function sourceCard(url) {
  return element(
    "div.member.external",
    element("div.title", element("h3", url ? "Primary cluster" : "WAL archive")),
    url && element("p.address", url.replace("postgres://", "").replaceAll(",", ", ")),
  );
}

/**
 * @param {Member} member
 * @param {Member | undefined} leader
 * @param {Problem | undefined} problem the most urgent one of this member
 * @param {number} now
 */
function card(member, leader, problem, now) {
  const absent = member.state === "lost" || member.state === "unreachable";
  const role = ROLES[member.role] ?? member.role;
  const created = element(
    `div.member${absent ? ".absent" : member === leader ? ".leader" : ""}`,
    element(
      "div.title",
      element("h3", member.name),
      element("span.role", absent && member.role !== "unknown" ? `was ${role}` : role),
    ),
    element("p.state", icon(stateIcon(member, problem)), stateText(member, now)),
    member.action && !member.matriarch_copy && element("p.action", member.action),
    member.matriarch_copy ? baseBackup(member.matriarch_copy) : !absent && positions(member, leader?.timeline),
    element("p.footer", member.address && element("span.address", member.address), ...labels(member)),
  );
  return withAttributes(created, { "data-member": member.name });
}

/**
 * Whether a running replica does not stream although it should.
 *
 * @param {Member} member
 */
function isDisconnected({ state, role, tags }) {
  return role === "replica" && !tags.nostream && (state === "running" || state === "in archive recovery");
}

/**
 * @param {Member} member
 * @param {Problem | undefined} problem
 */
function stateIcon(member, problem) {
  const { state, role, replay_paused } = member;
  if (/lost|unreachable|failed|crashed/.test(state)) {
    return "critical";
  }
  if (problem || state === "unknown" || state === "stopped" || replay_paused || isDisconnected(member)) {
    return problem?.severity ?? "warning";
  }
  const working = role === "primary" ? state === "running" : state === "streaming" || state === "in archive recovery";
  return working ? "ok" : "busy";
}

/**
 * @param {Member} member
 * @param {number} now
 */
function stateText(member, now) {
  const { state, lost_at, replay_paused } = member;
  if (lost_at) {
    return `Lost ${age(lost_at, now)} ago`;
  }
  if (state === "unknown") {
    return "PostgreSQL does not respond";
  }
  return (
    capitalized(state) + (isDisconnected(member) ? ", not streaming" : "") + (replay_paused ? ", replay paused" : "")
  );
}

/**
 * @param {Member} member
 * @param {number | undefined} leaderTimeline
 */
function positions({ timeline, replay_lag, lsn }, leaderTimeline) {
  const differs = timeline !== undefined && leaderTimeline !== undefined && leaderTimeline !== timeline;
  /** @type {(title: string, value: string) => HTMLElement} */
  const entry = (title, value) => element("div", element("dt", title), element("dd", value));
  return element(
    "dl.positions",
    timeline !== undefined && entry("Timeline", String(timeline)),
    differs && entry("Leader's timeline", String(leaderTimeline)),
    replay_lag !== undefined ? entry("Replay lag", size(replay_lag)) : lsn && entry("LSN", lsn),
  );
}

/** @param {BaseBackup} progress */
function baseBackup({ bytes, total, rate, seconds_left, waiting_for }) {
  if (waiting_for) {
    return element(
      "div.backup",
      element("p", "Base backup"),
      bar(0),
      element("p.progress", `waiting for a ${waiting_for}`),
    );
  }
  const percent = total ? `${Math.min(100, Math.floor((100 * bytes) / total))}%` : "";
  const facts = [
    total ? `${size(bytes)} of ${size(total)}` : size(bytes),
    `${size(rate)}/s`,
    seconds_left !== undefined && `${duration(seconds_left)} left`,
  ];
  return element(
    "div.backup",
    element("p", "Base backup", element("strong", percent)),
    total ? bar(bytes / total) : undefined,
    element("p.progress", ...facts.map((fact) => fact && element("span", fact))),
  );
}

/**
 * The member's flags and tags. A tag that is false has no effect and is left out.
 *
 * @param {Member} member
 */
function labels({ tags, virtual_ip, pending_restart, runs_patroni }) {
  const texts = [
    virtual_ip && `virtual IP ${virtual_ip}`,
    pending_restart && "restart pending",
    runs_patroni && "runs Patroni",
    ...Object.entries(tags).map(([name, value]) => value !== false && tagText(name, value)),
  ].filter((text) => typeof text === "string");
  return texts.map((text) => element("span.label", text));
}

/**
 * @param {string} name
 * @param {unknown} value
 */
function tagText(name, value) {
  return value === true ? name : `${name}: ${typeof value === "string" ? value : JSON.stringify(value)}`;
}
