// Keeps an open page up to date. When the server reports an event (see /live), this script refetches the page and swaps in the
// parts that changed. It renders only counters and one announcement itself. Without it, pages work but don't update.
//
// Markup:
//   #live [data-since] [data-me] [data-follow]
//                                     the page's newest event, the current member's id, and the URL of follow.js
//   #live [data-says-news] [data-says-more-news]
//                                     texts for others' actions, with {event} and {count}
//   #live [data-news]                 set once an event has happened since the page loaded. Each also fires `live-news` on the window
//   [data-live]                       an element with an id, replaced when it changes. If the attribute has a value, replaced
//                                     only when that value changes, so that a half-filled form stays. It waits while it's in use
//   [data-live-unsaid="#id"]          the field that receives unsent text if its own field is replaced
//   [data-live-again="1500"]          refetches the page at this interval in milliseconds, for changes that emit no event
//   [data-live-requests]              the page depends on requests, so it follows the events of all of them
//   [data-live-sessions]              the page shows break-glass sessions
//   [data-request]                    the id of the displayed request, whose events are announced
//   [data-until-news]                 the result of the user's last action. Removed when someone else acts on the request
//                                     with this id, by default the displayed one
//   [data-refused="403"]              the HTTP status of an error page
//   [data-count="waiting"]            a counter in the navigation
//   <count-down seconds>              the remaining time. The page is refetched when it runs out

/** @typedef {import("./follow.js").LiveUpdate} LiveUpdate */

const root = /** @type {HTMLElement} */ (document.getElementById("live"));
const memberId = root.dataset.me ?? "";
const baseTitle = document.title;

/** The delay between an event and the refetch, so that a burst of events causes only one. */
const REFRESH_DELAY_MS = 80;
/** The maximum random delay before a refetch, for events that reach many pages at once. */
const MAX_JITTER_MS = 1_500;
const ANNOUNCEMENT_DURATION_MS = 8_000;
const RETRY_DELAY_MS = 10_000;
/** How long rows stay in place after the pointer moved over them. */
const AIMING_MS = 1_500;
const HELD_CHECK_MS = 200;
/** After these events, the server compares open releases with the last deployment, which emits no event. */
const COMPARING_EVENTS = ["request.opened", "request.succeeded", "request.failed"];
const COMPARING_MS = 4_000;
/** The URL of follow.js, resolved relative to this script. */
const FOLLOW_SCRIPT_URL = new URL(root.dataset.follow ?? "", import.meta.url).href;

let lastSequence = Number(root.dataset.since);
/** The port of the worker that all of the member's pages share. @type {MessagePort | undefined} */
let workerPort;
/** This page's own client, if the browser has no shared workers. @type {import("./follow.js").LiveClient | undefined} */
let pageClient;

// ---- Receiving updates

function connect() {
  try {
    // The worker is named after the member, so someone else who signs in to this browser gets a separate one.
    const worker = new SharedWorker(FOLLOW_SCRIPT_URL, { name: memberId, type: "module" });
    worker.onerror = connectWithoutWorker;
    workerPort = worker.port;
    workerPort.onmessage = ({ data }) => onMessage(data);
    subscribe();
  } catch {
    connectWithoutWorker();
  }
}

async function connectWithoutWorker() {
  workerPort = undefined;
  try {
    const { LiveClient } = await import(FOLLOW_SCRIPT_URL);
    pageClient = new LiveClient(memberId, onMessage);
    subscribe();
  } catch {
    setTimeout(connect, RETRY_DELAY_MS);
  }
}

/** Subscribes from the last seen event. A hidden page without a worker polls instead of holding a connection. */
function subscribe() {
  pageClient?.start(lastSequence, !document.hidden);
  workerPort?.postMessage(lastSequence);
}

function unsubscribe() {
  pageClient?.stop();
  workerPort?.postMessage(null);
  setState("stopped");
}

/** Exposes the connection state to styles and tests. @param {string} state */
function setState(state) {
  root.dataset.state = state;
}

/** @param {import("./follow.js").Message} message */
function onMessage({ state, news }) {
  if (state) setState(state);
  if (news) applyUpdate(news);
}

