// Scrolls a list so that its current row is centered.
//
//   <current-line> <nav> li elements, one of which contains [aria-current] </nav> </current-line>

class CurrentLine extends HTMLElement {
  connectedCallback() {
    const [list, row] = [this.querySelector("nav"), this.querySelector("[aria-current]")?.closest("li")];
    if (!list || !row) return;
    // Only the list scrolls, not the page.
    const [listRect, rowRect] = [list.getBoundingClientRect(), row.getBoundingClientRect()];
    list.scrollTop += rowRect.top - listRect.top - (listRect.height - rowRect.height) / 2;
  }
}

customElements.define("current-line", CurrentLine);
