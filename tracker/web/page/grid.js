// The map of the fleet: one cell for each host, by zone. The states differ in shape as well as in colour.

import {h} from "./dom.js";
import {byName, count, joined, number, percent} from "./format.js";
import {STATES} from "./hosts.js";
import {hostHref, href} from "./route.js";
import {link, soft} from "./widgets.js";

function cell(host, index) {
  const text = `${host.name}: ${joined(host.state, host.state === "fetching" && percent(host.percent), host.problem)}`;
  // Tab stops once in each zone, and the arrow keys move within it.
  return h(`a.cell.${host.state}.${host.attention ? "attention" : ""}`, {
    href: hostHref(host.host), title: text, tabindex: index === 0 ? 0 : -1, "data-key": host.host,
    style: host.state === "fetching" && `--part: ${host.percent ?? 0}%`});
}

function legend(hosts) {
  const entry = (state, members, text) => members.length > 0 &&
    h("a", {href: href("hosts", {state}), "data-key": state}, h(`span.cell.${state}`), `${number(members.length)} ${text}`);
  const urgent = hosts.filter(host => host.attention);
  return h("div.legend", entry("attention", urgent, urgent.length === 1 ? "needs attention" : "need attention"),
    Object.keys(STATES).map(state => entry(state, hosts.filter(host => host.state === state), state)));
}

export function grid(hosts) {
  const zones = [...Map.groupBy(hosts, host => host.zone)].sort(([a], [b]) => byName(a, b));
  return h("div.card", legend(hosts), zones.map(([zone, members]) => h("div.zone", {"data-key": zone},
    link(href("hosts", {zone}), zone || "unknown zone"), soft(" ", count(members.length, "host")), h("div.cells", members.map(cell)))));
}

export function moveInGrid(event) {
  if (!event.target.matches(".cells .cell") || event.altKey || event.metaKey) return;
  const cells = [...event.target.parentNode.children];
  const columns = cells.filter(one => one.offsetTop === cells[0].offsetTop).length;
  const step = {ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns, Home: -Infinity, End: Infinity}[event.key];
  if (!step) return;
  event.preventDefault();
  cells[Math.max(0, Math.min(cells.length - 1, cells.indexOf(event.target) + step))].focus();
}