/** @param {LiveUpdate} news */
function applyUpdate({ last: newest, events, more, running, sessions, counts }) {
  const newEvents = events.filter(({ sequence }) => sequence > lastSequence);
  // The shared worker resends updates when another tab subscribes, so this page can already have seen this one.
  const isNew = newest > lastSequence;
  lastSequence = Math.max(lastSequence, newest);
  if (isNew) {
    root.dataset.news = "";
    window.dispatchEvent(new Event("live-news"));
  }
  updateCounters(counts);
  const displayedId = query("[data-request]")?.dataset.request;
  const displayedEvents = newEvents.filter(({ request }) => request.id === displayedId);
  if (displayedEvents.length > 0) announceEvents(displayedEvents.filter(({ actor }) => actor?.id !== memberId));
  removeOutdatedResult(newEvents);
  // Every page shows the active break-glass sessions. Some pages also show every other change to sessions.
  const hasSessionChanges = sessions && document.querySelector("[data-live-sessions]");
  const requestEvents = query("[data-live-requests]") ? newEvents : [];
  if (displayedEvents.length > 0 || requestEvents.some(({ actor }) => actor?.id === memberId)) scheduleRefresh();
  else if ((isNew && (more || running || hasSessionChanges)) || requestEvents.length > 0) scheduleJitteredRefresh();
  if (requestEvents.some(({ kind }) => COMPARING_EVENTS.includes(kind))) setTimeout(scheduleJitteredRefresh, COMPARING_MS);
}

/** Refreshes after a random delay, so that an organization's pages don't all hit the server at once. */
function scheduleJitteredRefresh() {
  if (!isRefreshPending) scheduleRefresh(REFRESH_DELAY_MS + Math.random() * MAX_JITTER_MS);
}

/** @param {Record<string, number>} counts */
function updateCounters(counts) {
  for (const [name, number] of Object.entries(counts)) {
    for (const counter of document.querySelectorAll(`[data-count="${name}"]`)) {
      const before = counter.textContent;
      counter.textContent = number > 99 ? "99+" : String(number);
      const wrapper = /** @type {HTMLElement | null} */ (counter.closest("[data-counted]"));
      if (wrapper) wrapper.hidden = number === 0;
      // An overtaken request leaves its list without an event.
      const affectsPage = name === "unread" || query("[data-live-requests]");
      if (affectsPage && before !== counter.textContent) scheduleJitteredRefresh();
    }
  }
  document.title = counts.waiting > 0 ? `(${counts.waiting}) ${baseTitle}` : baseTitle;
}

/** Announces other people's actions, to explain why the page changed. @param {LiveUpdate["events"]} events */
function announceEvents(events) {
  const newest = events.at(-1);
  if (!newest) return;
  const { saysNews = "", saysMoreNews = "" } = root.dataset;
  const text = events.length > 1 ? saysMoreNews.replaceAll("{count}", String(events.length - 1)) : saysNews;
  // A replacer function prevents `$` from being read as a replacement pattern.
  announce(text.replaceAll("{event}", () => newest.says));
}

/** Removes the result of the user's last action once someone else acts on the request. @param {LiveUpdate["events"]} events */
function removeOutdatedResult(events) {
  const result = query("[data-until-news]");
  const requestId = result?.dataset.untilNews || query("[data-request]")?.dataset.request;
  if (events.some(({ request, actor }) => request.id === requestId && actor?.id !== memberId)) result?.remove();
}

/** @type {number | undefined} */
let announcementTimer;

/** @param {string} sentence */
function announce(sentence) {
  root.textContent = sentence;
  clearTimeout(announcementTimer);
  announcementTimer = setTimeout(() => (root.textContent = ""), ANNOUNCEMENT_DURATION_MS);
}

// ---- Updating the page

/** @type {number | undefined} */
let refreshTimer;
let isRefreshing = false;
let isRefreshPending = false;

function scheduleRefresh(delay = REFRESH_DELAY_MS) {
  isRefreshPending = true;
  // Refreshes run one at a time, so that an older response can't overwrite a newer one.
  if (document.hidden || isRefreshing) return;
  clearTimeout(refreshTimer);
  refreshTimer = setTimeout(refresh, delay);
}

async function refresh() {
  isRefreshPending = false;
  isRefreshing = true;
  const url = location.href;
  const page = await fetchPage();
  isRefreshing = false;
  // The URL changed during the fetch, because a filter was applied (see filter-form.js).
  if (url !== location.href) isRefreshPending = true;
  else if (page) patchPage(page);
  if (hasSessionEnded) return;
  // Back off if the fetch failed.
  if (!page || isRefreshPending) scheduleRefresh(page ? REFRESH_DELAY_MS : RETRY_DELAY_MS);
  else schedulePoll();
}

/** Whether the user signed out or switched members. The page then stops updating, which preserves typed text. */
let hasSessionEnded = false;

