// Builds elements, and updates the document without replacing what stays: focus, selections and open details survive.

// Characters that change the direction of writing could make one name look like another.
const DIRECTION_MARKS = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

// `tag` is a name with classes, such as "span.soft". Strings become text nodes, and are never parsed as HTML.
// The attribute `data-key` identifies an element among its siblings across updates.
export function h(tag, ...children) {
  const [name, ...classes] = tag.split(".").filter(Boolean);
  const element = document.createElement(name);
  if (classes.length) element.className = classes.join(" ");
  const attributes = children[0]?.constructor === Object ? children.shift() : {};
  for (const [key, value] of Object.entries(attributes)) if (isShown(value)) setAttribute(element, key, value);
  element.append(...children.flat(Infinity).filter(isShown).map(child =>
    child instanceof Node ? child : String(child).replace(DIRECTION_MARKS, "\ufffd")));
  return element;
}

function isShown(value) {
  return value !== null && value !== undefined && value !== false;
}

function setAttribute(element, name, value) {
  if (name === "style") element.style.cssText = value;  // the content security policy forbids the attribute
  else element.setAttribute(name, value);
}

function keyOf(node) {
  return node.nodeName + " " + (node.dataset?.key ?? "");
}

function patchNode(node, wanted) {
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.data !== wanted.data) node.data = wanted.data;
    return;
  }
  if (node.isEqualNode(wanted)) return;
  // The reader decides which details are open.
  const names = new Set([...node.getAttributeNames(), ...wanted.getAttributeNames()]);
  names.delete("open");
  for (const name of names) {
    const value = wanted.getAttribute(name);
    if (value === null) node.removeAttribute(name);
    else if (value !== node.getAttribute(name)) setAttribute(node, name, value);
  }
  patchChildren(node, [...wanted.childNodes]);
}

function patchChildren(parent, wanted) {
  const unused = Map.groupBy(parent.childNodes, keyOf);
  const children = wanted.map(child => {
    const kept = unused.get(keyOf(child))?.shift();
    if (kept) patchNode(kept, child);
    return kept ?? child;
  });
  for (const node of [...unused.values()].flat()) node.remove();
  let next = parent.firstChild;
  for (const child of children) {
    if (child === next) next = next.nextSibling;
    else parent.insertBefore(child, next);
  }
}

// Gives `parent` these children.
export function render(parent, ...children) {
  const focused = parent.contains(document.activeElement) ? document.activeElement : null;
  const target = focused?.getAttribute("href");
  patchChildren(parent, [...h("div", children).childNodes]);
  if (!focused || focused === document.activeElement) return;
  // An element loses the focus when it moves.
  const successor = focused.isConnected ? focused : [...parent.querySelectorAll("a")].find(link => link.getAttribute("href") === target);
  (successor ?? parent).focus({preventScroll: true});
}
