// Keeps an open page true. The server tells what happened (see /live); this asks for the page anew and puts
// the parts that differ in place of the old ones. The server alone renders: nothing is drawn here but numbers
// and one sentence. Without this script every page is complete, and as old as its last load.
//
// In the page:
//   #live [data-since] [data-me] [data-follow]
//                                     the newest event that the page knows; the reader; the script that follows
//   #live [data-says-news] [data-says-more-news] [data-says-gone]
//                                     texts for what others did, with {event} and {count}, and for a line that left its list
//   [data-live]                       a part with an id, replaced where it differs; with a value, only where the
//                                     value differs (a form that is being filled in stays)
//   [data-live-list]                  a list whose lines have ids: lines change in place and none moves. With the value
//                                     "needed", only news about its lines or about requests that need the reader reload it
//   [data-live-more="id"] [data-says-one] [data-says-other]
//                                     says how many lines that list has gained
//   [data-live-unsaid="#id"]          where text goes that was typed into a part that is replaced
//   [data-live-again="1500"]          a page that waits for what is no event: it is asked for again after so many
//                                     milliseconds, for as long as it says so
//   [data-live-requests]              the page shows requests beside such lists
//   [data-live-sessions]              the page shows break-glass sessions
//   [data-request]                    the request that the page shows: its news are told in words
//   [data-until-news]                 how things stood after the reader's last act: removed when others act on the request
//                                     with this id, or else on the one that the page shows
//   [data-refused="403"]              the page says why it shows nothing: the status that it came with
//   [data-count="waiting"]            a number of the frame
//   <count-down seconds>              how long something still lasts; at its end the page is asked for anew

/** @typedef {import("./follow.js").News} News */

const root = /** @type {HTMLElement} */ (document.getElementById("live"));
const me = root.dataset.me ?? "";
const title = document.title;

/** How long after news the page is asked for again: what comes together is drawn together. */
const SOON = 80;
/** The time over which pages spread their reloads for news that many of them get. */
const SPREAD = 1_500;
/** How long a sentence stays. */
const READ = 8_000;
/** How long to wait before asking again after trouble. */
const LATER = 10_000;
/** The script that follows the server. It stands beside this one. */
const FOLLOW = new URL(root.dataset.follow ?? "", import.meta.url).href;

let last = Number(root.dataset.since);
/** The worker that follows for all pages of the reader. @type {MessagePort | undefined} */
let shared;
/** What follows for this page alone, where the browser has no shared workers. @type {import("./follow.js").Follower | undefined} */
let own;
/** What happened to which request lately, in words: for lines that leave a list. @type {Map<string, string>} */
const said = new Map();

// ---- Being told

function connect() {
  try {
    // One for each member: someone else who signs in to this browser gets another one.
    const worker = new SharedWorker(FOLLOW, { name: me, type: "module" });
    worker.onerror = connectAlone;
    shared = worker.port;
    shared.onmessage = ({ data }) => hear(data);
    follow();
  } catch {
    connectAlone();
  }
}

async function connectAlone() {
  shared = undefined;
  try {
    const { Follower } = await import(FOLLOW);
    own = new Follower(me, hear);
    follow();
  } catch {
    setTimeout(connect, LATER);
  }
}

/** Follows from the last event that the page knows. A hidden page holds no connection of its own. */
function follow() {
  own?.start(last, !document.hidden);
  shared?.postMessage(last);
}

function leave() {
  own?.stop();
  shared?.postMessage(null);
  mark("stopped");
}

/** For styles and tests. @param {string} state */
function mark(state) {
  root.dataset.state = state;
}

/** @param {import("./follow.js").Message} message */
function hear({ state, news }) {
  if (state) mark(state);
  if (news) learn(news);
}

/** @param {News} news */
function learn({ last: newest, events, more, running, sessions, needed, counts }) {
  const fresh = events.filter(({ sequence }) => sequence > last);
  // News that another page asked for may tell nothing new here.
  const isNew = newest > last;
  last = Math.max(last, newest);
  count(counts);
  for (const { request, says } of fresh) said.set(request.id, says);
  const shown = first("[data-request]")?.dataset.request;
  const here = fresh.filter(({ request }) => request.id === shown);
  if (here.length > 0) tell(here.filter(({ actor }) => actor?.id !== me));
  outdate(fresh);
  // Every page tells of the break-glass sessions that run; some show all that happens to them.
  const follows = sessions && document.querySelector("[data-live-sessions]");
  if (here.length > 0 || (fresh.some(({ actor }) => actor?.id === me) && first(LISTS))) soon();
  else if ((isNew && (more || running || follows)) || concernsList(fresh, needed)) spread();
}

