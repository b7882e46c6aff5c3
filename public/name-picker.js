// A combobox that searches a long list and adds each picked name as a checkbox.
//
//   <name-picker plural="teams" separators=",">     a name ends at any of these characters
//     unknown="No environment here …"               allows any name, and shows this text beside one that isn't in the list
//     data-says-found, -none, -added, -removed      texts for the status, with {count} or {name}
//     .chips                                        the checkboxes
//     .picker-search > <input list="a datalist">    an option can have [data-value], the value of its checkbox
//     [role=status]
//   </name-picker>
//
// Picking a name fires a `change` event. Picked names are also saved in `history.state`, because on back navigation the browser
// restores only server-rendered fields.

const MAX_SUGGESTIONS = 30;

/**
 * A name that can be picked.
 * @typedef {object} Suggestion
 * @property {string} value The submitted value.
 * @property {string} label
 * @property {string} detail Secondary text, such as an email address.
 * @property {string[]} keys The label and detail, normalized for searching.
 */

class NamePicker extends HTMLElement {
  /** @type {HTMLDataListElement | null} */
  #datalist = null;
  /** @type {Suggestion[] | undefined} */
  #cachedSuggestions;
  /** @type {Suggestion[]} */
  #matches = [];
  #activeIndex = 0;
  #open = false;
  /** Whether the previous input was a complete name, and so reached the form's listeners. */
  #wasComplete = false;
  #list = document.createElement("ul");

