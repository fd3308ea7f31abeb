// Lists of hosts, and the view of one host.

import {ask} from "./api.js";
import {h} from "./dom.js";
import {ago, byName, count, number, percent, rate, size} from "./format.js";
import {channelHref, hostHref, href, hrefWith} from "./route.js";
import {facts, link, paged, section, soft, table, tabs} from "./widgets.js";

// The tracker's states, in the order in which lists show them. Only a host's `attention` is an alarm.
export const STATES = {
  failed: "could not use the release", silent: "missed three reports", behind: "has not reported on the current release",
  waiting: "knows no release", fetching: "downloads the release", switched: "has switched, and is not healthy yet",
  fetched: "has the release, but has not switched to it", healthy: "uses the release", pinned: "stays with a release of its own choice",
};
const ORDER = Object.keys(STATES);

export const reasonOf = host => host.problem ?? host.why;
export const problemsFirst = hosts => hosts.toSorted((a, b) =>
  b.attention - a.attention || ORDER.indexOf(a.state) - ORDER.indexOf(b.state) ||
  (a.state === "fetching" && a.percent - b.percent) || byName(a.name, b.name));
export const hostLink = host => link(hostHref(host.host), host.name || host.host);

const stateOf = host => h(`span.state.${host.state}.${host.attention ? "attention" : ""}`, {title: STATES[host.state]}, host.state);
const progressOf = host => host.state === "fetching" && h(`span.${host.stale ? "soft" : ""}`, percent(host.percent));
const labelsOf = (host, target) => host.labels.map(label => [" ", h("a.label", {href: target({label})}, label)]);
const allHosts = options => href("hosts", options);

function releaseOf({current, newest, state, staged}) {
  if (!newest || newest === current) return String(current || "none");
  if (staged) return `${current || "none"}, ${newest} staged`;
  return `${current || "none"}${state === "failed" ? ", not" : " →"} ${newest}`;
}

// For the hosts of the fleet or of one channel. `target` makes the links of zones and labels.
export function hostTable(hosts, now, target = allHosts) {
  return table([
    ["host", "name", host => [hostLink(host), labelsOf(host, target)]],
    ["state", "status", stateOf],
    ["zone", "word", host => host.zone && link(target({zone: host.zone}), host.zone)],
    ["release", "tight", host => "current" in host && releaseOf(host)],
    ["progress", "figure", progressOf],
    ["rate", "figure", host => Number.isFinite(host.bytes_per_second) && rate(host.bytes_per_second)],
    ["reason", "text", host => reasonOf(host) && h(`span.${host.attention ? "" : "soft"}`, reasonOf(host))],
    ["last report", "figure", host => h(`span.${host.stale ? "warn" : "soft"}`, ago(now - host.seen_at))],
  ], hosts, host => host.host);
}

// The hosts that the view's options select, with the links that change those. `footer` gets the selected hosts.
export function hostList(hosts, now, {state, zone, label}, perPage, footer = () => null) {
  const matching = hosts.filter(host => (zone === undefined || host.zone === zone) && (label === undefined || host.labels.includes(label)));
  const inState = key => matching.filter(host => key === undefined || (key === "attention" ? host.attention : host.state === key));
  const choices = [undefined, "attention", ...ORDER].filter(key => key === undefined || key === state || inState(key).length)
    .map(key => [key, `${key === "attention" ? "need attention" : key ?? "all"} ${number(inState(key).length)}`]);
  const filters = Object.entries({zone, label}).filter(([, value]) => value !== undefined).map(([option, value]) =>
    h("a", {href: hrefWith({[option]: undefined}), "aria-current": "true", title: "Remove this filter"}, `${option} ${value || "unknown"} ×`));
  const selected = problemsFirst(inState(state));
  return [filters.length > 0 && h("nav.tabs", {"aria-label": "Filters"}, filters), tabs("state", choices),
    paged(selected, perPage, rows => h("div.card", hostTable(rows, now, hrefWith) ?? h("p.soft", "No host."), footer(selected)))];
}

export async function hostsView({options}) {
  const fleet = await ask("hosts", "brief");
  return {title: "Hosts", content: fleet && hostList(fleet.hosts, fleet.now, options, 100)};
}

export async function hostView({name: id}) {
  const fleet = await ask("hosts");
  const host = fleet?.hosts.find(one => one.host === id);
  if (!host) return {title: id, content: fleet && h("p.soft", "The tracker knows no such host.")};
  const channels = host.channels.toSorted((a, b) => b.attention - a.attention || byName(a.name, b.name));
  return {title: host.name || id, content: [
    h("div.card",
      host.problem && h(`p.${host.attention ? "problem" : "soft"}`, host.problem),
      facts(["state", stateOf(host)], ["last report", ago(fleet.now - host.seen_at)],
        ["zone", host.zone ? link(allHosts({zone: host.zone}), host.zone) : soft("unknown")],
        ["labels", host.labels.length > 0 && labelsOf(host, allHosts)], ["version", host.version || soft("unknown")],
        ["free disk", host.free_bytes === null ? soft("unknown") : size(host.free_bytes)], ["ID", h("code", host.host)])),
    section("releases", "Releases", {more: soft(count(channels.length, "channel"))}, h("div.card", table([
      ["channel", "name", one => link(channelHref(one.name), one.name)],
      ["state", "status", stateOf],
      ["release", "tight", releaseOf],
      ["progress", "figure", progressOf],
      ["reason", "text", one => one.why],
    ], channels, one => one.name) ?? h("p.soft", "This host follows no channel.")))]};
}
