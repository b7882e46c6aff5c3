// Shows a decision as soon as it's submitted, and disables the buttons until the next page loads.
//
//   <review-form>
//     a form with buttons named "verdict", a [role=status], and a <template data-verdict="approve"> with the status text
//     for each verdict
//     [data-unsent]                     hidden while the decision is being submitted
//     a dialog, with its own [role=status], asks for the reason for a rejection. The comment moves there while it's open
//     another dialog can ask to confirm an approval
//   </review-form>

/** How long until the form is re-enabled if no page loads, for example because the user pressed Escape. */
const SUBMIT_TIMEOUT_MS = 15_000;

class ReviewForm extends HTMLElement {
  #isSubmitting = false;
  /** @type {number | undefined} */
  #resetTimer;

  connectedCallback() {
    this.addEventListener("submit", this);
    this.querySelector("dialog:has(textarea)")?.addEventListener("beforetoggle", this);
    window.addEventListener("pageshow", this);
  }

  disconnectedCallback() {
    window.removeEventListener("pageshow", this);
    clearTimeout(this.#resetTimer);
  }

  /** @param {Event} event */
  handleEvent(event) {
    if (event instanceof SubmitEvent) this.#submit(event);
    else if (event.type === "beforetoggle") this.#moveComment(/** @type {ToggleEvent} */ (event).newState === "open");
    // Back navigation can restore the submitting state. Firefox restores at least the disabled buttons.
    else this.#render(null);
  }

  /**
   * Moves the typed text between the comment and reason fields, appending it to the one that becomes visible.
   * @param {boolean} isDialogOpening
   */
  #moveComment(isDialogOpening) {
    const [comment, reason] = ["comment", "reason"].map((name) => this.querySelector(`textarea[name=${name}]`));
    if (!(comment instanceof HTMLTextAreaElement && reason instanceof HTMLTextAreaElement)) return;
    const [from, to] = isDialogOpening ? [comment, reason] : [reason, comment];
    to.value = [to.value, from.value].filter((text) => text.trim() !== "").join("\n\n");
    from.value = "";
  }

  /** @param {SubmitEvent} event */
  #submit(event) {
    // Pressing Enter in a field activates an invisible button without a verdict, which decides nothing.
    if (event.submitter?.getAttribute("name") !== "verdict") return;
    if (this.#isSubmitting) return event.preventDefault();
    this.#isSubmitting = true;
    const verdict = event.submitter.getAttribute("value");
    // The browser collects the form data after this event and skips disabled controls, so disable them later.
    setTimeout(() => this.#render(verdict));
    this.#resetTimer = setTimeout(() => this.#render(null), SUBMIT_TIMEOUT_MS);
  }

  /**
   * Renders the submitting state for a verdict, or the idle state for null.
   * @param {string | null} verdict
   */
  #render(verdict) {
    this.#isSubmitting = verdict !== null;
    if (!this.#isSubmitting) clearTimeout(this.#resetTimer);
    for (const button of this.querySelectorAll("button")) button.disabled = this.#isSubmitting;
    for (const part of /** @type {NodeListOf<HTMLElement>} */ (this.querySelectorAll("form > .notice, [data-unsent]"))) {
      part.hidden = this.#isSubmitting;
    }
    for (const status of this.querySelectorAll("[role=status]")) status.replaceChildren();
    const template = this.querySelector(`template[data-verdict="${verdict}"]`);
    // Prefer the status element of the open dialog.
    const status = this.querySelector(":popover-open [role=status]") ?? this.querySelector("[role=status]");
    if (template instanceof HTMLTemplateElement) status?.append(template.content.cloneNode(true));
  }
}

customElements.define("review-form", ReviewForm);
