// Has the server draw the policy editor's preview until the island does. The wasm can be slow to arrive, or missing.
//
//   <server-preview form="the id of the form" action="/forms/…">
//     <leptos-island>        [data-drawn] in it says that it takes over. Only hidden here: hydration needs it unchanged
//     <template>             a line for when no answer comes
//     <div hidden>           where the server's preview goes
//   </server-preview>
//
// In a preview:
//   .week                    missing if the form can't be read
//   .preview-remarks         what is wrong with the form, then a <p> if the preview is outdated

const EVENTS = ["input", "change", "submit", "pageshow"];
/** How many milliseconds to wait for the next key. Longer than the island's pause, so an island that is ready comes first. */
const PAUSE = 200;
/** How many milliseconds to wait for an answer. No other request starts meanwhile. */
const TIMEOUT = 15_000;

class ServerPreview extends HTMLElement {
  /** The fields that were sent last. @type {URLSearchParams | undefined} */
  #sent;
  /** @type {number | undefined} */
  #timer;
  /** Whether a request is in flight. */
  #busy = false;
  /** Whether a pause ended during that request, so the form needs another look after it. */
  #askAgain = false;
  /** The line that says that the preview is out of date. @type {Element | undefined} */
  #failure;
  #observer = new MutationObserver(() => this.#handOver());

  connectedCallback() {
    if (this.querySelector("[data-drawn]")) return;
    // The page came with a preview of the form's defaults. Someone can have typed since.
    const defaults = /** @type {HTMLFormElement} */ (this.#form.cloneNode(true));
    defaults.reset();
    this.#sent = fields(defaults);
    for (const type of EVENTS) window.addEventListener(type, this);
    this.#observer.observe(this.#island, { subtree: true, attributeFilter: ["data-drawn"] });
    this.#ask();
  }

  disconnectedCallback() {
    for (const type of EVENTS) window.removeEventListener(type, this);
    this.#observer.disconnect();
    clearTimeout(this.#timer);
    this.#sent = undefined;
  }

  /** @param {Event} event */
  handleEvent({ type, target }) {
    // A browser that comes back to the page fills in the form by itself.
    if (type !== "pageshow" && !(target instanceof Node && this.#form.contains(target))) return;
    clearTimeout(this.#timer);
    this.#askAgain = false;
    // The next page answers. For someone who is logged out, an answer now would end the session that keeps their text.
    if (type !== "submit") this.#timer = setTimeout(() => this.#ask(), PAUSE);
  }

  async #ask() {
    this.#askAgain = this.#busy;
    if (this.#busy) return;
    const sent = fields(this.#form);
    if (String(sent) === this.#sent?.toString()) return;
    this.#sent = sent;
    // Before the answer: screen readers announce only changes to regions that are there already.
    if (this.#place.hidden) this.#copyIsland();
    this.#busy = true;
    const html = await post(this.getAttribute("action") ?? "", sent);
    this.#busy = false;
    // The island has taken over.
    if (sent !== this.#sent) return;
    if (html === undefined) this.#fail();
    else this.#keepFocus(this.#place, () => this.#show(html));
    if (this.#askAgain) this.#ask();
  }

  /** Without an answer the preview and its button stay, and the next event asks again. */
  #fail() {
    this.#sent = undefined;
    if (this.#failure?.isConnected) return;
    const line = this.querySelector("template")?.content.firstElementChild;
    if (!line) return;
    this.#failure = document.importNode(line, true);
    this.#place.querySelector(".preview-remarks")?.prepend(this.#failure);
  }

  #copyIsland() {
    this.#keepFocus(this.#place, () => {
      this.#place.replaceChildren(...[...this.#island.querySelectorAll(".card")].map((card) => card.cloneNode(true)));
      [this.#island.hidden, this.#place.hidden] = [true, false];
    });
  }

  /** @param {string} html */
  #show(html) {
    this.#failure?.remove();
    const [old, next] = [this.#place, /** @type {HTMLElement} */ (this.#place.cloneNode())];
    next.innerHTML = html;
    if (next.querySelector(".week")) return update(old, next);
    // A half-typed form keeps the last preview. If there is none, nothing is outdated.
    if (!old.querySelector(".week")) next.querySelector(".preview-remarks > p")?.remove();
    const [oldRemarks, nextRemarks] = [old, next].map((preview) => preview.querySelector(".preview-remarks"));
    if (oldRemarks && nextRemarks) update(oldRemarks, nextRemarks);
  }

  #handOver() {
    this.disconnectedCallback();
    this.#keepFocus(this.#island, () => {
      [this.#island.hidden, this.#place.hidden] = [false, true];
      this.#place.replaceChildren();
    });
  }

  /**
   * Makes a change. If that replaces the link or button with the focus, the same one in `shown` gets it.
   * @param {HTMLElement} shown
   * @param {() => void} change
   */
  #keepFocus(shown, change) {
    const focused = this.contains(document.activeElement) ? document.activeElement : null;
    change();
    if (!focused || shown.contains(focused)) return;
    const same = [...shown.querySelectorAll(focused.localName)].find((one) => one.textContent === focused.textContent);
    if (same instanceof HTMLElement) same.focus({ preventScroll: true });
  }

  get #form() {
    return /** @type {HTMLFormElement} */ (document.getElementById(this.getAttribute("form") ?? ""));
  }

  get #island() {
    return /** @type {HTMLElement} */ (this.firstElementChild);
  }

  get #place() {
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
function update(old, next) {
  if (old.isEqualNode(next)) return;
  const children = [...next.childNodes];
  if (!old.cloneNode().isEqualNode(next.cloneNode())) old.replaceWith(next);
  else if (old.childNodes.length !== children.length) /** @type {Element} */ (old).replaceChildren(...children);
  else [...old.childNodes].forEach((child, index) => update(child, children[index]));
}

/** @param {string} action @param {URLSearchParams} body @returns {Promise<string | undefined>} */
async function post(action, body) {
  try {
    const signal = AbortSignal.timeout(TIMEOUT);
    const answer = await fetch(action, { method: "POST", body, headers: { accept: "application/json" }, signal });
    return answer.ok ? await answer.json() : undefined;
  } catch {
    return undefined;
  }
}

customElements.define("server-preview", ServerPreview);