const LISTS = "[data-live-list], [data-live-requests]";

/** @param {News["events"]} events @param {boolean} needed */
function concernsList(events, needed) {
  if (events.length === 0) return false;
  const isShown = events.some(({ request }) => document.getElementById(`request-${request.id}`));
  return all(LISTS).some((list) => list.dataset.liveList !== "needed" || needed || isShown);
}

/** Reloads at a random moment, so that the pages of a whole organization don't all ask at once. */
function spread() {
  if (!wanted) soon(SOON + Math.random() * SPREAD);
}

/** @param {Record<string, number>} counts */
function count(counts) {
  for (const [name, number] of Object.entries(counts)) {
    for (const place of document.querySelectorAll(`[data-count="${name}"]`)) {
      const before = place.textContent;
      place.textContent = number > 99 ? "99+" : String(number);
      const around = /** @type {HTMLElement | null} */ (place.closest("[data-counted]"));
      if (around) around.hidden = number === 0;
      if (name === "unread" && before !== place.textContent) spread();
    }
  }
  document.title = counts.waiting > 0 ? `(${counts.waiting}) ${title}` : title;
}

/** Says what others did, so that nobody wonders why the page changed. @param {News["events"]} events */
function tell(events) {
  const newest = events.at(-1);
  if (!newest) return;
  const { saysNews = "", saysMoreNews = "" } = root.dataset;
  const text = events.length > 1 ? saysMoreNews.replaceAll("{count}", String(events.length - 1)) : saysNews;
  // A function keeps a `$` in the event as it is.
  say(text.replaceAll("{event}", () => newest.says));
}

/** What the reader did stays true. What it led to may not, once others act. @param {News["events"]} events */
function outdate(events) {
  const standing = first("[data-until-news]");
  const about = standing?.dataset.untilNews || first("[data-request]")?.dataset.request;
  if (events.some(({ request, actor }) => request.id === about && actor?.id !== me)) standing?.remove();
}

/** @type {number | undefined} */
let silence;

/** @param {string} sentence */
function say(sentence) {
  root.textContent = sentence;
  clearTimeout(silence);
  silence = setTimeout(() => (root.textContent = ""), READ);
}

// ---- Drawing

/** @type {number | undefined} */
let waiting;
let drawing = false;
let wanted = false;

function soon(delay = SOON) {
  wanted = true;
  // One after the other, so that what is drawn last is the newest.
  if (document.hidden || drawing) return;
  clearTimeout(waiting);
  waiting = setTimeout(draw, delay);
}

async function draw() {
  wanted = false;
  drawing = true;
  const address = location.href;
  const page = await fetchPage();
  drawing = false;
  // A filter that applied meanwhile made another page of it (see filter-form.js).
  if (address !== location.href) wanted = true;
  else if (page) show(page);
  if (isOver) return;
  // A server that has trouble is asked again later.
  if (!page || wanted) soon(page ? SOON : LATER);
  else again();
}

/** Whether the reader signed out, or reads as another member by now: the page then stays as it is, with what was typed. */
let isOver = false;

/** The page as it is now; nothing where the server cannot be reached or has trouble. */
async function fetchPage() {
  try {
    const answer = await fetch(location.href, { headers: { accept: "text/html", "x-live": "true" } });
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    const reader = page.getElementById("live")?.dataset.me;
    isOver = reader === undefined ? answer.ok : reader !== me;
    if (isOver) return leave();
    // A page that says why it shows nothing is as good as any, as long as it still says so.
    const shown = Number(first("[data-refused]")?.dataset.refused ?? 200);
    if (!answer.redirected && answer.status === shown) return page;
    // What the page shows is gone, the reader may not see it any more, or now may.
    if (answer.redirected || [200, 401, 403, 404].includes(answer.status)) location.reload();
  } catch {
    // Out of reach.
  }
  return null;
}

/** @param {string} selector @param {ParentNode} within @returns {HTMLElement | null} */
const first = (selector, within = document) => within.querySelector(selector);

/** @param {string} selector @param {ParentNode} within @returns {HTMLElement[]} */
const all = (selector, within = document) => [...within.querySelectorAll(selector)].filter((one) => one instanceof HTMLElement);

