// Selects rows for a bulk decision. Counts them, and disables rows that can't be decided together with the first one.
//
//   <row-selection list="the id of the list" most="50" other-action="Different action" other-payload="…">
//     most: the selection limit. data-says-selected, data-says-select-alike: the summary and button text, with {count}
//     a form with a [role=status], the visible summary, and two buttons: select all compatible rows, and clear
//   </row-selection>
//   in each row: a checkbox [data-action] [data-digest], and a .row-unlike that says why it's disabled
//
// live.js fires `change` on the list after replacing rows. The selection is then restored.

class RowSelection extends HTMLElement {
  /** @type {Set<string>} */
  #selectedValues = new Set();

  connectedCallback() {
    const [selectAll, clear] = this.querySelectorAll("button");
    if (!selectAll || !clear) return;
    clear.hidden = false;
    this.querySelector(".selection-bar > p")?.setAttribute("aria-hidden", "true");
    // Either button can disappear once pressed, so move focus explicitly.
    selectAll.onclick = () => {
      this.#setChecked(this.#compatibleBoxes());
      if (selectAll.hidden) clear.focus();
    };
    clear.onclick = ({ detail }) => {
      const first = this.#selectedBoxes()[0];
      this.#setChecked(this.#boxes(), false);
      // Scroll only on keyboard activation, where `detail` is 0.
      first?.focus({ preventScroll: detail > 0 });
    };
    window.addEventListener("change", this);
    // The browser restores checked boxes on back navigation.
    window.addEventListener("pageshow", this);
    this.#render();
  }

  disconnectedCallback() {
    window.removeEventListener("change", this);
    window.removeEventListener("pageshow", this);
  }

  /** @param {Event} event */
  handleEvent({ type, target }) {
    const isBox = target instanceof HTMLInputElement && target.form === this.querySelector("form");
    if (target === this.#list) this.#setChecked(this.#boxes().filter(({ value }) => this.#selectedValues.has(value)));
    else if (isBox || type === "pageshow") this.#render();
  }

  get #list() {
    return document.getElementById(this.getAttribute("list") ?? "");
  }

  #boxes() {
    const rows = [...(this.#list?.children ?? [])];
    return rows.flatMap((row) => /** @type {HTMLInputElement | null} */ (row.querySelector(".row-choose > input")) ?? []);
  }

  /** @param {HTMLInputElement[]} boxes */
  #setChecked(boxes, checked = true) {
    for (const box of boxes) box.checked = checked;
    this.#render();
  }

  #selectedBoxes() {
    return this.#boxes().filter(({ checked }) => checked);
  }

  /** Returns the unchecked boxes that can join the selection, up to the limit. */
  #compatibleBoxes() {
    const selected = this.#selectedBoxes();
    const more = this.#boxes().filter((box) => !box.checked && selected[0] && !this.#describeMismatch(selected[0], box));
    return more.slice(0, Math.max(0, Number(this.getAttribute("most")) - selected.length));
  }

  #render() {
    const selected = this.#selectedBoxes();
    this.#selectedValues = new Set(selected.map(({ value }) => value));
    for (const box of this.#boxes()) {
      const mismatch = selected[0] ? this.#describeMismatch(selected[0], box) : "";
      // A checkbox that the browser restored stays enabled even if incompatible, so that it can be unchecked.
      box.disabled = mismatch !== "" && !box.checked;
      const note = /** @type {HTMLElement | null} */ (box.closest(".row")?.querySelector(".row-unlike"));
      if (note) note.hidden = mismatch === "";
      setText(note, mismatch);
    }
    const { saysSelected = "", saysSelectAlike = "" } = this.dataset;
    const summary = saysSelected.replaceAll("{count}", String(selected.length));
    setText(this.querySelector("[role=status]"), selected.length > 0 ? summary : "");
    setText(this.querySelector(".selection-bar > p"), summary);
    const compatibleCount = this.#compatibleBoxes().length;
    const selectAll = this.querySelector("button");
    if (selectAll) selectAll.hidden = compatibleCount === 0;
    setText(selectAll, saysSelectAlike.replaceAll("{count}", String(selected.length + compatibleCount)));
  }

  /**
   * Describes how a request differs from the first one. Returns "" if they can be decided together.
   * @param {HTMLInputElement} first @param {HTMLInputElement} box
   */
  #describeMismatch(first, box) {
    if (first.dataset.action !== box.dataset.action) return this.getAttribute("other-action") ?? "";
    if (first.dataset.digest !== box.dataset.digest) return this.getAttribute("other-payload") ?? "";
    return "";
  }
}

/**
 * Sets the text only if it changed, because screen readers announce every write.
 * @param {Element | null} element @param {string} text
 */
function setText(element, text) {
  if (element && element.textContent !== text) element.textContent = text;
}

customElements.define("row-selection", RowSelection);
