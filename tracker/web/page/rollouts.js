// A channel's history: the record of each rollout, with a timeline of its waves and of its slowest hosts.

import {h} from "./dom.js";
import {ago, count, date, duration, joined, number, size, sum} from "./format.js";
import {hostLink} from "./hosts.js";
import {hrefWith} from "./route.js";
import {bar, link, soft} from "./widgets.js";

const RECENT = 10;
const OUTCOME_STYLES = {"in progress": "rolling-out", staged: "staged", finished: "healthy", failed: "problem", undone: "problem"};

// A row of a timeline has a name, the seconds before it begins, and phases of [class, text, seconds].
function waveRows(waves, now) {
  let start = 0;
  return waves.map(wave => {
    const end = wave.ended_at ?? now, ready = wave.ready_at ?? end;
    // The wait between staging and `shoal rollout` may last days, and is no part of the rollout's time.
    const phases = [["working", "until ready", ready - wave.began_at], ["soak", "soak", wave.name === "staging" ? 0 : end - ready]];
    const row = {key: wave.sequence, name: [wave.name, soft(` ${number(wave.ready)} of ${number(wave.hosts)}`)], start, phases};
    start += lengthOf(row);
    return row;
  });
}

function hostRow(host) {
  return {key: host.host, name: hostLink(host), start: 0, phases: [
    ["working", "download", host.download_seconds], ["check", "check", host.check_seconds], ["done", "health", host.health_seconds]]};
}

const lengthOf = row => sum(row.phases, ([, , seconds]) => Math.max(0, seconds));

function timeline(title, rows, scale) {
  return rows.length > 0 && h("div.timeline", {"data-key": title}, h("h3", title), rows.map(({key, name, start, phases}) => {
    const shown = phases.filter(([, , seconds], index) => seconds !== null && (seconds >= 0.05 || index === 0))
      .map(([kind, text, seconds]) => ({kind, text: `${text} ${duration(Math.max(0, seconds))}`, width: 100 * Math.max(0, seconds) / scale}));
    return h("div", {"data-key": key}, h("span", name),
      bar(joined(...shown.map(one => one.text)), ["gap", 100 * start / scale], ...shown.map(one => [one.kind, one.width])),
      h("span.phases", shown.length ? shown.map(one => h("span", h(`i.${one.kind}`), one.text)) : soft("times unknown")));
  }));
}

function casualties(hosts, total, word) {
  return [hosts.map(host => h("p.problem", {"data-key": host.host}, hostLink(host), ` ${word}`, host.why && `: ${host.why}`)),
    total > hosts.length && h("p.soft", `${count(total - hosts.length, "more host")} ${word}.`)];
}

function rolloutCard(rollout, now, open) {
  const {action, release, user, outcome, returned_to: returnedTo, origin_copies: copies} = rollout;
  const waves = waveRows(rollout.waves, now), slowest = rollout.slowest.map(hostRow);
  const scale = Math.max(0.001, ...[...waves, ...slowest].map(row => row.start + lengthOf(row)));
  const others = [...new Set(rollout.waves.map(wave => wave.user))].filter(one => one && one !== user);
  return h("details.card.rollout", {"data-key": rollout.sequence, open: open && ""},
    h("summary",
      h("b", `${action} ${action === "rollback" ? "to" : "of"} release ${release}`), " ",
      h(`span.state.${OUTCOME_STYLES[outcome] ?? ""}`, joined(outcome, returnedTo && `back to release ${returnedTo}`)), " ",
      soft(joined(user && `by ${user}`, date(rollout.began_at), ago(now - rollout.began_at)))),
    h("p", joined(rollout.name, size(rollout.size)), rollout.note && `: ${rollout.note}`),
    h("p", joined(`${number(rollout.ready)} of ${count(rollout.hosts, "host")} ready after ${duration(rollout.seconds)}`,
      others.length && `rolled out by ${others.join(" and ")}`, copies !== null && `the origin sent ${copies.toFixed(2)} copies`), ". ",
      rollout.cause_text && h("b", `Limited by ${rollout.cause_text}.`)),
    casualties(rollout.failed, rollout.failed_count, "failed"), casualties(rollout.silent, rollout.silent_count, "fell silent"),
    timeline("Waves", waves, scale), timeline("Slowest hosts", slowest, scale));
}

export function rolloutList(rollouts, now, {history}) {
  const shown = rollouts.toReversed().slice(0, history ? undefined : RECENT);
  return [shown.map((rollout, index) => rolloutCard(rollout, now, index === 0)),
    shown.length < rollouts.length && h("p", link(hrefWith({history: "all"}), `Show ${count(rollouts.length - shown.length, "older rollout")}`))];
}
