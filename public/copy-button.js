// A button that copies a text to the clipboard. Without this script it is disabled.
//
//   <copy-button text="…"> <button disabled> <span>its words</span> </button> <span role="status"></span> </copy-button>
//
// Without `text` it copies the <pre> within it. What it says afterward is in [data-says-copied], [data-says-not-copied] and
// their `-status` forms: on the element, or once on an element around many.

class CopyButton extends HTMLElement {
  connectedCallback() {
    const button = this.querySelector("button");
    if (!button) return;
    button.disabled = false;
    button.onclick = async () => {
      const isCopied = await copy(this.getAttribute("text") ?? this.querySelector("pre")?.textContent?.trimEnd() ?? "");
      const words = /** @type {HTMLElement | null} */ (this.closest("[data-says-copied]"))?.dataset ?? {};
      write(button.querySelector("span"), isCopied ? words.saysCopied : words.saysNotCopied);
      write(this.querySelector("[role=status]"), isCopied ? words.saysCopiedStatus : words.saysNotCopiedStatus);
    };
  }
}

/** Returns whether it worked. @param {string} text */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Without HTTPS or the permission, a page has no clipboard. It can still say what the browser's own command copies.
    const say = (/** @type {ClipboardEvent} */ event) => {
      event.clipboardData?.setData("text/plain", text);
      event.preventDefault();
    };
    document.addEventListener("copy", say);
    const isCopied = document.execCommand("copy");
    // What the reader copies later is theirs.
    document.removeEventListener("copy", say);
    return isCopied;
  }
}

/** @param {Element | null} place @param {string} [text] */
function write(place, text = "") {
  if (place) place.textContent = text;
}

customElements.define("copy-button", CopyButton);
