// Prevents double submits: ignores further submits of a form until the next page loads.

/** How long until a form is re-enabled if no page loads, for example because the user pressed Escape. */
const SUBMIT_TIMEOUT_MS = 15_000;

/** The submitter of each pending form. @type {Map<HTMLFormElement, HTMLElement | null>} */
const pendingForms = new Map();

document.addEventListener("submit", (event) => {
  const { target: form, submitter } = event;
  if (event.defaultPrevented || !(form instanceof HTMLFormElement)) return;
  // Only guard POST: a search can be repeated, and some buttons submit nothing.
  if ((submitter?.getAttribute("formmethod") ?? form.method) !== "post") return;
  if (pendingForms.has(form)) return event.preventDefault();
  pendingForms.set(form, submitter);
  // A `disabled` button would lose focus, and its value wouldn't be submitted.
  submitter?.setAttribute("aria-disabled", "true");
  setTimeout(() => release(form), SUBMIT_TIMEOUT_MS);
});

/** @param {HTMLFormElement} form */
function release(form) {
  pendingForms.get(form)?.removeAttribute("aria-disabled");
  pendingForms.delete(form);
}

// Back navigation can restore the page with its forms still pending.
window.addEventListener("pageshow", () => [...pendingForms.keys()].forEach(release));
