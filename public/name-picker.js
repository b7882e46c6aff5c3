// Searches a long list while someone types, and turns what they pick into check boxes.
//
//   <name-picker plural="teams" separators=",">     a name ends at any of these characters
//     unknown="No environment here …"               any name can be picked; this stands beside one that isn't in the list
//     data-says-found, -none, -added, -removed      texts for the status, with {count} or {name}
//     .chips                                        the check boxes
//     .picker-search > <input list="a datalist">    an option may have [data-value]: what its check box sends
//     [role=status]
//   </name-picker>
//
// Whoever follows the form hears a `change` event when something is picked. What is picked also stays with the page in the
// browser's history: a browser that comes back fills in only the fields that the server wrote.

/** How many are offered at once. */
const MOST = 30;

/**
 * One that can be picked.
 * @typedef {object} Offer
 * @property {string} value What the form sends.
 * @property {string} label
 * @property {string} detail What else it is known by: an email address.
 * @property {string[]} keys Label and detail as they are searched.
 */

class NamePicker extends HTMLElement {
  /** @type {HTMLDataListElement | null} */
  #suggested = null;
  /** @type {Offer[] | undefined} */
  #known;
  /** @type {Offer[]} */
  #found = [];
  #active = 0;
  #open = false;
  /** Whether others heard of the name that is being typed. */
  #told = false;
  #list = document.createElement("ul");

