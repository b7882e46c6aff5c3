// Renders the policy editor's preview on the server until the wasm island takes over. The wasm can be slow or missing.
//
//   <server-preview form="the id of the form" action="/forms/…">
//     <leptos-island>        takes over once it contains [data-drawn]. Only hidden: edits would break its hydration
//     <template>             the message for a failed request
//     <div hidden>           the container for the server's preview
//   </server-preview>
//
// In a preview:
//   [data-parsed]            missing if the form can't be parsed
//   .preview-remarks         the form's errors, then a <p> if the preview is outdated

const EVENTS = ["input", "change", "submit", "pageshow"];
/** Longer than the island's debounce delay, so that a ready island renders first. */
const DEBOUNCE_MS = 200;
/** The time limit for a preview request. A hanging request would block all later previews. */
const REQUEST_TIMEOUT_MS = 15_000;

class ServerPreview extends HTMLElement {
  /** The fields that were sent last. @type {URLSearchParams | undefined} */
  #sent;
  /** @type {number | undefined} */
  #timer;
  /** Whether a request is in flight. */
  #busy = false;
  /** Whether the form changed while a request was in flight, so another request must follow. */
  #isRefreshPending = false;
  /** The message that the preview is out of date. @type {Element | undefined} */
  #failure;
  #observer = new MutationObserver(() => this.#handOver());

  connectedCallback() {
    if (this.querySelector("[data-drawn]")) return;
    // The initial preview is for the form's defaults, but the user may have typed since.
    const defaults = /** @type {HTMLFormElement} */ (this.#form.cloneNode(true));
    defaults.reset();
    this.#sent = fields(defaults);
    for (const type of EVENTS) window.addEventListener(type, this);
    this.#observer.observe(this.#island, { subtree: true, attributeFilter: ["data-drawn"] });
    this.#refresh();
  }

  disconnectedCallback() {
    for (const type of EVENTS) window.removeEventListener(type, this);
    this.#observer.disconnect();
    clearTimeout(this.#timer);
    this.#sent = undefined;
  }

  /** @param {Event} event */
  handleEvent({ type, target }) {
    // The browser restores the form's values on back navigation.
    if (type !== "pageshow" && !(target instanceof Node && this.#form.contains(target))) return;
    clearTimeout(this.#timer);
    this.#isRefreshPending = false;
    // Skip the preview on submit, because the next page shows the result. For a logged-out user, a preview request
    // would also end the session that holds their unsent text.
    if (type !== "submit") this.#timer = setTimeout(() => this.#refresh(), DEBOUNCE_MS);
  }

  async #refresh() {
    this.#isRefreshPending = this.#busy;
    if (this.#busy) return;
    const sent = fields(this.#form);
    if (String(sent) === this.#sent?.toString()) return;
    this.#sent = sent;
    // Copy before the response arrives: screen readers only announce changes to regions that already exist.
    if (this.#output.hidden) this.#copyIsland();
    this.#busy = true;
    const html = await post(this.getAttribute("action") ?? "", sent);
    this.#busy = false;
    // Discard the response if the island took over in the meantime.
    if (sent !== this.#sent) return;
    if (html === undefined) this.#showFailure();
    else this.#keepFocus(this.#output, () => this.#render(html));
    if (this.#isRefreshPending) this.#refresh();
  }

  /** Shows the failure message and keeps the last preview. The next event retries. */
  #showFailure() {
    this.#sent = undefined;
    if (this.#failure?.isConnected) return;
    const line = this.querySelector("template")?.content.firstElementChild;
    if (!line) return;
    this.#failure = document.importNode(line, true);
    this.#output.querySelector(".preview-remarks")?.prepend(this.#failure);
  }

  #copyIsland() {
    this.#keepFocus(this.#output, () => {
      this.#output.replaceChildren(...[...this.#island.querySelectorAll(".card")].map((card) => card.cloneNode(true)));
      [this.#island.hidden, this.#output.hidden] = [true, false];
    });
  }

  /** @param {string} html */
  #render(html) {
    this.#failure?.remove();
    const [old, next] = [this.#output, /** @type {HTMLElement} */ (this.#output.cloneNode())];
    next.innerHTML = html;
    if (next.querySelector("[data-parsed]")) return patchNode(old, next);
    // An unparsable form keeps the last preview. Without a last preview, drop the note that it's outdated.
    if (!old.querySelector("[data-parsed]")) next.querySelector(".preview-remarks > p")?.remove();
    const [oldRemarks, nextRemarks] = [old, next].map((preview) => preview.querySelector(".preview-remarks"));
    if (oldRemarks && nextRemarks) patchNode(oldRemarks, nextRemarks);
  }

  #handOver() {
    this.disconnectedCallback();
    this.#keepFocus(this.#island, () => {
      [this.#island.hidden, this.#output.hidden] = [false, true];
      this.#output.replaceChildren();
    });
  }

  /**
   * Runs `change`. If that replaces the focused link or button, focuses its equivalent in `container`.
   * @param {HTMLElement} container
   * @param {() => void} change
   */
  #keepFocus(container, change) {
    const focused = this.contains(document.activeElement) ? document.activeElement : null;
    change();
    if (!focused || container.contains(focused)) return;
    const same = [...container.querySelectorAll(focused.localName)].find((element) => element.textContent === focused.textContent);
    if (same instanceof HTMLElement) same.focus({ preventScroll: true });
  }

  get #form() {
    return /** @type {HTMLFormElement} */ (document.getElementById(this.getAttribute("form") ?? ""));
  }

  get #island() {
    return /** @type {HTMLElement} */ (this.firstElementChild);
  }

  get #output() {
    return /** @type {HTMLElement} */ (this.lastElementChild);
  }
}

/** @param {HTMLFormElement} form */
function fields(form) {
  return new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, String(value)]));
}

/**
 * Replaces only the nodes that differ, so screen readers announce only those.
 * @param {ChildNode} old
 * @param {ChildNode} next
 */
function patchNode(old, next) {
  if (old.isEqualNode(next)) return;
  const children = [...next.childNodes];
  if (!old.cloneNode().isEqualNode(next.cloneNode())) old.replaceWith(next);
  else if (old.childNodes.length !== children.length) /** @type {Element} */ (old).replaceChildren(...children);
  else [...old.childNodes].forEach((child, index) => patchNode(child, children[index]));
}

/** @param {string} action @param {URLSearchParams} body @returns {Promise<string | undefined>} */
async function post(action, body) {
  try {
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    const response = await fetch(action, { method: "POST", body, headers: { accept: "application/json" }, signal });
    return response.ok ? await response.json() : undefined;
  } catch {
    return undefined;
  }
}

customElements.define("server-preview", ServerPreview);
