// Requests to the tracker's API.

// Long enough to answer the browser's password dialog, during which a request is pending.
const TIMEOUT_MS = 30_000;

// Relative to the page, so that it works below a proxy's prefix. fetch() rejects a URL with a password, which the page's own may have.
const BASE = new URL("api/v1/", location.origin + location.pathname);

// The paths whose token was refused. They are not requested again until it is cleared, because each request would open the dialog.
export const refused = new Set();

// Resolves to null if there is no such thing or the token is refused, and rejects after any other error.
export async function ask(path, query = "") {
  if (refused.has(path)) return null;
  const url = new URL(path, BASE);
  url.search = typeof query === "string" ? query : new URLSearchParams(query);
  const answer = await fetch(url, {cache: "no-store", signal: AbortSignal.timeout(TIMEOUT_MS)});
  if (answer.ok) return answer.json();
  if (answer.status === 401 || answer.status === 403) refused.add(path);
  // A proxy's own 404 says nothing about the fleet.
  else if (answer.status !== 404 || !answer.headers.get("Content-Type")?.includes("json")) throw new Error(`HTTP status ${answer.status}`);
  return null;
}