  connectedCallback() {
    const [field, list] = [this.#field, this.#list];
    // The native datalist popup would cover the listbox.
    this.#datalist ??= /** @type {HTMLDataListElement | null} */ (field.list);
    field.removeAttribute("list");
    field.setAttribute("role", "combobox");
    field.setAttribute("aria-autocomplete", "list");
    list.className = "picker-list";
    list.id = `${field.id}-list`;
    list.setAttribute("role", "listbox");
    list.setAttribute("aria-label", this.#plural);
    field.oninput = (event) => {
      // Hide partial names from the form's listeners. They get an event once the name is complete or picked, or on blur.
      const isComplete = this.#isCompleteName();
      if (!isComplete && !this.#wasComplete) event.stopPropagation();
      this.#wasComplete = isComplete;
      this.#setOpen(this.#typed !== "");
    };
    field.onkeydown = (event) => {
      // During IME composition, keys belong to the input method.
      if (!event.isComposing && this.#handleKey(event.key)) event.preventDefault();
    };
    field.onblur = () => this.#setOpen(false);
    // Keep focus in the field, because a blur closes the list.
    list.onmousedown = (event) => event.preventDefault();
    list.onclick = ({ target }) => {
      const option = target instanceof Element && target.closest("li");
      if (option) this.#pick([...list.children].indexOf(option));
    };
    if (isBackNavigation()) this.#restore();
    this.onchange = () => this.#save();
    this.#save();
    this.#setOpen(false);
  }

  /**
   * Returns whether the key was handled.
   * @param {string} key
   */
  #handleKey(key) {
    const [matchCount, index] = [this.#matches.length, this.#activeIndex];
    if ((key === "ArrowDown" || key === "ArrowUp") && !this.#open) this.#setOpen(true);
    else if (key === "ArrowDown" && matchCount > 0) this.#highlight((index + 1) % matchCount);
    else if (key === "ArrowUp" && matchCount > 0) this.#highlight((index + matchCount - 1) % matchCount);
    else if (key === "Enter" && matchCount > 0) this.#pick(index);
    else if (key === "Escape" && this.#open) this.#setOpen(false);
    else if (key === "Backspace" && this.#field.value === "") return this.#removeLast();
    // Enter on an unknown name must not submit the form.
    else return key === "Enter" && this.#field.value.trim() !== "";
    return true;
  }

  /**
   * Opens the list with the current matches, or closes it.
   * @param {boolean} open
   */
  #setOpen(open) {
    this.#open = open;
    const { shown, count } = open ? this.#search() : { shown: [], count: 0 };
    this.#matches = shown;
    this.#list.replaceChildren(...this.#matches.map(renderOption));
    if (this.#matches.length > 0) this.#field.after(this.#list);
    else this.#list.remove();
    this.#highlight(0);
    if (!open || this.#typed === "") return;
    const { saysFound = "", saysNone = "" } = this.dataset;
    this.#setStatus(count === 0 ? saysNone : saysFound.replaceAll("{count}", String(count)));
  }

  /**
   * Highlights an option. Focus stays in the field.
   * @param {number} index
   */
  #highlight(index) {
    this.#activeIndex = index;
    const options = [...this.#list.children];
    for (const [position, option] of options.entries()) {
      option.id = `${this.#list.id}-${position}`;
      option.setAttribute("aria-selected", String(position === index));
    }
    const active = options[index];
    active?.scrollIntoView({ block: "nearest" });
    this.#field.setAttribute("aria-expanded", String(active !== undefined));
    for (const [name, id] of [["aria-controls", this.#list.id], ["aria-activedescendant", active?.id ?? ""]]) {
      if (active) this.#field.setAttribute(name, id);
      else this.#field.removeAttribute(name);
    }
  }

  /** Returns whether the typed text matches a suggestion exactly. */
  #isCompleteName() {
    const query = searchKey(this.#typed);
    return query !== "" && this.#suggestions.some(({ keys }) => keys.includes(query));
  }

  /** All suggestions. Built lazily, because a page can have several pickers with thousands of people each. */
  get #suggestions() {
    this.#cachedSuggestions ??= [...(this.#datalist?.options ?? [])].map(toSuggestion);
    return this.#cachedSuggestions;
  }

  /**
   * Finds the unpicked suggestions that match the typed text. Matches at the start of a word come first.
   * @returns {{ shown: Suggestion[], count: number }} The matches to display, and the total count.
   */
  #search() {
    const typed = this.#typed.trim();
    const query = searchKey(typed);
    const picked = this.#boxes.map(({ value }) => value);
    const matches = this.#suggestions.filter(({ value, keys }) => !picked.includes(value) && keys.some((key) => key.includes(query)));
    const prefixMatches = matches.filter(({ keys }) => ` ${keys[0]}`.includes(` ${query}`));
    const found = [...prefixMatches, ...matches.filter((suggestion) => !prefixMatches.includes(suggestion))].slice(0, MAX_SUGGESTIONS);
    const unknown = this.getAttribute("unknown");
    const isKnown = [...picked, ...found.map(({ label }) => label)].some((name) => searchKey(name) === query);
    if (unknown !== null && typed !== "" && !isKnown) found.push({ value: typed, label: typed, detail: unknown, keys: [] });
    return { shown: found, count: found.length + Math.max(matches.length - MAX_SUGGESTIONS, 0) };
  }

  /** @param {number} index */
  #pick(index) {
    const picked = this.#matches[index];
    const field = this.#field;
    if (!picked) return;
    this.#add(picked);
    field.value = field.value.slice(0, field.value.length - this.#typed.length);
    this.#setOpen(false);
    this.#notifyChange(withName(this.dataset.saysAdded, picked.label));
  }

  /**
   * Adds a checkbox unless one with this value exists.
   * @param {{ value: string, label: string }} picked
   */
  #add({ value, label: text }) {
    if (this.#boxes.some((box) => box.value === value)) return;
    const label = document.createElement("label");
    label.className = "choice choice-chip";
    const box = document.createElement("input");
    Object.assign(box, { type: "checkbox", name: `${this.#field.id}[]`, value, checked: true });
    label.append(box, createTextElement("span", text));
    this.querySelector(".chips")?.append(label);
  }

  /** Restores the selection that was saved in `history.state`. */
  #restore() {
    /** @type {{ value: string, label: string }[] | undefined} */
    const saved = history.state?.[this.#field.id];
    if (!saved) return;
    for (const entry of saved) this.#add(entry);
    for (const box of this.#boxes) box.checked = saved.some(({ value }) => value === box.value);
  }

  #save() {
    const checkedBoxes = this.#boxes.filter(({ checked }) => checked);
    const entries = checkedBoxes.map((box) => ({ value: box.value, label: box.closest("label")?.querySelector("span")?.textContent ?? "" }));
    history.replaceState({ ...history.state, [this.#field.id]: entries }, "");
  }

  /** Removes the last checkbox. Returns false if there is none. */
  #removeLast() {
    const last = this.#boxes.at(-1)?.closest("label");
    if (!last) return false;
    last.remove();
    this.#notifyChange(withName(this.dataset.saysRemoved, last.querySelector("span")?.textContent ?? ""));
    return true;
  }

  /** @param {string} message */
  #notifyChange(message) {
    this.#setStatus(message);
    this.#field.dispatchEvent(new Event("change", { bubbles: true }));
  }

  /** @param {string} text */
  #setStatus(text) {
    const status = this.querySelector("[role=status]");
    if (status) status.textContent = text;
  }

  /** The name being typed: the text after the last separator. */
  get #typed() {
    const separators = this.getAttribute("separators") ?? "";
    const text = this.#field.value;
    return text.slice(Math.max(...[...separators].map((one) => text.lastIndexOf(one))) + 1).trimStart();
  }

  get #field() {
    return /** @type {HTMLInputElement} */ (this.querySelector(".picker-search > input"));
  }

  get #boxes() {
    return /** @type {HTMLInputElement[]} */ ([...this.querySelectorAll(".chips input")]);
  }

  get #plural() {
    return this.getAttribute("plural") ?? "";
  }
}

/** @param {string | undefined} text @param {string} name */
function withName(text, name) {
  // A replacer function prevents `$` from being read as a replacement pattern.
  return text?.replaceAll("{name}", () => name) ?? "";
}

/** Returns whether the page was reached with Back or Forward. A reload resets the picker instead. */
function isBackNavigation() {
  const [visit] = performance.getEntriesByType("navigation");
  return visit instanceof PerformanceNavigationTiming && visit.type === "back_forward";
}

/** @param {HTMLOptionElement} option @returns {Suggestion} */
function toSuggestion({ value: text, dataset, textContent }) {
  const name = textContent.trim();
  const [label, detail] = name ? [name, text] : [text, ""];
  return { value: dataset.value ?? text, label, detail, keys: [searchKey(label), searchKey(detail)] };
}

/** @param {Suggestion} suggestion */
function renderOption({ label, detail }) {
  const item = document.createElement("li");
  item.setAttribute("role", "option");
  item.append(createTextElement("span", label));
  if (detail) item.append(createTextElement("span", detail, "text-muted"));
  return item;
}

/** @param {string} tagName @param {string} text @param {string} [className] */
function createTextElement(tagName, text, className) {
  const element = document.createElement(tagName);
  element.textContent = text;
  if (className) element.className = className;
  return element;
}

/**
 * Normalizes whitespace, case and Unicode composition for comparing names, as the server does.
 * @param {string} name
 */
function searchKey(name) {
  const plain = name.trim().replace(/\s+/g, " ").normalize("NFC").toUpperCase().toLowerCase();
  return plain.replaceAll("i\u0307", "i").normalize("NFC");
}

customElements.define("name-picker", NamePicker);
