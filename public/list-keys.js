// Keyboard shortcuts for a list of requests.
//
//   <list-keys list="the id of the list"> a button that opens the help <dialog popover> </list-keys>

class ListKeys extends HTMLElement {
  /** The id of the row that had the focus last. live.js may have replaced the row since. */
  #lastRowId = "";

  connectedCallback() {
    window.addEventListener("keydown", this);
  }

  disconnectedCallback() {
    window.removeEventListener("keydown", this);
  }

  /** @param {KeyboardEvent} event */
  handleEvent(event) {
    if (isShortcutAllowed(event) && this.#runShortcut(event.key)) event.preventDefault();
  }

  /**
   * Runs the shortcut for a key. Returns whether the key was handled.
   * @param {string} key
   */
  #runShortcut(key) {
    const row = this.#focusedRow();
    switch (key) {
      case "j":
        return this.#moveFocus(1);
      case "k":
        return this.#moveFocus(-1);
      case "o":
        return ifPresent(rowLink(row), (link) => link.click());
      case "x":
        return ifPresent(find(row, ".row-choose > input"), (box) => box.click());
      case "/":
        return focusSearch();
      case "?":
        return ifPresent(find(this, "dialog"), (help) => help.showPopover());
      default:
        return false;
    }
  }

  /**
   * Focuses the next or previous row, stopping at either end. The browser scrolls it into view.
   * @param {1 | -1} offset
   */
  #moveFocus(offset) {
    const rows = [...(this.#list?.children ?? [])];
    const from = this.#focusedRow() ?? document.getElementById(this.#lastRowId);
    const index = from ? rows.indexOf(from) : -1;
    const next = rows[index < 0 ? 0 : Math.min(Math.max(index + offset, 0), rows.length - 1)];
    if (!next) return false;
    this.#lastRowId = next.id;
    return ifPresent(rowLink(next), (link) => link.focus());
  }

  get #list() {
    return document.getElementById(this.getAttribute("list") ?? "");
  }

  #focusedRow() {
    const row = document.activeElement?.closest(".row");
    return row && row.parentElement === this.#list ? row : null;
  }
}

/**
 * Returns false if the key press belongs to a text field, a menu, a dialog or the browser.
 * @param {KeyboardEvent} event
 */
function isShortcutAllowed(event) {
  const textFields = "input:not([type=checkbox]), textarea, select, [contenteditable]";
  const isReserved = event.defaultPrevented || event.isComposing || event.ctrlKey || event.altKey || event.metaKey;
  const isInTextField = event.target instanceof Element && event.target.closest(textFields);
  return !isReserved && !isInTextField && !document.querySelector(":popover-open, dialog:modal");
}

function focusSearch() {
  const field = document.querySelector("form[role=search] input[type=search]");
  if (!(field instanceof HTMLInputElement)) return false;
  field.focus();
  field.select();
  return true;
}

/** @param {Element | null} row */
const rowLink = (row) => find(row, ".row-title > a");

/** @param {Element | null} parent @param {string} selector @returns {HTMLElement | null} */
const find = (parent, selector) => parent?.querySelector(selector) ?? null;

/**
 * Calls `action` if the value isn't null, and returns whether it did.
 * @template T @param {T | null} value @param {(thing: T) => void} action
 */
function ifPresent(value, action) {
  if (value) action(value);
  return value !== null;
}

customElements.define("list-keys", ListKeys);