/** Refetches the current page. Returns nothing if the request fails, the status changed or the session ended. */
async function fetchPage() {
  try {
    const response = await fetch(location.href, { headers: { accept: "text/html", "x-live": "true" } });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const pageMemberId = page.getElementById("live")?.dataset.me;
    hasSessionEnded = pageMemberId === undefined ? response.ok : pageMemberId !== memberId;
    if (hasSessionEnded) return unsubscribe();
    // An error page is patched like any other, as long as its status stays the same.
    const currentStatus = Number(query("[data-refused]")?.dataset.refused ?? 200);
    if (!response.redirected && response.status === currentStatus) return page;
    // The resource was deleted, or the user lost or gained access to it.
    if (response.redirected || [200, 401, 403, 404].includes(response.status)) location.reload();
  } catch {
    // The server is unreachable. The caller retries.
  }
  return null;
}

/** @param {string} selector @param {ParentNode} within @returns {HTMLElement | null} */
const query = (selector, within = document) => within.querySelector(selector);

/** @param {string} selector @param {ParentNode} within @returns {HTMLElement[]} */
const queryAll = (selector, within = document) =>
  [...within.querySelectorAll(selector)].filter((element) => element instanceof HTMLElement);

/** Each part as the server sent it, before scripts and the user changed it. @type {WeakMap<Element, string>} */
const servedHtml = new WeakMap(queryAll("[data-live]").map((part) => [part, part.outerHTML]));

/** @param {Document} page */
function patchPage(page) {
  const held = [];
  for (const old of queryAll("[data-live]")) {
    const fresh = page.getElementById(old.id);
    if (!fresh || !hasChanged(old, fresh)) continue;
    if (isInUse(old)) held.push(old);
    else replacePart(old, fresh);
  }
  refreshOnceFree(held);
}

/** @param {HTMLElement} old @param {HTMLElement} fresh */
const hasChanged = (old, fresh) => old.dataset.live !== fresh.dataset.live || (!old.dataset.live && servedHtml.get(old) !== fresh.outerHTML);

/** The rows over which the pointer last moved, and when. @type {{ rows?: Element | null, at: number }} */
let pointer = { at: 0 };

/** Returns whether a menu or a dialog is open in the part, or the user is aiming at one of its rows. @param {Element} part */
function isInUse(part) {
  const isAimedAt = part.contains(pointer.rows ?? null) && Date.now() - pointer.at < AIMING_MS;
  return isAimedAt || part.matches(":popover-open, :has(:popover-open, dialog[open])");
}

/** @type {number | undefined} */
let heldTimer;

/** @param {Element[]} held the parts that are outdated, but in use */
function refreshOnceFree(held) {
  clearTimeout(heldTimer);
  if (held.length > 0) heldTimer = setTimeout(() => (held.every(isInUse) ? refreshOnceFree(held) : scheduleRefresh()), HELD_CHECK_MS);
}

/** Schedules a refresh if the page waits for a change that emits no event. */
function schedulePoll() {
  const part = query("[data-live-again]");
  if (part) scheduleRefresh(Number(part.dataset.liveAgain));
}

/** @param {HTMLElement} old @param {HTMLElement} fresh */
function replacePart(old, fresh) {
  for (const part of [fresh, ...queryAll("[data-live]", fresh)]) servedHtml.set(part, part.outerHTML);
  copyOpenDetails(old, fresh);
  copySelection(old, fresh);
  const drafts = collectDrafts(old);
  const focused = focusedWithin(old);
  for (const element of fresh.querySelectorAll("[id]")) {
    if (!document.getElementById(element.id)) element.classList.add("is-new");
  }
  old.replaceWith(document.adoptNode(fresh));
  // Scripts in a parsed document don't run, so import them. Loaded modules aren't loaded twice. After a server upgrade a script
  // has a new URL and fails to redefine its element, so the old definition stays.
  for (const script of fresh.querySelectorAll("script")) if (script.src) import(script.src).catch(() => {});
  for (const { name, value } of drafts) restoreDraft(fresh, name, value);
  restoreFocus(fresh, focused);
}

/** Copies the open state of each <details> to the replacement. @param {Element} old @param {Element} fresh */
function copyOpenDetails(old, fresh) {
  const [oldDetails, freshDetails] = [old.querySelectorAll("details"), fresh.querySelectorAll("details")];
  freshDetails.forEach((details, index) => {
    const byPosition = oldDetails.length === freshDetails.length ? oldDetails[index] : undefined;
    const previous = details.id ? [...oldDetails].find(({ id }) => id === details.id) : byPosition;
    if (previous) details.open = previous.open;
  });
}

/** Keeps the requests selected that are still listed. @param {Element} old @param {Element} fresh */
function copySelection(old, fresh) {
  const selected = queryAll(".row-choose > :checked", old).map((box) => box.getAttribute("value"));
  for (const box of queryAll(".row-choose > input", fresh)) box.toggleAttribute("checked", selected.includes(box.getAttribute("value")));
}

/** @param {Element} part */
const focusedWithin = (part) => (part.contains(document.activeElement) ? document.activeElement : null);

