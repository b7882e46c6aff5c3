// Chooses rows of a list for one decision. Counts them, and locks those that can't be decided together with the first.
//
//   <row-selection list="the id of the list" most="50" other-action="Different action" other-payload="…">
//     data-says-selected, data-says-select-alike: texts with {count}
//     a form with a [role=status], a visible line, and the buttons "all alike" and "none"
//   </row-selection>
//   in each row: a check box [data-action] [data-digest], and a .row-unlike that says why it is locked
//
// live.js sends the list a `change` event after it has replaced rows. What was ticked is ticked again.

class RowSelection extends HTMLElement {
  /** @type {Set<string>} */
  #ticked = new Set();

  connectedCallback() {
    const [all, none] = this.querySelectorAll("button");
    if (!all || !none) return;
    none.hidden = false;
    this.querySelector(".selection-bar > p")?.setAttribute("aria-hidden", "true");
    // Either button can be gone once it is pressed, and would take the focus with it.
    all.onclick = () => {
      this.#tick(this.#alike());
      if (all.hidden) none.focus();
    };
    none.onclick = ({ detail }) => {
      const first = this.#chosen()[0];
      this.#tick(this.#boxes(), false);
      // Only a key, which has no `detail`, may scroll the list.
      first?.focus({ preventScroll: detail > 0 });
    };
    window.addEventListener("change", this);
    // A browser that comes back to the page ticks by itself what was ticked.
    window.addEventListener("pageshow", this);
    this.#count();
  }

  disconnectedCallback() {
    window.removeEventListener("change", this);
    window.removeEventListener("pageshow", this);
  }

  /** @param {Event} event */
  handleEvent({ type, target }) {
    const isBox = target instanceof HTMLInputElement && target.form === this.querySelector("form");
    if (target === this.#list) this.#tick(this.#boxes().filter(({ value }) => this.#ticked.has(value)));
    else if (isBox || type === "pageshow") this.#count();
  }

  get #list() {
    return document.getElementById(this.getAttribute("list") ?? "");
  }

  #boxes() {
    const rows = [...(this.#list?.children ?? [])];
    return rows.flatMap((row) => /** @type {HTMLInputElement | null} */ (row.querySelector(".row-choose > input")) ?? []);
  }

  /** @param {HTMLInputElement[]} boxes */
  #tick(boxes, checked = true) {
    for (const box of boxes) box.checked = checked;
    this.#count();
  }

  #chosen() {
    return this.#boxes().filter(({ checked }) => checked);
  }

  /** What can be chosen as well, as far as there is room. */
  #alike() {
    const chosen = this.#chosen();
    const more = this.#boxes().filter((box) => !box.checked && chosen[0] && !this.#difference(chosen[0], box));
    return more.slice(0, Math.max(0, Number(this.getAttribute("most")) - chosen.length));
  }

  #count() {
    const chosen = this.#chosen();
    this.#ticked = new Set(chosen.map(({ value }) => value));
    for (const box of this.#boxes()) {
      const differs = chosen[0] ? this.#difference(chosen[0], box) : "";
      // What the browser ticked by itself can be unticked, however it differs.
      box.disabled = differs !== "" && !box.checked;
      const note = /** @type {HTMLElement | null} */ (box.closest(".row")?.querySelector(".row-unlike"));
      if (note) note.hidden = differs === "";
      write(note, differs);
    }
    const { saysSelected = "", saysSelectAlike = "" } = this.dataset;
    const says = saysSelected.replaceAll("{count}", String(chosen.length));
    write(this.querySelector("[role=status]"), chosen.length > 0 ? says : "");
    write(this.querySelector(".selection-bar > p"), says);
    const alike = this.#alike().length;
    const all = this.querySelector("button");
    if (all) all.hidden = alike === 0;
    write(all, saysSelectAlike.replaceAll("{count}", String(chosen.length + alike)));
  }

  /**
   * How a request differs from the first one, in words; nothing if they can be decided together.
   * @param {HTMLInputElement} first @param {HTMLInputElement} box
   */
  #difference(first, box) {
    if (first.dataset.action !== box.dataset.action) return this.getAttribute("other-action") ?? "";
    if (first.dataset.digest !== box.dataset.digest) return this.getAttribute("other-payload") ?? "";
    return "";
  }
}

/**
 * Writes only what changes: a screen reader reads out what is written.
 * @param {Element | null} place @param {string} text
 */
function write(place, text) {
  if (place && place.textContent !== text) place.textContent = text;
}

customElements.define("row-selection", RowSelection);
