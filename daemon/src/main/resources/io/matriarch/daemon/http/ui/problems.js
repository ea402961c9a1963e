// @ts-check
// The problems that the member reports. The page adds no diagnosis of its own.

import { element, icon, withAttributes } from "./dom.js";
import { age, capitalized, moment } from "./format.js";

const FEEDBACK_MILLIS = 2000;

/** The command that was last copied, and what its button says until when. */
let feedback = { command: "", label: "", until: 0 };

/**
 * The state of the cluster in a few words.
 *
 * @param {ProblemList | undefined} list undefined if there is no current list
 * @returns {{state: "ok" | "warning" | "critical" | "unknown", text: string}}
 */
export function verdict(list) {
  if (!list) {
    return { state: "unknown", text: "Status unknown" };
  }
  const critical = list.problems.filter((problem) => problem.severity === "critical").length;
  const warnings = list.problems.length - critical;
  const parts = [
    critical > 0 && `${critical} critical`,
    warnings > 0 && `${warnings} warning${warnings > 1 ? "s" : ""}`,
  ];
  return { state: list.status, text: parts.filter(Boolean).join(", ") || "No problems" };
}

/**
 * @param {ProblemList | undefined} list
 * @param {string | undefined} error why the list could not be updated
 * @param {number} now
 */
export function problemList(list, error, now) {
  const problems = list?.problems ?? [];
  return [
    error &&
      element(
        "div.notice.warning",
        element("h2", icon("warning"), `Could not get the list of problems: ${error}`),
        problems.length > 0 && element("p", "The problems below are from the last response."),
      ),
    ...problems.map((problem) => card(problem, now)),
  ];
}

/**
 * @param {Problem} problem
 * @param {number} now
 */
function card(problem, now) {
  return element(
    `article.problem.${problem.severity}`,
    element(
      "div.cause",
      element("h2", problem.summary),
      element(
        "p.details",
        element("strong.severity", icon(problem.severity), capitalized(problem.severity)),
        problem.member && element("span", problem.member),
        element("span", `since ${moment(problem.since, now)} (${age(problem.since, now)})`),
        element("code", problem.code),
      ),
      problem.evidence === "<hidden>"
        ? element("p.details", "The evidence can contain secrets. To see it, run matriarchctl explain.")
        : problem.evidence && element("pre.evidence", problem.evidence),
    ),
    element(
      "div.remedy",
      element("p", element("strong", "Remedy: "), problem.remedy),
      problem.command && command(problem.command),
    ),
  );
}

/** @param {string} text */
function command(text) {
  const label = feedback.command === text && Date.now() < feedback.until ? feedback.label : "Copy";
  // A line break inside "--option" would be retyped as a space.
  const words = text.split(/(\s+)/).map((word) => (word.startsWith("--") ? element("span.option", word) : word));
  return element(
    "div.command",
    element("code", ...words),
    withAttributes(element("button", label), { type: "button" }),
  );
}

/**
 * Copies a command to the clipboard if its button was clicked. If the browser refuses, the command stays selected.
 *
 * @param {Event} event
 */
export async function copyCommand(event) {
  const code = event.target instanceof HTMLButtonElement ? event.target.previousElementSibling : null;
  if (!code) {
    return;
  }
  const text = code.textContent ?? "";
  getSelection()?.selectAllChildren(code);
  // Browsers offer navigator.clipboard only with TLS or on localhost.
  const copied = navigator.clipboard
    ? await navigator.clipboard.writeText(text).then(
        () => true,
        () => false,
      )
    : document.execCommand("copy");
  feedback = { command: text, label: copied ? "Copied" : "Selected", until: Date.now() + FEEDBACK_MILLIS };
}
