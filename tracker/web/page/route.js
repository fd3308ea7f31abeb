// The URL's fragment holds all that the reader chose: #VIEW/NAME?OPTIONS.

export function currentRoute() {
  const [, path, query] = /^#?([^?]*)\??(.*)$/s.exec(location.hash);
  const options = Object.fromEntries(new URLSearchParams(query));
  if (/^[0-9a-f]{40}$/.test(path)) return {path, view: "torrent", name: path, options};
  const [view, ...name] = path.split("/");
  return {path, view, name: decoded(name.join("/")), options};
}

function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function href(path, options = {}) {
  const query = String(new URLSearchParams(Object.entries(options).filter(([, value]) => value !== undefined)));
  return `#${path}${query && "?"}${query}`;
}

// The current view from its first page, with these options changed. An undefined one is removed.
export function hrefWith(changes) {
  const {path, options} = currentRoute();
  return href(path, {...options, page: undefined, ...changes});
}

export const encodedPath = name => name.split("/").map(encodeURIComponent).join("/");
export const channelHref = name => href(`channel/${encodedPath(name)}`);
export const hostHref = id => href(`host/${encodedPath(id)}`);