/** @param {Document} page */
function show(page) {
  for (const part of all("[data-live]")) swap(part, page.getElementById(part.id));
  for (const list of all("[data-live-list]")) merge(list, page.getElementById(list.id));
}

/** Looks again after a while, where the page says that something is about to come of which nobody tells. */
function again() {
  const part = first("[data-live-again]");
  if (part) soon(Number(part.dataset.liveAgain));
}

/** Whether the reader is in the middle of something there. @param {Element} part */
const inUse = (part) => part.querySelector(":popover-open, dialog[open]") !== null || part.matches(":popover-open");

/** @param {HTMLElement} old @param {HTMLElement | null} fresh */
function swap(old, fresh) {
  if (!fresh || inUse(old)) return;
  unfold(old, fresh);
  const [before, after] = [old.dataset.live, fresh.dataset.live];
  if (before === after && (before !== "" || old.outerHTML === fresh.outerHTML)) return;
  const unsaid = typed(old);
  const focused = inside(old);
  for (const one of fresh.querySelectorAll("[id]")) {
    if (!document.getElementById(one.id)) one.classList.add("is-new");
  }
  old.replaceWith(document.adoptNode(fresh));
  // The browser runs no script of a page that was only fetched. What was loaded before isn't loaded again. After an update of
  // the server a script is another, and fails: elements stay as the old one defined them.
  for (const script of fresh.querySelectorAll("script")) if (script.src) import(script.src).catch(() => {});
  for (const { name, value } of unsaid) keep(fresh, name, value);
  refocus(fresh, focused);
}

/** What the reader unfolded stays so. @param {Element} old @param {Element} fresh */
function unfold(old, fresh) {
  const [mine, theirs] = [old.querySelectorAll("details"), fresh.querySelectorAll("details")];
  if (mine.length === theirs.length) theirs.forEach((one, at) => (one.open = mine[at]?.open ?? false));
}

/** What has the focus in a part. @param {Element} part */
const inside = (part) => (part.contains(document.activeElement) ? document.activeElement : null);

/** The attributes by which an element is found again. */
const ALIKE = ["id", "name", "href", "for", "popovertarget"];

/** Gives the focus to what took the place of what had it, and the caret its place. @param {Element} part @param {Element | null} before */
function refocus(part, before) {
  if (!before) return;
  const alike = (/** @type {Element} */ one) => ALIKE.every((name) => one.getAttribute(name) === before.getAttribute(name));
  const found = all(before.tagName, part).filter(alike);
  const says = (/** @type {Element} */ one) => `${one.getAttribute("aria-label")} ${one.textContent}`;
  const same = found.find((one) => says(one) === says(before));
  // Another button would do something else when it is pressed.
  const now = same ?? (before instanceof HTMLButtonElement && found.length > 1 ? undefined : found[0]);
  now?.focus({ preventScroll: true });
  if (before instanceof HTMLTextAreaElement && now instanceof HTMLTextAreaElement) now.setSelectionRange(before.selectionStart, before.selectionEnd);
}

/** What was typed into a part, by the names of its fields. @param {Element} part */
function typed(part) {
  /** @type {NodeListOf<HTMLTextAreaElement | HTMLInputElement>} */
  const fields = part.querySelectorAll("textarea, input[type=text]");
  return [...fields].filter((field) => field.value !== field.defaultValue).map(({ name, value }) => ({ name, value }));
}

/**
 * Puts what was typed where it can still be said: into the same field, or where the part says.
 * @param {HTMLElement} part @param {string} name @param {string} text
 */
