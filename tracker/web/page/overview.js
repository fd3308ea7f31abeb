// The first view: the problems, and then the channels, hosts and torrents.

import {ask} from "./api.js";
import {byVerdict, channelTable, problemsOf} from "./channels.js";
import {h} from "./dom.js";
import {count, joined} from "./format.js";
import {grid} from "./grid.js";
import {hostTable, problemsFirst} from "./hosts.js";
import {channelHref, href} from "./route.js";
import {askTorrents, torrentLink, torrentTable} from "./torrents.js";
import {link, section} from "./widgets.js";

const ROWS = 10;

function problemList(channels, hosts, torrents, now) {
  const item = (key, name, problems) => h("div.item", {"data-key": key}, h("b", name), h("div", problems));
  return [
    channels.length + torrents.length > 0 && h("div.card", {"data-key": "items"},
      channels.slice(0, ROWS).map(channel => item(channel.name, link(channelHref(channel.name), channel.name), problemsOf(channel))),
      channels.length > ROWS && h("p", link(href("channels"), `${count(channels.length - ROWS, "more channel")} ›`)),
      torrents.map(torrent => item(torrent.info_hash, torrentLink(torrent), h("p.problem", torrent.problem)))),
    hosts.length > 0 && h("div.card", hostTable(problemsFirst(hosts).slice(0, ROWS), now),
      hosts.length > ROWS && h("p", link(href("hosts", {state: "attention"}), `${count(hosts.length - ROWS, "more host")} ›`)))];
}

export async function overview() {
  const [list, fleet, registered, others] = await Promise.all([ask("channels"), ask("hosts", "brief"),
    askTorrents({registered: true, release: false, limit: 2 * ROWS}), askTorrents({registered: false, limit: ROWS})]);
  const channels = byVerdict(list?.channels ?? []), hosts = fleet?.hosts ?? [];
  const torrents = [registered, others].flatMap(part => part?.torrents ?? []), allTorrents = (registered?.total ?? 0) + (others?.total ?? 0);
  const urgent = [channels.filter(channel => channel.verdict === "problem"), hosts.filter(host => host.attention), torrents.filter(one => one.problem)];
  const problems = joined(...["channel", "host", "torrent"].map((noun, index) => urgent[index].length && count(urgent[index].length, noun)));
  const isEmpty = channels.length + hosts.length + allTorrents === 0;
  const calm = !list || !fleet || !registered ? "Overview" : isEmpty ? "Nothing here yet" : "Nothing needs attention";
  const shown = channels.slice(0, Math.max(ROWS, Math.min(5 * ROWS, channels.findLastIndex(one => one.verdict === "rolling out") + 1)));
  return {title: problems ? `Needs attention: ${problems}` : calm, content: [
    problems && h("section", {id: "problems", "data-key": "problems"}, problemList(...urgent, fleet?.now)),
    isEmpty && list && h("p.soft", "Register a channel, or point a client at this tracker's ", h("code", "/announce"), "."),
    section("channels", "Channels", {total: channels.length, more: shown.length < channels.length && link(href("channels"), "all channels ›")},
      shown.length > 0 && h("div.card", channelTable(shown))),
    section("hosts", "Hosts", {total: hosts.length, more: link(href("hosts"), "as a list ›")}, hosts.length > 0 && grid(hosts)),
    section("torrents", "Torrents", {total: allTorrents, more: torrents.length < allTorrents && link(href("torrents"), "all torrents ›")},
      torrentTable(torrents))]};
}
