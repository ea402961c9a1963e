// @ts-check
// The plan and the progress of a maintenance procedure, such as a rolling restart.

import { element, icon } from "./dom.js";
import { capitalized } from "./format.js";

/** @param {MaintenanceRun | undefined} run */
export function maintenance(run) {
  if (!run) {
    return undefined;
  }
  const current = run.steps.find((step) => !step.done);
  const steps = run.steps.map((step) =>
    element("li", step === current ? element("strong", step.title) : step.title, step.done && " (done)"),
  );
  return element(
    "div.panel",
    element("h2", capitalized(run.summary)),
    element("ol", ...steps),
    run.error && element("p", icon("warning"), ` ${capitalized(run.error)}`),
    (!run.owner || run.error) && element("p", run.hint),
  );
}
