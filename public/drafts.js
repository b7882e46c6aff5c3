// Keeps typed text in the browser's storage, so that loading another page doesn't lose it.
//
//   <form data-draft="request id">   its text is a draft. It stays until it's sent, until logout, or for a week
//   any other POST form              its edits return after another form of the same page was submitted

const DRAFT_PREFIX = "draft:";
const DRAFT_LIFETIME_MS = 7 * 24 * 3_600_000;
/** The key of the draft that this tab has just submitted. */
const SENT_KEY = "sent-draft";
const EDITS_KEY = "form-edits";

/** @typedef {HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement} Control */
/** @typedef {{ path: string, forms: Record<string, Record<string, string | boolean>>, picked: [string, string, string][] }} Edits */

const memberId = document.getElementById("live")?.dataset.me ?? "";

/** Runs `action`, unless the browser has no storage or it's full. @param {() => void} action */
function withStorage(action) {
  try {
    action();
  } catch {
    // Forms still work without drafts.
  }
}

// ---- Drafts

/** @param {HTMLFormElement} form */
const draftKey = (form) => `${DRAFT_PREFIX}${memberId}:${form.dataset.draft}`;

/** @param {HTMLFormElement} form */
const draftText = (form) =>
  [...form.querySelectorAll("textarea")].map(({ value }) => value).filter((text) => text.trim() !== "").join("\n\n");

const draftKeys = () => Object.keys(localStorage).filter((key) => key.startsWith(DRAFT_PREFIX));

/** @param {string} key @returns {{ text?: string, savedAt?: number }} */
const readDraft = (key) => JSON.parse(localStorage.getItem(key) ?? "{}");

/** @param {HTMLFormElement} form */
function saveDraft(form) {
  const text = draftText(form);
  if (text === "") localStorage.removeItem(draftKey(form));
  else localStorage.setItem(draftKey(form), JSON.stringify({ text, savedAt: Date.now() }));
}

/** @param {HTMLFormElement} form */
function showDraft(form) {
  const { text = "" } = readDraft(draftKey(form));
  if (text !== draftText(form)) form.querySelectorAll("textarea").forEach((field, index) => (field.value = index === 0 ? text : ""));
}

const draftForms = () => [...document.forms].filter(({ dataset }) => dataset.draft);

const showDrafts = () => draftForms().forEach(showDraft);

const isBackNavigation = () =>
  performance.getEntriesByType("navigation").some((entry) => entry instanceof PerformanceNavigationTiming && entry.type === "back_forward");

function restoreDrafts() {
  const sent = sessionStorage.getItem(SENT_KEY);
  sessionStorage.removeItem(SENT_KEY);
  // Only the server's confirmation ends a draft, because the submission can fail on its way.
  if (sent && document.querySelector("flash-message, [data-sent]")) localStorage.removeItem(sent);
  for (const key of draftKeys()) if ((readDraft(key).savedAt ?? 0) < Date.now() - DRAFT_LIFETIME_MS) localStorage.removeItem(key);
  if (isBackNavigation()) return showDrafts();
  // The server returns the text of a refused form, and the user can have typed before this script ran.
  for (const form of draftForms()) {
    if (draftText(form) === "") showDraft(form);
    else saveDraft(form);
  }
}

// ---- Edits of the page's other forms

/** Tells apart the forms of a page, also those that post the same action for different rows. @param {HTMLFormElement} form */
function formKey(form) {
  /** @type {NodeListOf<HTMLInputElement>} */
  const hidden = form.querySelectorAll("input[type=hidden]:not([name=once])");
  const ids = [...hidden].map(({ value }) => value).filter((value) => /^[\da-f-]{36}$/.test(value));
  return [form.getAttribute("action"), ...ids].join(" ");
}

/** @param {Control} control @returns {control is HTMLInputElement} */
const isCheckable = (control) => ["checkbox", "radio"].includes(control.type);

