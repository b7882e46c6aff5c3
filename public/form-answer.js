// Updates a server-rendered part of the page while a form is being filled in.
//
//   <form-answer form="the id of the form" action="/forms/…">
//     fields="action reason"            the fields to send. All fields by default
//     pause="500"                       also updates during typing, debounced by this many milliseconds
//     [aria-live]                       the container for the response
//     <button type="button">            if present, updates happen only when it's pressed
//     [data-outdated]                   with such a button, shown while the response is for other values than the form's
//     [data-scripted] [data-unscripted] elements shown only with this script, or only without it
//     [data-fills="name"] [data-value]  in the response: a value for the form's field, unless the user has changed that
//     <template>                        the message for a failed request
//   </form-answer>

const EVENTS = ["input", "change", "submit", "pageshow"];

class FormAnswer extends HTMLElement {
  /** The body of the latest request. Responses to earlier requests are ignored. */
  #lastBody = "";
  /** @type {number | undefined} */
  #debounceTimer;
  #currentHtml = "";
  /** The form's values that the displayed response is for. @type {string | undefined} */
  #answeredBody;
  /** The values that responses last gave for fields. @type {Map<string, string>} */
  #filled = new Map();

  connectedCallback() {
    this.#filled = this.#readFills();
    if (this.#output) this.#currentHtml = normalizedHtml(this.#output);
    for (const part of this.#queryAll("[data-scripted]")) part.hidden = false;
    for (const part of this.#queryAll("[data-unscripted]")) part.hidden = true;
    const button = this.#button;
    if (button) button.onclick = () => this.#refresh();
    for (const type of EVENTS) window.addEventListener(type, this);
  }

  disconnectedCallback() {
    for (const type of EVENTS) window.removeEventListener(type, this);
    clearTimeout(this.#debounceTimer);
  }

  /** @param {Event} event */
  handleEvent({ type, target }) {
    if (this.#button) return this.#markOutdated();
    const pause = this.getAttribute("pause");
    // On back navigation the browser restores the form's values and can show an outdated response.
    if (type === "pageshow") this.#lastBody = "";
    else if (!(target instanceof Node && this.#form?.contains(target)) || (type === "input" && pause === null)) return;
    clearTimeout(this.#debounceTimer);
    // Don't update on submit: the next page shows the result. If the user was logged out, an update would also end the
    // session that holds their unsent text.
    if (type === "submit") return;
    this.#debounceTimer = setTimeout(() => this.#refresh(), Number(pause));
  }

  #markOutdated() {
    const isOutdated = this.#answeredBody !== undefined && this.#answeredBody !== String(this.#readForm());
    for (const note of this.#queryAll("[data-outdated]")) note.hidden = !isOutdated;
  }

  #readForm() {
    const fields = this.getAttribute("fields")?.split(" ");
    const entries = [...new FormData(this.#form ?? undefined)].filter(([name]) => fields?.includes(name) ?? true);
    return new URLSearchParams(entries.map(([name, value]) => [name, String(value)]));
  }

  async #refresh() {
    const body = this.#readForm();
    const serialized = String(body);
    // Skip the request if no value changed or the button was pressed twice.
    if (serialized === this.#lastBody) return;
    this.#lastBody = serialized;
    this.#setBusy(true);
    const result = await post(this.getAttribute("action") ?? "", body);
    if (serialized !== this.#lastBody) return;
    this.#setBusy(false);
    if (result.html === undefined || this.#button) this.#lastBody = "";
    this.#answeredBody = result.html === undefined ? undefined : serialized;
    this.#render(result);
    this.#markOutdated();
  }

  /** @param {boolean} busy */
  #setBusy(busy) {
    this.setAttribute("aria-busy", String(busy));
    // A `disabled` button would lose focus.
    this.#button?.setAttribute("aria-disabled", String(busy));
  }

  /** @param {RenderResult} answer */
  #render({ html, problem }) {
    const part = document.createElement("template");
    if (html !== undefined) part.innerHTML = html;
    else part.content.append(this.#errorMessage(problem));
    // Skip identical content, because screen readers announce every write.
    if (normalizedHtml(part) === this.#currentHtml) return;
    this.#currentHtml = normalizedHtml(part);
    this.#output?.replaceChildren(part.content);
    this.#fillFields();
  }

  #fillFields() {
    for (const [name, value] of this.#readFills()) {
      const field = this.#form?.elements.namedItem(name);
      if (field && "value" in field && field.value === this.#filled.get(name)) field.value = value;
      this.#filled.set(name, value);
    }
  }

  #readFills() {
    return new Map([...this.#queryAll("[data-fills]")].map(({ dataset }) => [dataset.fills ?? "", dataset.value ?? ""]));
  }

  /** @param {string | undefined} message */
  #errorMessage(message) {
    const line = this.querySelector("template")?.content.cloneNode(true) ?? document.createDocumentFragment();
    if (message && line.firstChild) line.firstChild.textContent = message;
    return line;
  }

  get #form() {
    return /** @type {HTMLFormElement | null} */ (document.getElementById(this.getAttribute("form") ?? ""));
  }

  get #output() {
    return this.querySelector("[aria-live]");
  }

  get #button() {
    return /** @type {HTMLButtonElement | null} */ (this.querySelector("button[type=button]"));
  }

  /** @param {string} selector @returns {NodeListOf<HTMLElement>} */
  #queryAll(selector) {
    return this.querySelectorAll(selector);
  }
}

/** Returns an element's inner HTML without the empty marker comments. @param {Element} element */
const normalizedHtml = (element) => element.innerHTML.replaceAll("<!---->", "");

/** @typedef {{ html?: string, problem?: string }} RenderResult The rendered HTML, or an error message. */

/** @param {string} action @param {URLSearchParams} body @returns {Promise<RenderResult>} */
async function post(action, body) {
  try {
    const response = await fetch(action, { method: "POST", body, headers: { accept: "application/json" } });
    const json = await response.json();
    return response.ok ? { html: json } : { problem: json.message };
  } catch {
    return {};
  }
}

customElements.define("form-answer", FormAnswer);
