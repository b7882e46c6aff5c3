// Opens the search dialog on Ctrl+K (⌘K on a Mac) or a click on its link.
//
//   <search-dialog>
//     <a href="/search"> <kbd>Ctrl K</kbd> </a>
//     <dialog> <filter-form> <input type="search"> </filter-form> links </dialog>
//   </search-dialog>
//
// The arrow keys move through the links and Enter opens one. In the field, Enter opens the first result. The search page has no
// dialog, so the shortcut focuses its field instead.

const IS_MAC = /Mac|iPhone|iPad/.test(navigator.userAgent);

class SearchDialog extends HTMLElement {
  connectedCallback() {
    const keys = this.querySelector("kbd");
    if (keys && IS_MAC) keys.textContent = "⌘K";
    window.addEventListener("keydown", this);
    this.addEventListener("click", this);
    this.addEventListener("submit", this);
  }

  disconnectedCallback() {
    window.removeEventListener("keydown", this);
  }

  /** @param {Event} event */
  handleEvent(event) {
    if (event instanceof KeyboardEvent) this.#onKeyDown(event);
    else if (event instanceof MouseEvent) this.#onClick(event);
    else this.#openFirst();
  }

  /** @param {KeyboardEvent} event */
  #onKeyDown(event) {
    const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
    if (event.isComposing || altKey) return;
    if (key.toLowerCase() === "k" && !shiftKey && (IS_MAC ? metaKey && !ctrlKey : ctrlKey && !metaKey)) {
      event.preventDefault();
      this.#open();
    } else if (this.#dialog?.open && !ctrlKey && !metaKey) {
      if (key === "ArrowDown" || key === "ArrowUp") {
        event.preventDefault();
        this.#moveFocus(key === "ArrowDown" ? 1 : -1);
      } else if (key.length === 1 && key !== " " && document.activeElement !== this.#field) {
        // Typing while a link has focus continues the search.
        this.#field?.focus();
      }
    }
  }

  /** @param {MouseEvent} event */
  #onClick(event) {
    const { target, ctrlKey, metaKey, shiftKey } = event;
    const link = target instanceof Element ? target.closest("a") : null;
    // A modified click opens the search page in a new tab or window.
    if (ctrlKey || metaKey || shiftKey) return;
    if (link?.parentElement === this && this.#dialog) {
      event.preventDefault();
      this.#open();
    } else if (link || target === this.#dialog) {
      // Close the dialog, so that it isn't open after back navigation.
      this.#dialog?.close();
    }
  }

  #open() {
    const field = this.#field;
    if (this.#dialog && !this.#dialog.open) this.#dialog.showModal();
    field?.focus();
    field?.select();
    this.#filter?.apply();
  }

  /** Opens the first result for the current text. Without results, opens the search page, which explains why. */
  async #openFirst() {
    await this.#filter?.applied;
    if (!this.#dialog?.open || this.#field?.value.trim() === "") return;
    const first = this.#links[0];
    if (first) first.click();
    else this.querySelector("form")?.submit();
  }

  /** Moves focus through the field and the links, stopping at either end. @param {1 | -1} offset */
  #moveFocus(offset) {
    const stops = [this.#field, ...this.#links];
    const index = stops.findIndex((stop) => stop === document.activeElement);
    stops[Math.min(Math.max(index + offset, 0), stops.length - 1)]?.focus();
  }

  get #dialog() {
    return this.querySelector("dialog");
  }

  get #field() {
    const container = this.#dialog ?? document.querySelector("main");
    return /** @type {HTMLInputElement | null | undefined} */ (container?.querySelector("input[type=search]"));
  }

  get #filter() {
    return /** @type {import("./filter-form.js").FilterForm | null} */ (this.querySelector("filter-form"));
  }

  get #links() {
    return [...(this.#dialog?.querySelectorAll("a") ?? [])];
  }
}

customElements.define("search-dialog", SearchDialog);
