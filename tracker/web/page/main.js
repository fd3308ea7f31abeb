// Shows the view that the URL names, and keeps it up to date.

import {ask, refused} from "./api.js";
import {channelView, channelsView} from "./channels.js";
import {h, render} from "./dom.js";
import {moveInGrid} from "./grid.js";
import {hostView, hostsView} from "./hosts.js";
import {overview} from "./overview.js";
import {currentRoute, href} from "./route.js";
import {searchView} from "./search.js";
import {noteAnswer, noteError, showStatus} from "./status.js";
import {torrentView, torrentsView} from "./torrents.js";

const POLL_MS = 2000, TYPING_MS = 150;

// A view takes the route, and resolves to {title, content}.
const VIEWS = new Map(Object.entries({
  search: searchView, channels: channelsView, channel: channelView, hosts: hostsView, host: hostView, torrents: torrentsView, torrent: torrentView}));

const main = document.querySelector("main"), search = document.getElementById("search");
let timer, latest = 0, shownPath = null;

function show(route, {title, content}) {
  document.title = `${title} · shoal-tracker`;
  render(main, h("div", {"data-key": route.path}, h("h1", title), content));
  if (shownPath !== null && shownPath !== route.path && document.activeElement !== search) {
    main.focus({preventScroll: true});
    scrollTo(0, 0);
  }
  shownPath = route.path;
}

async function update() {
  const mine = ++latest, route = currentRoute();
  try {
    const [status, view] = await Promise.all([ask("status"), (VIEWS.get(route.view) ?? overview)(route)]);
    if (mine !== latest) return;
    show(route, status ? view : {title: "Not signed in"});
    noteAnswer(status);
  } catch (failure) {
    if (mine !== latest) return;
    noteError(failure);
  }
  if (!document.hidden) updateAfter(POLL_MS);
}

function updateAfter(delay) {
  clearTimeout(timer);
  ++latest;  // the answers that are under way belong to the previous route
  timer = setTimeout(update, delay);
}

function navigate() {
  const {view, options} = currentRoute();
  search.value = view === "search" ? options.q ?? "" : "";
  updateAfter(0);
}

search.addEventListener("input", () => {
  // One search is one entry in the browser's history.
  const record = currentRoute().view === "search" ? "replaceState" : "pushState";
  history[record](null, "", search.value.trim() ? href("search", {q: search.value}) : "#");
  updateAfter(TYPING_MS);
});
search.form.addEventListener("submit", event => {
  event.preventDefault();
  main.querySelector("a")?.focus();
});
addEventListener("keydown", event => {
  if (event.key !== "/" || event.target === search || event.ctrlKey || event.metaKey) return moveInGrid(event);
  event.preventDefault();
  search.select();
});
addEventListener("click", event => {
  if (event.target.id !== "sign-in") return;
  refused.clear();
  updateAfter(0);
});
addEventListener("hashchange", navigate);
document.addEventListener("visibilitychange", () => document.hidden || updateAfter(0));
setInterval(showStatus, 1000);
navigate();
