// Filters a long list of checkboxes as the user types.
//
//   <choice-search data-says-found="{count} found" data-says-none="…">
//     <input type="search" hidden>     revealed by this script. It has no name, so forms don't submit it
//     [role=status]                    the number of matches
//     fieldset.choices > legend        the whole field's legend: the input is moved below it, and it isn't searched
//     fieldset > legend, label         a matching legend keeps its whole group visible. A <details> with matches opens
//   </choice-search>

class ChoiceSearch extends HTMLElement {
  connectedCallback() {
    const field = this.querySelector("input");
    if (!field) return;
    this.querySelector(".choices > legend")?.after(field);
    field.hidden = false;
    field.oninput = (event) => {
      // Listeners on the form only need changes to the checkboxes, not to the search text.
      event.stopPropagation();
      this.#filter(field.value);
    };
    field.onchange = (event) => event.stopPropagation();
    field.onkeydown = (event) => {
      if (event.key === "Enter" && !event.isComposing) event.preventDefault();
    };
    // The browser restores the field's value on back navigation.
    this.#filter(field.value);
  }

  /** @param {string} text */
  #filter(text) {
    const query = normalize(text);
    let matchCount = 0;
    /** @type {NodeListOf<HTMLElement>} */
    const groups = this.querySelectorAll("fieldset:not(.choices), .choices > .choices-list");
    for (const group of groups) {
      const legendMatches = containsText(group.querySelector("legend"), query);
      const labels = [...group.querySelectorAll("label")];
      for (const label of labels) label.hidden = !legendMatches && !containsText(label, query);
      const visibleCount = labels.filter(({ hidden }) => !hidden).length;
      group.hidden = visibleCount === 0;
      const details = group.closest("details");
      if (details && this.contains(details)) {
        details.hidden = visibleCount === 0;
        details.open ||= query !== "" && visibleCount > 0;
      }
      matchCount += visibleCount;
    }
    const status = this.querySelector("[role=status]");
    const { saysFound = "", saysNone = "" } = this.dataset;
    if (status) status.textContent = query === "" ? "" : matchCount === 0 ? saysNone : saysFound.replaceAll("{count}", String(matchCount));
  }
}

/** @param {Element | null} element @param {string} query */
function containsText(element, query) {
  return normalize(element?.textContent ?? "").includes(query);
}

/** Removes accents, lowercases and collapses whitespace. @param {string} text */
function normalize(text) {
  return text.normalize("NFD").replace(/\p{M}/gu, "").trim().replace(/\s+/g, " ").toLowerCase();
}

customElements.define("choice-search", ChoiceSearch);
