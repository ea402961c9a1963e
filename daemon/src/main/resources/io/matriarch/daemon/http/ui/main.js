// @ts-check
// Polls the member that served the page, and draws the page.

import { byId, element, icon, update, withAttributes } from "./dom.js";
import { duration, timeOfDay } from "./format.js";
import { history } from "./history.js";
import { maintenance } from "./maintenance.js";
import { copyCommand, problemList, verdict } from "./problems.js";
import { summary } from "./summary.js";
import { topology } from "./topology.js";

const POLL_MILLIS = 2000;
const REDRAW_MILLIS = 1000;

/** A member responds within 5 s, even if it has to wait for other members. */
const TIMEOUT_MILLIS = 6000;

const SCALES = [1.2, 1.1, 1, 0.9, 0.8, 0.7, 0.6];

/** The sizes of the window and the page when the scale was last chosen. */
let fittedSizes = "";

/**
 * The last successful response of a route, and why the latest request failed.
 *
 * @template T
 * @typedef {{data?: T, receivedAt: number, error?: string}} Feed
 */

/** @type {Feed<Overview>} */
const overview = { receivedAt: 0 };

/** @type {Feed<ProblemList>} */
const problems = { receivedAt: 0 };

/**
 * @template T
 * @param {string} route
 * @param {Feed<T>} feed
 */
async function poll(route, feed) {
  try {
    const response = await fetch(route, { cache: "no-store", signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
    if (response.ok) {
      feed.data = await response.json();
      feed.receivedAt = Date.now();
      feed.error = undefined;
    } else {
      // A proxy may send a whole page instead of one line.
      const body = await response.text();
      feed.error = /^[^<{\n]{1,300}$/.test(body) ? body : `HTTP status ${response.status}`;
    }
  } catch (error) {
    feed.error = failure(error);
  }
  setTimeout(() => poll(route, feed), POLL_MILLIS);
  draw();
}

/** @param {unknown} error of fetch or of the JSON parser */
function failure(error) {
  if (error instanceof TypeError) {
    return "the connection failed";
  }
  return error instanceof SyntaxError ? "the response is not JSON" : `no response within ${TIMEOUT_MILLIS / 1000} s`;
}

function draw() {
  const { data, error } = overview;
  const seconds = (Date.now() - overview.receivedAt) / 1000;
  const status = verdict(error || problems.error ? undefined : problems.data);
  const loading = !error && !problems.error && !problems.data;
  document.title = `${loading ? "" : `${status.text} · `}${data?.scope ?? "Matriarch"}`;
  document.body.classList.toggle("offline", Boolean(error));
  update(byId("verdict"), !loading && element(`span.verdict.${status.state}`, icon(status.state), status.text));
  update(byId("offline"), error && offlineNotice(error, data));
  if (!data) {
    return;
  }
  // Times are compared with the member's clock, because the browser's may be wrong. Old data is shown as it was.
  const elapsed = error ? 0 : seconds;
  const now = Date.parse(data.time) + elapsed * 1000;
  const range = Number(/** @type {HTMLSelectElement} */ (byId("range")).value);
  const current = problems.data?.problems ?? [];
  document.querySelector("main")?.removeAttribute("hidden");
  update(byId("scope"), data.scope);
  update(byId("source"), `Reported by ${data.reported_by} `, freshness(data, seconds, Boolean(error)));
  update(byId("problems"), ...problemList(problems.data, error ? undefined : problems.error, now));
  update(byId("maintenance"), maintenance(data.maintenance_run));
  update(byId("summary"), ...summary(data, now, elapsed));
  update(byId("history"), ...history(data, current, now, range));
  fitToScreen(() => update(byId("topology"), topology(data, current, now, widthInRem(byId("topology")))));
}

/**
 * Shrinks the page until it fits, because a wall screen cannot be scrolled. The style sheet sets the smallest font size.
 *
 * @param {() => void} drawTopology whose layout depends on the font size
 */
function fitToScreen(drawTopology) {
  const sizes = () => `${innerWidth} ${innerHeight} ${document.body.offsetHeight}`;
  drawTopology();
  if (sizes() === fittedSizes || document.querySelector("details[open]")) {
    return;
  }
  for (const scale of SCALES) {
    document.documentElement.style.setProperty("--scale", String(scale));
    drawTopology();
    if (document.body.offsetHeight <= innerHeight) {
      break;
    }
  }
  fittedSizes = sizes();
}

/**
 * @param {Overview} data
 * @param {number} seconds since the last response
 * @param {boolean} offline
 */
function freshness(data, seconds, offline) {
  const late = offline || seconds * 1000 > POLL_MILLIS + TIMEOUT_MILLIS / 2;
  return `at ${timeOfDay(Date.parse(data.time))}${late ? `, ${duration(seconds)} ago` : ""}`;
}

/**
 * @param {string} error
 * @param {Overview | undefined} data
 */
function offlineNotice(error, data) {
  const links = (data?.members ?? [])
    .filter((member) => member.name !== data?.reported_by && !member.runs_patroni && member.state !== "lost")
    .flatMap(linkToPage);
  return element(
    "div.notice.critical",
    element("h2", icon("critical"), `No data from ${data?.reported_by ?? "this member"}: ${error}`),
    data &&
      element("p", `This page shows the cluster as it was at ${timeOfDay(Date.parse(data.time))}, and keeps retrying.`),
    links.length > 0 && element("p.links", "Open the page of another member:", ...links),
  );
}

/**
 * The address comes from the DCS, so only its host and port are used.
 *
 * @param {Member} member
 */
function linkToPage(member) {
  const origin = member.api_url?.match(/^https?:\/\/[\p{L}\p{N}_.:[\]-]+(?=\/|$)/u)?.[0];
  return origin ? [withAttributes(element("a", member.name), { href: `${origin}/ui` })] : [];
}

/** @param {HTMLElement} target */
function widthInRem(target) {
  return target.clientWidth / Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
}

byId("problems").addEventListener("click", (event) => copyCommand(event).then(draw));
byId("range").addEventListener("change", draw);
window.addEventListener("resize", draw);
setInterval(draw, REDRAW_MILLIS);
poll("overview", overview);
poll("problems", problems);
