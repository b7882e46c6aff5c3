// Narrows a long list of check boxes while someone types.
//
//   <choice-search data-says-found="{count} found" data-says-none="…">
//     <input type="search" hidden>     shown once there is a script; it has no name, so no form sends it
//     [role=status]                    how many were found
//     fieldset.choices > legend        of a whole field: the search goes under it, and doesn't look at it
//     fieldset > legend, label         a group stays whole where its legend fits; one in a <details> opens for what was found
//   </choice-search>

class ChoiceSearch extends HTMLElement {
  connectedCallback() {
    const field = this.querySelector("input");
    if (!field) return;
    this.querySelector(".choices > legend")?.after(field);
    field.hidden = false;
    field.oninput = (event) => {
      // Whoever follows the form hears of what is ticked, not of what is searched for.
      event.stopPropagation();
      this.#narrow(field.value);
    };
    field.onchange = (event) => event.stopPropagation();
    field.onkeydown = (event) => {
      if (event.key === "Enter" && !event.isComposing) event.preventDefault();
    };
    // A browser that comes back to the page fills the field in again.
    this.#narrow(field.value);
  }

  /** @param {string} text */
  #narrow(text) {
    const wanted = plain(text);
    let found = 0;
    /** @type {NodeListOf<HTMLElement>} */
    const groups = this.querySelectorAll("fieldset:not(.choices), .choices > .choices-list");
    for (const group of groups) {
      const whole = holds(group.querySelector("legend"), wanted);
      const labels = [...group.querySelectorAll("label")];
      for (const label of labels) label.hidden = !whole && !holds(label, wanted);
      const shown = labels.filter(({ hidden }) => !hidden).length;
      group.hidden = shown === 0;
      const fold = group.closest("details");
      if (fold && this.contains(fold)) {
        fold.hidden = shown === 0;
        fold.open ||= wanted !== "" && shown > 0;
      }
      found += shown;
    }
    const status = this.querySelector("[role=status]");
    const { saysFound = "", saysNone = "" } = this.dataset;
    if (status) status.textContent = wanted === "" ? "" : found === 0 ? saysNone : saysFound.replaceAll("{count}", String(found));
  }
}

/** @param {Element | null} element @param {string} wanted */
function holds(element, wanted) {
  return plain(element?.textContent ?? "").includes(wanted);
}

/** Without case and accents. @param {string} text */
function plain(text) {
  return text.normalize("NFD").replace(/\p{M}/gu, "").trim().replace(/\s+/g, " ").toLowerCase();
}

customElements.define("choice-search", ChoiceSearch);
