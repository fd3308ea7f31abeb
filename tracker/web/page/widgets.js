// The parts that all views use.

import {h} from "./dom.js";
import {number} from "./format.js";
import {currentRoute, hrefWith} from "./route.js";

export const soft = (...children) => h("span.soft", children);
export const link = (target, ...children) => h("a", {href: target}, children);

// Left out if it has no content. `more` is a link beside the title.
export function section(id, title, {total, more}, ...content) {
  if (!content.flat(Infinity).some(Boolean)) return null;
  return h("section", {id, "data-key": id},
    h("div.heading", h("h2", title, total !== undefined && [" ", soft(number(total))]), more), content);
}

// Each part is [class, percent], and begins where the one before it ends.
export function bar(label, ...parts) {
  return h("div.bar", {role: "img", "aria-label": label}, parts.map(([kind, width]) => h(`i.${kind}`, {style: `width: ${width || 0}%`})));
}

// Each fact is [term, value], and is left out if it has no value.
export function facts(...entries) {
  return h("dl.facts", entries.filter(([, value]) => value).map(([term, value]) => h("div", {"data-key": term}, h("dt", term), h("dd", value))));
}

// Each column is [heading, classes, cell of a row]. A column without any content is left out.
export function table(columns, rows, keyOf) {
  if (!rows.length) return null;
  const used = columns.map(([heading, classes, cell]) => ({heading, classes, cells: rows.map(row => cell(row) || null)}))
    .filter(column => column.cells.some(Boolean));
  return h("table",
    h("thead", h("tr", used.map(({heading, classes}) => h(`th.${classes}`, {scope: "col", "data-key": heading}, heading)))),
    h("tbody", rows.map((row, index) => h("tr", {"data-key": keyOf(row)},
      used.map(({heading, classes, cells}) => h(`td.${classes}`, {"data-key": heading}, cells[index]))))));
}

// Links that set one option of the view. Each choice is [value, text].
export function tabs(option, choices) {
  const chosen = currentRoute().options[option];
  return h("nav.tabs", {"aria-label": `Filter by ${option}`, "data-key": option}, choices.map(([value, text]) =>
    h("a", {href: hrefWith({[option]: value}), "data-key": value ?? "all", "aria-current": value === chosen && "true"}, text)));
}

// The index of the first row on the chosen page, or on the last page if the list has become shorter.
export function pageOffset(perPage, total = Number.MAX_SAFE_INTEGER) {
  const page = Math.min(parseInt(currentRoute().options.page) || 1, Math.ceil(total / perPage), 1e6);
  return Math.max(0, page - 1) * perPage;
}

export function pager(perPage, total) {
  if (total <= perPage) return null;
  const offset = pageOffset(perPage, total), page = offset / perPage + 1;
  const turn = (text, to, exists) => h("a", {href: hrefWith({page: exists ? to : page}), "aria-disabled": !exists && "true"}, text);
  return h("nav.tabs.pager", {"aria-label": "Pages"}, turn("Previous", page - 1, page > 1), turn("Next", page + 1, offset + perPage < total),
    soft(`${number(offset + 1)} to ${number(Math.min(offset + perPage, total))} of ${number(total)}`));
}

export function paged(rows, perPage, show) {
  const offset = pageOffset(perPage, rows.length);
  return [show(rows.slice(offset, offset + perPage)), pager(perPage, rows.length)];
}
