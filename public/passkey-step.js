// Asks for a passkey before the form around it is sent.
//
//   <passkey-step action="/forms/…">     the address that says what the browser needs
//     create                             makes a new passkey
//     only="approve"                     only for the button with this value
//     data-says-…                        a text for each reason why there is no passkey
//     <input type="hidden" name="passkey">
//     [role=alert]                       why there is no passkey
//   </passkey-step>
//
// If the form has a field "code" and someone filled it in, no passkey is needed. Buttons with [data-passkey] are disabled
// without this script.

class PasskeyStep extends HTMLElement {
  /** Whether the passkey is there, and the form on its way. */
  #done = false;
  /** Whether the browser is asking. */
  #asking = false;
  /** @type {HTMLFormElement | null} */
  #form = null;

  connectedCallback() {
    this.#form = this.closest("form");
    // Before others hear that the form is sent.
    this.#form?.addEventListener("submit", this, { capture: true });
    /** @type {NodeListOf<HTMLButtonElement>} */
    const buttons = (this.#form ?? this).querySelectorAll("button[data-passkey]");
    for (const button of buttons) button.disabled = false;
  }

  disconnectedCallback() {
    this.#form?.removeEventListener("submit", this, { capture: true });
  }

  /** @param {Event} event */
  handleEvent(event) {
    if (!(event instanceof SubmitEvent) || !this.#isNeeded(event.submitter)) return;
    // The next time it is sent, another one is needed.
    if (this.#done) return void (this.#done = false);
    event.preventDefault();
    event.stopImmediatePropagation();
    if (!this.#asking) this.#ask(event.submitter);
  }

  /** @param {HTMLElement | null} button */
  #isNeeded(button) {
    // Enter presses a button that sends nothing.
    if (button?.getAttribute("formmethod") === "dialog") return false;
    const only = this.getAttribute("only");
    const code = this.#form?.elements.namedItem("code");
    const hasCode = code instanceof HTMLInputElement && code.value.trim() !== "";
    return !hasCode && (only === null || button?.getAttribute("value") === only);
  }

  /** @param {HTMLElement | null} button */
  async #ask(button) {
    this.#asking = true;
    this.#say("");
    const { answer, problem = "" } = await answered(this.getAttribute("action") ?? "", this.hasAttribute("create"), this.dataset);
    this.#asking = false;
    const field = this.querySelector("input");
    if (!answer || !field) return this.#say(problem);
    field.value = JSON.stringify(answer);
    this.#done = true;
    this.#form?.requestSubmit(button);
  }

  /** @param {string} problem */
  #say(problem) {
    const place = this.querySelector("[role=alert]");
    if (place) place.textContent = problem;
  }
}

/**
 * What the browser answers, its bytes as text, or why it doesn't.
 * @param {string} action @param {boolean} creates @param {DOMStringMap} words
 * @returns {Promise<{ answer?: object, problem?: string }>}
 */
async function answered(action, creates, words) {
  let needsPin = false;
  try {
    const response = await fetch(action, { method: "POST", body: new URLSearchParams(), headers: { accept: "application/json" } });
    const options = await response.json();
    if (!response.ok) return { problem: options.message };
    if (options === null || !window.PublicKeyCredential) return { problem: words.saysUnavailable };
    const publicKey = decoded(options);
    needsPin = options.userVerification === "required";
    const found = await (creates ? navigator.credentials.create({ publicKey }) : navigator.credentials.get({ publicKey }));
    if (!found) return { problem: words.saysNone };
    return { answer: encoded(/** @type {PublicKeyCredential} */ (found), creates) };
  } catch (error) {
    return { problem: reason(error, words, needsPin) };
  }
}

/** @param {unknown} error @param {DOMStringMap} words @param {boolean} needsPin */
function reason(error, words, needsPin) {
  const name = error instanceof Error || error instanceof DOMException ? error.name : "";
  if (name === "InvalidStateError") return words.saysExists;
  if (name === "SecurityError") return words.saysWrongHost;
  if (name === "NotAllowedError" || name === "AbortError") return needsPin ? words.saysNeedsPin : words.saysCancelled;
  return words.saysFailed;
}

/**
 * Password managers answer with plain objects, so this relies on no class and no method.
 * @param {PublicKeyCredential} credential @param {boolean} creates
 */
function encoded({ rawId, response }, creates) {
  if (creates) {
    const { clientDataJSON, attestationObject } = /** @type {AuthenticatorAttestationResponse} */ (response);
    return { id: text(rawId), clientData: text(clientDataJSON), attestationObject: text(attestationObject) };
  }
  const { clientDataJSON, authenticatorData, signature, userHandle } = /** @type {AuthenticatorAssertionResponse} */ (response);
  const user = userHandle && userHandle.byteLength > 0 ? text(userHandle) : undefined;
  return { id: text(rawId), clientData: text(clientDataJSON), authenticatorData: text(authenticatorData), signature: text(signature), user };
}

/** The options with bytes where the server wrote text. @param {any} options */
function decoded(options) {
  const named = (/** @type {any[]} */ list) => list.map((one) => ({ ...one, id: bytes(one.id) }));
  const { challenge, user, excludeCredentials = [], allowCredentials = [] } = options;
  return {
    ...options,
    challenge: bytes(challenge),
    ...(user && { user: { ...user, id: bytes(user.id) } }),
    excludeCredentials: named(excludeCredentials),
    allowCredentials: named(allowCredentials),
  };
}

/** @param {string} text Base64url. */
function bytes(text) {
  return Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));
}

/** @param {ArrayBuffer} buffer */
function text(buffer) {
  const letters = [...new Uint8Array(buffer)].map((byte) => String.fromCharCode(byte)).join("");
  return btoa(letters).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

customElements.define("passkey-step", PasskeyStep);
