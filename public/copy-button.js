// A button that copies a text to the clipboard. Without this script it is disabled.
//
//   <copy-button text="…"> <button disabled> <span>its words</span> </button> <span role="status"></span> </copy-button>
//
// Without `text`, it copies the <pre> inside it. The result messages come from [data-says-copied], [data-says-not-copied] and
// their `-status` variants, on the element or on a shared ancestor.

class CopyButton extends HTMLElement {
  connectedCallback() {
    const button = this.querySelector("button");
    if (!button) return;
    button.disabled = false;
    button.onclick = async () => {
      const isCopied = await copy(this.getAttribute("text") ?? this.querySelector("pre")?.textContent?.trimEnd() ?? "");
      const messages = /** @type {HTMLElement | null} */ (this.closest("[data-says-copied]"))?.dataset ?? {};
      setText(button.querySelector("span"), isCopied ? messages.saysCopied : messages.saysNotCopied);
      setText(this.querySelector("[role=status]"), isCopied ? messages.saysCopiedStatus : messages.saysNotCopiedStatus);
    };
  }
}

/** Copies text to the clipboard and returns whether that succeeded. @param {string} text */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The Clipboard API needs HTTPS and a permission. Fall back to intercepting the legacy copy command.
    const onCopy = (/** @type {ClipboardEvent} */ event) => {
      event.clipboardData?.setData("text/plain", text);
      event.preventDefault();
    };
    document.addEventListener("copy", onCopy);
    const isCopied = document.execCommand("copy");
    // Don't intercept the user's own later copies.
    document.removeEventListener("copy", onCopy);
    return isCopied;
  }
}

/** @param {Element | null} element @param {string} [text] */
function setText(element, text = "") {
  if (element) element.textContent = text;
}

customElements.define("copy-button", CopyButton);
