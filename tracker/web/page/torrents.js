// Lists of torrents, and the view of one torrent with its peers.

import {ask} from "./api.js";
import {h} from "./dom.js";
import {ago, count, duration, joined, number, percent, rate, size, sum} from "./format.js";
import {href} from "./route.js";
import {bar, facts, link, pageOffset, pager, section, soft, table, tabs} from "./widgets.js";

const PER_PAGE = 100;

// A hybrid torrent is listed once, and those with problems or downloads come first.
export const askTorrents = options => ask("torrents", {once: true, sort: "activity", ...options});
export const torrentLink = torrent => link(href(torrent.info_hash), torrent.name ?? h("code", torrent.info_hash));

const peersOf = part => part.seeds + part.downloaders + part.partial_seeds;
const doneOf = part => peersOf(part) ? `${number(part.seeds)} of ${number(peersOf(part))} done` : "no host";
const sizeOf = torrent => torrent.size === null ? "size unknown" : (torrent.name === null ? "≈\u00a0" : "") + size(torrent.size);
const timeLeftOf = torrent => torrent.downloaders > 0 && (torrent.seconds_left === null ? "unknown" : duration(torrent.seconds_left));

// The sum of the known rates is a lower bound.
function rateOf({downloaders, unknown_rates: unknown, bytes_per_second: bytes}) {
  return downloaders > 0 && (unknown >= downloaders ? "unknown" : (unknown ? "≥\u00a0" : "") + rate(bytes));
}

function progressBar(part, mean) {
  const done = peersOf(part) && 100 * part.seeds / peersOf(part);
  return bar(percent(mean), ["done", done], ["working", Math.max(0, (mean ?? 0) - done)]);
}

export function torrentTable(torrents) {
  const active = torrents.filter(torrent => torrent.downloaders > 0);
  const total = Object.fromEntries(["downloaders", "unknown_rates", "bytes_per_second"].map(key => [key, sum(active, torrent => torrent[key])]));
  return torrents.length > 0 && h("div.card", table([
    ["torrent", "name", torrent => [torrentLink(torrent), !torrent.registered && [" ", h("span.label", "unregistered")]]],
    ["hosts", "word", torrent => [doneOf(torrent), torrent.problem && [", ", h("b.bad", torrent.problem)]]],
    ["", "meter", torrent => progressBar(torrent, torrent.percent?.mean)],
    ["progress", "figure", torrent => torrent.downloaders > 0 && percent(torrent.percent_unfinished)],
    ["rate", "figure", rateOf],
    ["time left", "figure", timeLeftOf],
    ["as of", "figure", torrent => torrent.downloaders > 0 && soft(ago(torrent.age))],
    ["size", "figure", torrent => soft(sizeOf(torrent))],
  ], torrents, torrent => torrent.info_hash), active.length > 1 && h("p.total", `${rateOf(total)} in total, for these ${number(active.length)} downloads`));
}

export async function torrentsView({options: {kind, q}}) {
  const list = await askTorrents({offset: pageOffset(PER_PAGE), limit: PER_PAGE, text: q ?? "", ...(kind && {registered: kind === "registered"})});
  return {title: q ? `Torrents with “${q}”` : "Torrents", content: list && [
    tabs("kind", [[undefined, "all"], ["registered", "registered"], ["unregistered", "unregistered"]]),
    torrentTable(list.torrents) || h("p.soft", "No torrent."), pager(PER_PAGE, list.total)]};
}

function peerState({state, stalled}) {
  if (state === "lost" || stalled) return h("span.state.problem", stalled ? "stalled" : state);
  return state === "leecher" ? h("span.state.fetching", "downloading") : h("span.state.healthy", state === "seed" ? "done" : "has its part");
}

function peerTable(peers) {
  const receives = peer => peer.state === "leecher";
  return table([
    ["host", "name", peer => peer.addresses.join(" ") || peer.host],
    ["state", "status", peerState],
    ["client", "word", peer => peer.client],
    ["site", "word", peer => peer.site],
    ["", "meter", peer => bar(percent(peer.percent), [peer.state === "seed" ? "done" : "working", peer.percent])],
    ["progress", "figure", peer => percent(peer.percent)],
    ["rate", "figure", peer => receives(peer) && (peer.rate_known ? rate(peer.bytes_per_second) : "unknown")],
    ["time left", "figure", peer => receives(peer) && peer.seconds_left && duration(peer.seconds_left)],
    ["as of", "figure", peer => soft(ago(peer.seconds_since_seen))],
  ], peers, peer => peer.addresses.join());
}

function siteTable(sites) {
  return table([
    ["site", "name", site => site.site ?? soft("elsewhere")],
    ["hosts", "word", site => joined(doneOf(site), site.lost && `${number(site.lost)} lost`, site.stalled && `${number(site.stalled)} stalled`)],
    ["", "meter", site => progressBar(site, site.percent)],
    ["mean of all hosts", "figure", site => percent(site.percent)],
    ["rate", "figure", site => site.downloaders > 0 && rate(site.bytes_per_second)],
  ], sites, site => site.site);
}

// A hybrid torrent has a swarm for each of its hashes.
function hashesOf({info_hash: own, info_hashes: all}) {
  return all.map((hash, index) => h("p.soft", h("code", hash === own ? hash : link(href(hash), hash)), all.length > 1 && ` (v${index + 1})`));
}

export async function torrentView({name: hash, options: {state, site}}) {
  const torrent = await ask(`torrents/${encodeURIComponent(hash)}`,
    {state: state ?? "all", offset: pageOffset(PER_PAGE), limit: PER_PAGE, ...(site !== undefined && {site})});
  if (!torrent) return {title: hash, content: h("p.soft", "The tracker shows no such swarm.")};
  const downloads = torrent.downloaders > 0, hasSites = torrent.sites.length > 1;
  const states = [[undefined, "all", peersOf(torrent) + torrent.lost], ["leecher", "downloading", torrent.downloaders], ["stalled", "stalled", torrent.stalled],
    ["lost", "lost", torrent.lost], ["partial-seed", "has its part", torrent.partial_seeds], ["seed", "done", torrent.seeds]];
  return {title: torrent.name ?? hash, content: [
    h("div.card", {id: "summary"}, torrent.problem && h("p.problem", torrent.problem),
      facts(["hosts", doneOf(torrent)], ["progress", downloads && percent(torrent.percent_unfinished)],
        ["median host", downloads && percent(torrent.percent?.p50)], ["slowest 1 %", downloads && percent(torrent.percent?.p99)],
        ["total rate", rateOf(torrent)], ["time left", timeLeftOf(torrent)], ["oldest figure", downloads && ago(torrent.age)],
        ["size", sizeOf(torrent)], ["completed", count(torrent.completed, "download")]),
      progressBar(torrent, torrent.percent?.mean), hashesOf(torrent)),
    section("sites", "Sites", {}, hasSites && h("div.card", siteTable(torrent.sites))),
    section("peers", "Hosts", {},
      tabs("state", states.filter(([key, , many]) => many || key === state).map(([key, text, many]) => [key, `${text} ${number(many)}`])),
      hasSites && tabs("site", [[undefined, "all sites"], ...torrent.sites.map(one => [one.site ?? "", one.site ?? "elsewhere"])]),
      h("div.card", peerTable(torrent.peers) ?? h("p.soft", "No host.")), pager(PER_PAGE, torrent.total))]};
}