/** Returns the controls by a key that is the same on the next page. Secrets and confirmations aren't stored. @param {HTMLFormElement} form */
function controlsOf(form) {
  /** @type {Map<string, Control>} */
  const controls = new Map();
  for (const control of form.elements) {
    if (!(control instanceof HTMLInputElement || control instanceof HTMLTextAreaElement || control instanceof HTMLSelectElement)) continue;
    if (["hidden", "password", "file"].includes(control.type) || /^(code|understood|)$|secret|token$/i.test(control.name)) continue;
    let key = isCheckable(control) ? `${control.name}=${control.value}` : control.name;
    while (controls.has(key)) key += "+";
    controls.set(key, control);
  }
  return controls;
}

/** @param {Control} control */
function isEdited(control) {
  if (control instanceof HTMLSelectElement) return control.selectedIndex !== Math.max(0, [...control.options].findIndex((option) => option.defaultSelected));
  return isCheckable(control) ? control.checked !== control.defaultChecked : control.value !== control.defaultValue;
}

/** @param {(form: HTMLFormElement) => boolean} isKept */
function saveEdits(isKept) {
  /** @type {Edits} */
  const edits = { path: location.pathname, forms: {}, picked: [] };
  for (const form of [...document.forms].filter(isKept)) {
    // The server wrote a refused form's values into the page, so they don't look edited.
    const wasRefused = form.querySelector("[role=alert], [aria-invalid=true]") !== null;
    const edited = [...controlsOf(form)].filter(([, control]) => wasRefused || isEdited(control));
    if (edited.length > 0) edits.forms[formKey(form)] = Object.fromEntries(edited.map(([key, control]) => [key, isCheckable(control) ? control.checked : control.value]));
    for (const chip of form.querySelectorAll(".picker input:checked")) {
      edits.picked.push([formKey(form), `${chip.getAttribute("name")?.replace("[]", "")}.more`, chip.getAttribute("value") ?? ""]);
    }
  }
  sessionStorage.setItem(EDITS_KEY, JSON.stringify(edits));
}

function restoreEdits() {
  /** @type {Edits | null} */
  const edits = JSON.parse(sessionStorage.getItem(EDITS_KEY) ?? "null");
  sessionStorage.removeItem(EDITS_KEY);
  if (edits?.path !== location.pathname) return;
  for (const form of document.forms) {
    const [controls, key] = [controlsOf(form), formKey(form)];
    const values = { ...edits.forms[key] };
    // A picker's names return as text in its field.
    for (const [, field, name] of edits.picked.filter(([owner]) => owner === key)) {
      if (!controls.has(`${field.replace(".more", "")}[]=${name}`)) values[field] = `${name}, ${values[field] ?? ""}`;
    }
    for (const [name, value] of Object.entries(values)) {
      const control = controls.get(name);
      if (!control) continue;
      if (isCheckable(control)) control.checked = value === true;
      else control.value = String(value);
      control.closest("details")?.setAttribute("open", "");
      control.dispatchEvent(new Event("change", { bubbles: true }));
    }
  }
}

// ---- Events

document.addEventListener("input", ({ target }) => {
  const form = target instanceof HTMLTextAreaElement ? target.form : null;
  if (form?.dataset.draft) withStorage(() => saveDraft(form));
});

document.addEventListener("submit", ({ target: form, submitter, defaultPrevented }) => {
  if (!(form instanceof HTMLFormElement)) return;
  // A filter that a script has handled loads no page.
  if (defaultPrevented && (submitter?.getAttribute("formmethod") ?? form.getAttribute("method")) !== "post") return;
  withStorage(() => {
    if (form.getAttribute("action")?.endsWith("/logout")) {
      for (const key of draftKeys()) localStorage.removeItem(key);
      return sessionStorage.removeItem(EDITS_KEY);
    }
    if (form.dataset.draft) sessionStorage.setItem(SENT_KEY, draftKey(form));
    else sessionStorage.removeItem(SENT_KEY);
    saveEdits((other) => other !== form && other.getAttribute("method") === "post" && !other.dataset.draft);
  });
});

// The Back button restores what a field held, even if that text has been sent since.
window.addEventListener("pageshow", ({ persisted }) => {
  if (persisted || isBackNavigation()) setTimeout(() => withStorage(showDrafts));
});

withStorage(restoreDrafts);
withStorage(restoreEdits);