function keep(part, name, text) {
  const same = part.querySelector(`[name="${name}"]`);
  const other = part.dataset.liveUnsaid ? document.querySelector(part.dataset.liveUnsaid) : null;
  const field = /** @type {HTMLTextAreaElement | HTMLInputElement | null} */ (same ?? other);
  if (!field) return;
  // What was typed isn't lost from sight.
  const fold = field.closest("details");
  if (fold) fold.open = true;
  // A comment that was begun there stays, too.
  field.value = field === other && field.value !== "" ? `${field.value}\n\n${text}` : text;
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

/**
 * Lines change where they are. What left the list stays, marked, until the reader looks anew; so do new lines wait.
 * @param {Element} list @param {Element | null} fresh
 */
function merge(list, fresh) {
  if (!fresh) return;
  const [mine, theirs] = [list, fresh].map((of) => new Map(all("li[id]", of).map((line) => [line.id, line])));
  if (!mine || !theirs) return;
  if (mine.size === 0 || theirs.size === 0) {
    if (mine.size !== theirs.size) list.replaceChildren(...fresh.childNodes);
    return changed(list);
  }
  const ids = [...mine.keys()];
  const added = [...theirs.keys()].filter((id) => !mine.has(id)).length;
  // New lines push the last ones to the next page, where they are still in the list.
  const end = added > 0 ? ids.findLastIndex((id) => theirs.has(id)) : ids.length;
  for (const [at, [id, line]] of [...mine].entries()) {
    const now = theirs.get(id);
    if (now) unfold(line, now);
    if (now && (line.dataset.gone !== undefined || line.innerHTML !== now.innerHTML)) change(line, now);
    else if (!now && (at < end || said.has(requestOf(line)))) gone(line);
  }
  changed(list);
  const more = first(`[data-live-more="${list.id}"]`);
  const number = more && first("[data-number]", more);
  if (!number) return;
  more.hidden = added === 0;
  const { saysOne = "", saysOther = "" } = more.dataset;
  number.textContent = added === 1 ? saysOne : saysOther.replaceAll("{count}", String(added));
}

/** Whoever counts what is chosen counts anew. @param {Element} list */
const changed = (list) => list.querySelector("ul")?.dispatchEvent(new Event("change", { bubbles: true }));

/** @param {Element} line */
const requestOf = (line) => line.id.replace(/^request-/, "");

/** @param {Element} line @returns {NodeListOf<HTMLInputElement>} */
const boxes = (line) => line.querySelectorAll("input[type=checkbox]");

/** @param {HTMLElement} line @param {HTMLElement} now */
function change(line, now) {
  const chosen = [...boxes(line)].filter(({ checked }) => checked).map(({ value }) => value);
  const focused = inside(line);
  now = document.adoptNode(now);
  line.replaceWith(now);
  for (const box of boxes(now)) box.checked = chosen.includes(box.value);
  refocus(now, focused);
}

/** @param {HTMLElement} line */
function gone(line) {
  if (line.dataset.gone !== undefined) return;
  line.dataset.gone = "";
  for (const box of boxes(line)) box.remove();
  const place = line.querySelector("[data-live-gone]");
  if (place) place.textContent = said.get(requestOf(line)) ?? root.dataset.saysGone ?? "";
}

// ---- Time that runs out

/** Minutes and seconds, counted down. The server writes what is left when the page is made. */
class CountDown extends HTMLElement {
  end = 0;
  /** @type {number | undefined} */
  ticking;

  connectedCallback() {
    // Counted from when it came, so the reader's clock may be wrong, and a tab that slept catches up.
    this.end = Date.now() + Number(this.getAttribute("seconds")) * 1000;
    this.ticking = setInterval(() => this.tick(), 500);
  }

  disconnectedCallback() {
    clearInterval(this.ticking);
  }

  tick() {
    const left = Math.max(0, Math.ceil((this.end - Date.now()) / 1000));
    const [hours, minutes, seconds] = [Math.floor(left / 3600), Math.floor(left / 60) % 60, left % 60];
    const two = (/** @type {number} */ number) => String(number).padStart(2, "0");
    this.textContent = hours > 0 ? `${hours}:${two(minutes)}:${two(seconds)}` : `${minutes}:${two(seconds)}`;
    if (left > 0) return;
    clearInterval(this.ticking);
    say(this.getAttribute("over") ?? "");
    soon();
  }
}

// ---- Beginning and ending

document.addEventListener("visibilitychange", () => {
  if (own || (!document.hidden && root.dataset.state !== "following")) follow();
  if (wanted) soon();
});
// A page that comes back from the browser's memory is as old as when it was left.
window.addEventListener("pageshow", ({ persisted }) => {
  if (!persisted) return;
  follow();
  soon();
});
window.addEventListener("pagehide", leave);

// What came back with a refusal was typed, and is kept like what is typed now.
for (const field of all("[data-live] textarea")) {
  if (!(field instanceof HTMLTextAreaElement) || field.defaultValue === "") continue;
  const text = field.value;
  field.defaultValue = "";
  field.value = text;
}

customElements.define("count-down", CountDown);
count({ waiting: Number(root.dataset.waiting) });
again();
connect();
