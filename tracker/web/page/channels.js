// Lists of channels, and the view of one channel.

import {ask} from "./api.js";
import {h} from "./dom.js";
import {ago, byName, count, date, duration, joined, number, percent, rate, size, sum} from "./format.js";
import {hostList} from "./hosts.js";
import {rolloutList} from "./rollouts.js";
import {channelHref, encodedPath, href} from "./route.js";
import {bar, facts, link, paged, section, soft, table} from "./widgets.js";

const VERDICTS = ["problem", "rolling out", "staged", "healthy", "empty"];

export const byVerdict = channels => channels.toSorted((a, b) =>
  VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict) || byName(a.name, b.name));
export const problemsOf = channel => channel.problems.map(({kind, text}) => h("p.problem", {"data-key": kind}, text));

const verdictOf = ({verdict}) => h(`span.state.${verdict.replace(" ", "-")}`, verdict === "empty" ? "no release" : verdict);

function summaryOf({summary: {total, healthy, staged}}) {
  return total ? joined(`${number(healthy)} of ${number(total)} healthy`, staged && `${number(staged)} staged`) : "no host";
}

function downloadOf({download}) {
  return download && joined(`${percent(download.percent)} downloaded`, download.seconds_left && `${duration(download.seconds_left)} left`);
}

function healthBar(channel) {
  const {total, healthy, attention} = channel.summary;
  const share = hosts => total && 100 * hosts / total;
  const downloaded = Math.min(channel.download?.percent ?? 0, 100 - share(attention));
  return bar(summaryOf(channel), ["done", share(healthy)], ["working", Math.max(0, downloaded - share(healthy))], [attention ? "failed" : "gap", share(attention)]);
}

function releaseOf({release, releases}) {
  const waiting = releases.filter(one => !one.published_at).map(one => one.number);
  return joined(release?.number, waiting.length && `${waiting.join(", ")} ${waiting.length === 1 ? "waits" : "wait"} for a rollout`);
}

function waveOf({wave}) {
  if (!wave) return null;
  const who = [...wave.labels.map(label => `label ${label}`), wave.share && `${number(100 * wave.share)}\u00a0% of the hosts`].filter(Boolean);
  return `${who.length ? `Rolled out to ${who.join(" and ")}; the others` : "Staged; all hosts"} stay with ${wave.others ? `release ${wave.others.number}` : "no release"}.`;
}

export function channelTable(channels) {
  return table([
    ["channel", "name", channel => link(channelHref(channel.name), channel.name)],
    ["state", "status", verdictOf],
    ["release", "word", releaseOf],
    ["", "meter", healthBar],
    ["hosts", "text", channel => joined(summaryOf(channel), downloadOf(channel))],
    ["size", "figure", channel => channel.release && soft(size(channel.release.size))],
  ], channels, channel => channel.name);
}

export async function channelsView() {
  const list = await ask("channels");
  return {title: "Channels", content: list &&
    paged(byVerdict(list.channels), 100, rows => h("div.card", channelTable(rows) ?? h("p.soft", "No channel is registered.")))};
}

function totalRate(hosts) {
  const receiving = hosts.filter(host => host.bytes_per_second !== null);
  return receiving.length > 0 && h("p.total", `${rate(sum(receiving, host => host.bytes_per_second))} in total, to ${count(receiving.length, "host")}`);
}

function releaseTable(releases, rollouts) {
  const publisherOf = release => rollouts.find(one => one.digest === release.digest && one.action === "publish")?.user;
  return table([
    ["release", "tight", release => link(href(release.info_hash), release.number)],
    ["content", "word", release => release.name],
    ["note", "text", release => release.note],
    ["by", "word", publisherOf],
    ["published", "tight", release => release.published_at ? date(release.published_at) : soft("waits for a rollout")],
    ["used by", "figure", release => count(release.hosts, "host")],
    ["size", "figure", release => size(release.size)],
  ], releases.toSorted((a, b) => b.number - a.number), release => release.digest);
}

export async function channelView({name, options}) {
  const [channel, followers, log] = await Promise.all(["status", "hosts", "log"].map(part => ask(`channels/${encodedPath(name)}`, part)));
  if (!channel || !followers || !log) return {title: name, content: h("p.soft", "The tracker shows no such channel.")};
  const {release, watcher} = channel, {now} = followers;
  return {title: name, content: [
    h("div.card", {id: "summary"}, problemsOf(channel),
      facts(["state", verdictOf(channel)], ["release", releaseOf(channel)], ["hosts", summaryOf(channel)], ["download", downloadOf(channel)],
        ["size", release && size(release.size)], ["watcher", watcher && `${watcher.name}: ${watcher.state}, ${ago(now - watcher.seen_at)}`]),
      healthBar(channel), [release?.note, waveOf(channel)].map(text => text && h("p", text))),
    section("hosts", "Hosts", {total: followers.hosts.length}, followers.hosts.length > 0 && hostList(followers.hosts, now, options, 20, totalRate)),
    section("rollouts", "History", {}, rolloutList(log.rollouts, now, options)),
    section("releases", "Releases", {total: channel.releases.length}, channel.releases.length > 0 && h("div.card", releaseTable(channel.releases, log.rollouts))),
    section("log", "Log", {}, log.events.length > 0 && h("details.card", h("summary", count(log.events.length, "event")), table([
      ["time", "tight", event => date(event.at)], ["from", "tight", event => event.from], ["event", "text", event => event.what],
    ], log.events.toReversed(), event => event.at)))]};
}
