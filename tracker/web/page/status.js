// What surrounds every view: the state of the connection, the tracker's own problems, and its counters.

import {refused} from "./api.js";
import {h, render} from "./dom.js";
import {ago, count, date, duration, joined, number} from "./format.js";
import {link} from "./widgets.js";

// Three updates are missing by then.
const STALE_AFTER_MS = 7000;

let status = null;  // the last answer to /api/v1/status
let updatedAt = null, waitingSince = performance.now(), error = null;

export function noteAnswer(answer) {
  if (answer) [status, updatedAt] = [answer, Date.now()];
  error = null;
  waitingSince = performance.now();
  showStatus();
}

export function noteError(failure) {
  error = failure.message;
  showStatus();
}

const isLate = () => performance.now() - waitingSince > STALE_AFTER_MS;

function savedText({persistent, seconds_since_written: seconds}) {
  return !persistent ? "kept in memory only" : seconds === null ? "not written yet" : `last write ${ago(seconds)}`;
}

function footer() {
  return [
    status.refused > 0 && h("details", {id: "refused"}, h("summary", `${count(status.refused, "announce or scrape", "announces and scrapes")} refused since the start`),
      h("ul", status.refused_by_reason.map(one => h("li", `${number(one.count)} × ${one.reason}`)))),
    h("p", joined(`shoal-tracker ${status.version}`, `up ${duration(status.uptime)}`, count(status.announces, "announce"), savedText(status.store)),
      " · ", link("api/v1/status", "API"), " · ", link("metrics", "metrics"))];
}

export function showStatus() {
  const state = error ? "disconnected" : refused.size ? "refused" : isLate() ? "stale" : status ? "live" : "connecting";
  const shownFrom = updatedAt && ` The figures below are from ${date(updatedAt / 1000)}.`;
  document.body.dataset.state = state;
  render(document.getElementById("link"), state === "refused" ? "token refused" : state);
  render(document.getElementById("alerts"),
    state === "disconnected" && h("p.problem", `The page cannot be updated (${error}), and keeps trying.`, shownFrom),
    state === "stale" && h("p.problem", "The tracker does not answer. The page keeps trying.", shownFrom),
    refused.size > 0 && h("p.problem", {"data-key": "token"},
      `The tracker refused the token, or got none, so ${refused.has("status") ? "nothing" : "not everything"} can be shown. `,
      "Give it as the password, with any user name. ", h("button", {id: "sign-in", type: "button"}, "Sign in")),
    status?.store.healthy === false && h("p.problem", {"data-key": "store"},
      `${status.store.problem.replace(/^t/, "T")} (${savedText(status.store)}). The tracker continues in memory, so a restart would lose recent changes.`));
  if (status) render(document.querySelector("footer"), footer());
}
