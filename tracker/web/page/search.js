// The results of the search box.

import {ask} from "./api.js";
import {byVerdict, channelTable} from "./channels.js";
import {h} from "./dom.js";
import {byName, count} from "./format.js";
import {hostTable, problemsFirst} from "./hosts.js";
import {href} from "./route.js";
import {askTorrents, torrentTable} from "./torrents.js";
import {link, paged, section, soft} from "./widgets.js";

const ROWS = 20;

// Links to the hosts of each zone or label that matches.
function groups(option, values, matches) {
  return [...Map.groupBy(values.filter(matches), value => value)].sort(([a], [b]) => byName(a, b)).map(([value, members]) =>
    h("a", {href: href("hosts", {[option]: value}), "data-key": option + value}, `${option} ${value} `, soft(count(members.length, "host"))));
}

export async function searchView({options: {q = ""}}) {
  const text = q.trim().toLowerCase(), matches = word => word !== "" && word.toLowerCase().includes(text);
  const [list, fleet, found] = await Promise.all([ask("channels"), ask("hosts", "brief"), askTorrents({text, limit: ROWS})]);
  const all = fleet?.hosts ?? [];
  const channels = byVerdict(list?.channels.filter(channel => matches(channel.name)) ?? []);
  const isExact = host => host.name.toLowerCase() === text;
  const hosts = problemsFirst(all.filter(host => host.host.startsWith(text) || [host.name, host.zone, ...host.labels].some(matches)))
    .sort((a, b) => isExact(b) - isExact(a));
  const links = [...groups("zone", all.map(host => host.zone), matches), ...groups("label", all.flatMap(host => host.labels), matches)];
  const content = [
    section("groups", "Zones and labels", {}, links.length > 0 && h("nav.tabs", links)),
    section("channels", "Channels", {total: channels.length}, channels.length > 0 && h("div.card", channelTable(channels))),
    section("hosts", "Hosts", {total: hosts.length}, hosts.length > 0 && paged(hosts, ROWS, rows => h("div.card", hostTable(rows, fleet.now)))),
    found && section("torrents", "Torrents", {total: found.total, more: found.total > ROWS && link(href("torrents", {q: text}), "all of them ›")},
      torrentTable(found.torrents))];
  return {title: `Search for “${q.trim()}”`, content: content.some(Boolean) ? content : h("p.soft", "No host, zone, label, channel or torrent matches.")};
}