/** The attributes that match an element to its replacement. */
const IDENTITY_ATTRIBUTES = ["id", "name", "value", "href", "for", "popovertarget"];

/** Moves focus and the text selection to the replacement of the focused element. @param {Element} part @param {Element | null} previous */
function restoreFocus(part, previous) {
  if (!previous) return;
  const hasSameAttributes = (/** @type {Element} */ element) =>
    IDENTITY_ATTRIBUTES.every((name) => element.getAttribute(name) === previous.getAttribute(name));
  const candidates = queryAll(previous.tagName, part).filter(hasSameAttributes);
  const accessibleText = (/** @type {Element} */ element) => `${element.getAttribute("aria-label")} ${element.textContent}`;
  const exactMatch = candidates.find((element) => accessibleText(element) === accessibleText(previous));
  // Don't guess among several buttons: pressing the wrong one would do something else.
  const replacement = exactMatch ?? (previous instanceof HTMLButtonElement && candidates.length > 1 ? undefined : candidates[0]);
  replacement?.focus({ preventScroll: true });
  if (previous instanceof HTMLTextAreaElement && replacement instanceof HTMLTextAreaElement) {
    replacement.setSelectionRange(previous.selectionStart, previous.selectionEnd);
  }
}

/** Returns the names and values of the text fields that the user edited. @param {Element} part */
function collectDrafts(part) {
  /** @type {NodeListOf<HTMLTextAreaElement | HTMLInputElement>} */
  const fields = part.querySelectorAll("textarea, input[type=text]");
  return [...fields].filter((field) => field.value !== field.defaultValue).map(({ name, value }) => ({ name, value }));
}

/**
 * Restores unsent text into the field with the same name, or else into the part's [data-live-unsaid] field.
 * @param {HTMLElement} part @param {string} name @param {string} text
 */
function restoreDraft(part, name, text) {
  const sameField = part.querySelector(`[name="${name}"]`);
  const fallbackField = part.dataset.liveUnsaid ? document.querySelector(part.dataset.liveUnsaid) : null;
  const field = /** @type {HTMLTextAreaElement | HTMLInputElement | null} */ (sameField ?? fallbackField);
  if (!field) return;
  // Keep the restored text visible.
  const details = field.closest("details");
  if (details) details.open = true;
  // Append to any text that the fallback field already has.
  field.value = field === fallbackField && field.value !== "" ? `${field.value}\n\n${text}` : text;
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

// ---- Countdown

/** A countdown timer. The server renders the initial remaining time. */
class CountDown extends HTMLElement {
  endsAt = 0;
  /** @type {number | undefined} */
  timer;

  connectedCallback() {
    // The deadline is relative to now, so a wrong system clock doesn't matter and a suspended tab catches up.
    this.endsAt = Date.now() + Number(this.getAttribute("seconds")) * 1000;
    this.timer = setInterval(() => this.tick(), 500);
  }

  disconnectedCallback() {
    clearInterval(this.timer);
  }

  tick() {
    const remaining = Math.max(0, Math.ceil((this.endsAt - Date.now()) / 1000));
    const [hours, minutes, seconds] = [Math.floor(remaining / 3600), Math.floor(remaining / 60) % 60, remaining % 60];
    const pad = (/** @type {number} */ number) => String(number).padStart(2, "0");
    this.textContent = hours > 0 ? `${hours}:${pad(minutes)}:${pad(seconds)}` : `${minutes}:${pad(seconds)}`;
    if (remaining > 0) return;
    clearInterval(this.timer);
    announce(this.getAttribute("over") ?? "");
    scheduleRefresh();
  }
}

// ---- Page lifecycle

document.addEventListener("visibilitychange", () => {
  if (pageClient || (!document.hidden && root.dataset.state !== "following")) subscribe();
  if (isRefreshPending) scheduleRefresh();
});
// A page restored from the back/forward cache has missed updates.
window.addEventListener("pageshow", ({ persisted }) => {
  if (!persisted) return;
  subscribe();
  scheduleRefresh();
});
window.addEventListener("pagehide", unsubscribe);
for (const type of ["pointermove", "pointerdown"]) {
  document.addEventListener(type, ({ target }) => (pointer = { rows: target instanceof Element ? target.closest(".rows") : null, at: Date.now() }));
}

// Text that the server echoed back after a failed submit is a draft too. Clear `defaultValue` so that it counts as edited.
for (const field of queryAll("[data-live] textarea")) {
  if (!(field instanceof HTMLTextAreaElement) || field.defaultValue === "") continue;
  const text = field.value;
  field.defaultValue = "";
  field.value = text;
}

customElements.define("count-down", CountDown);
updateCounters({ waiting: Number(root.dataset.waiting) });
schedulePoll();
connect();