  connectedCallback() {
    const [field, list] = [this.#field, this.#list];
    // The browser's own list would cover this one.
    this.#suggested ??= /** @type {HTMLDataListElement | null} */ (field.list);
    field.removeAttribute("list");
    field.setAttribute("role", "combobox");
    field.setAttribute("aria-autocomplete", "list");
    list.className = "picker-list";
    list.id = `${field.id}-list`;
    list.setAttribute("role", "listbox");
    list.setAttribute("aria-label", this.#plural);
    field.oninput = (event) => {
      // Half a name says nothing yet: others hear of it once it is whole, picked or left.
      const whole = this.#isWhole();
      if (!whole && !this.#told) event.stopPropagation();
      this.#told = whole;
      this.#offer(this.#typed !== "");
    };
    field.onkeydown = (event) => {
      // While an input method composes a name, the keys are for that.
      if (!event.isComposing && this.#press(event.key)) event.preventDefault();
    };
    field.onblur = () => this.#offer(false);
    // The field keeps the focus: leaving it closes the list.
    list.onmousedown = (event) => event.preventDefault();
    list.onclick = ({ target }) => {
      const option = target instanceof Element && target.closest("li");
      if (option) this.#pick([...list.children].indexOf(option));
    };
    if (isBack()) this.#restore();
    this.onchange = () => this.#remember();
    this.#remember();
    this.#offer(false);
  }

  /**
   * Does what a key stands for. Returns whether it stands for anything here.
   * @param {string} key
   */
  #press(key) {
    const [found, place] = [this.#found.length, this.#active];
    if ((key === "ArrowDown" || key === "ArrowUp") && !this.#open) this.#offer(true);
    else if (key === "ArrowDown" && found > 0) this.#choose((place + 1) % found);
    else if (key === "ArrowUp" && found > 0) this.#choose((place + found - 1) % found);
    else if (key === "Enter" && found > 0) this.#pick(place);
    else if (key === "Escape" && this.#open) this.#offer(false);
    else if (key === "Backspace" && this.#field.value === "") return this.#drop();
    // A name that isn't there is no reason to send the form.
    else return key === "Enter" && this.#field.value.trim() !== "";
    return true;
  }

  /**
   * Shows what fits what is typed, or closes the list.
   * @param {boolean} open
   */
  #offer(open) {
    this.#open = open;
    const { shown, count } = open ? this.#search() : { shown: [], count: 0 };
    this.#found = shown;
    this.#list.replaceChildren(...this.#found.map(option));
    if (this.#found.length > 0) this.#field.after(this.#list);
    else this.#list.remove();
    this.#choose(0);
    if (!open || this.#typed === "") return;
    const { saysFound = "", saysNone = "" } = this.dataset;
    this.#say(count === 0 ? saysNone : saysFound.replaceAll("{count}", String(count)));
  }

  /**
   * Marks an option. The field keeps the focus.
   * @param {number} place
   */
  #choose(place) {
    this.#active = place;
    const options = [...this.#list.children];
    for (const [at, one] of options.entries()) {
      one.id = `${this.#list.id}-${at}`;
      one.setAttribute("aria-selected", String(at === place));
    }
    const active = options[place];
    active?.scrollIntoView({ block: "nearest" });
    this.#field.setAttribute("aria-expanded", String(active !== undefined));
    for (const [name, id] of [["aria-controls", this.#list.id], ["aria-activedescendant", active?.id ?? ""]]) {
      if (active) this.#field.setAttribute(name, id);
      else this.#field.removeAttribute(name);
    }
  }

  /** Whether what is typed is the name of one that can be picked. */
  #isWhole() {
    const wanted = key(this.#typed);
    return wanted !== "" && this.#offers.some(({ keys }) => keys.includes(wanted));
  }

  /** All that can be picked, made when they are first needed: a page can have several pickers for thousands of people. */
  get #offers() {
    this.#known ??= [...(this.#suggested?.options ?? [])].map(offer);
    return this.#known;
  }

  /**
   * Those that fit what is typed and aren't picked yet. Names that begin with it come first.
   * @returns {{ shown: Offer[], count: number }} The first of them, and how many there are in all.
   */
  #search() {
    const typed = this.#typed.trim();
    const wanted = key(typed);
    const picked = this.#boxes.map(({ value }) => value);
    const fits = this.#offers.filter(({ value, keys }) => !picked.includes(value) && keys.some((key) => key.includes(wanted)));
    const begins = fits.filter(({ keys }) => ` ${keys[0]}`.includes(` ${wanted}`));
    const found = [...begins, ...fits.filter((offer) => !begins.includes(offer))].slice(0, MOST);
    const unknown = this.getAttribute("unknown");
    const isKnown = [...picked, ...found.map(({ label }) => label)].some((name) => key(name) === wanted);
    if (unknown !== null && typed !== "" && !isKnown) found.push({ value: typed, label: typed, detail: unknown, keys: [] });
    return { shown: found, count: found.length + Math.max(fits.length - MOST, 0) };
  }

  /** @param {number} place */
  #pick(place) {
    const picked = this.#found[place];
    const field = this.#field;
    if (!picked) return;
    this.#add(picked);
    field.value = field.value.slice(0, field.value.length - this.#typed.length);
    this.#offer(false);
    this.#tell(withName(this.dataset.saysAdded, picked.label));
  }

  /**
   * Adds a check box, unless there is one for this.
   * @param {{ value: string, label: string }} picked
   */
  #add({ value, label: text }) {
    if (this.#boxes.some((box) => box.value === value)) return;
    const label = document.createElement("label");
    label.className = "choice choice-chip";
    const box = document.createElement("input");
    Object.assign(box, { type: "checkbox", name: `${this.#field.id}[]`, value, checked: true });
    label.append(box, written("span", text));
    this.querySelector(".chips")?.append(label);
  }

  /** Ticks what was ticked when the reader left the page, and nothing else. */
  #restore() {
    /** @type {{ value: string, label: string }[] | undefined} */
    const ticked = history.state?.[this.#field.id];
    if (!ticked) return;
    for (const one of ticked) this.#add(one);
    for (const box of this.#boxes) box.checked = ticked.some(({ value }) => value === box.value);
  }

  #remember() {
    const ticked = this.#boxes.filter(({ checked }) => checked);
    const named = ticked.map((box) => ({ value: box.value, label: box.closest("label")?.querySelector("span")?.textContent ?? "" }));
    history.replaceState({ ...history.state, [this.#field.id]: named }, "");
  }

  /** Takes the last one away. Returns whether there was any. */
  #drop() {
    const last = this.#boxes.at(-1)?.closest("label");
    if (!last) return false;
    last.remove();
    this.#tell(withName(this.dataset.saysRemoved, last.querySelector("span")?.textContent ?? ""));
    return true;
  }

  /** @param {string} news */
  #tell(news) {
    this.#say(news);
    this.#field.dispatchEvent(new Event("change", { bubbles: true }));
  }

  /** @param {string} text */
  #say(text) {
    const status = this.querySelector("[role=status]");
    if (status) status.textContent = text;
  }

  /** The name that is being typed: what follows the last separator. */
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
  // A function keeps a `$` in the name as it is.
  return text?.replaceAll("{name}", () => name) ?? "";
}

/** Whether the reader came back to the page. Loaded anew, it is as the server wrote it. */
function isBack() {
  const [visit] = performance.getEntriesByType("navigation");
  return visit instanceof PerformanceNavigationTiming && visit.type === "back_forward";
}

/** @param {HTMLOptionElement} option @returns {Offer} */
function offer({ value: text, dataset, textContent }) {
  const name = textContent.trim();
  const [label, detail] = name ? [name, text] : [text, ""];
  return { value: dataset.value ?? text, label, detail, keys: [key(label), key(detail)] };
}

/** @param {Offer} offer */
function option({ label, detail }) {
  const line = document.createElement("li");
  line.setAttribute("role", "option");
  line.append(written("span", label));
  if (detail) line.append(written("span", detail, "text-muted"));
  return line;
}

/** @param {string} name @param {string} text @param {string} [look] */
function written(name, text, look) {
  const element = document.createElement(name);
  element.textContent = text;
  if (look) element.className = look;
  return element;
}

/**
 * The form in which names are compared, as the server does: spaces, capitals and composed letters make no difference.
 * @param {string} name
 */
function key(name) {
  const plain = name.trim().replace(/\s+/g, " ").normalize("NFC").toUpperCase().toLowerCase();
  return plain.replaceAll("i\u0307", "i").normalize("NFC");
}

customElements.define("name-picker", NamePicker);
