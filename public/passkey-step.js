// Prompts for a passkey before the enclosing form is submitted.
//
//   <passkey-step action="/forms/…">     the endpoint that returns the WebAuthn options
//     create                             registers a new passkey
//     only="approve"                     only for the button with this value
//     data-says-…                        a message for each kind of failure
//     <input type="hidden" name="passkey">
//     [role=alert]                       shows the error message
//   </passkey-step>
//
// If the form has a field "code" and someone filled it in, no passkey is needed. Buttons with [data-passkey] are disabled
// without this script.

class PasskeyStep extends HTMLElement {
  /** Whether the credential is filled in, so that the next submit can go through. */
  #hasCredential = false;
  #isPrompting = false;
  /** @type {HTMLFormElement | null} */
  #form = null;

  connectedCallback() {
    this.#form = this.closest("form");
    // Use the capture phase to run before other submit listeners.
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
    // Each submit needs a new credential.
    if (this.#hasCredential) return void (this.#hasCredential = false);
    event.preventDefault();
    event.stopImmediatePropagation();
    if (!this.#isPrompting) this.#prompt(event.submitter);
  }

  /** @param {HTMLElement | null} button */
  #isNeeded(button) {
    // In some forms, Enter activates a hidden `formmethod="dialog"` button, which submits nothing.
    if (button?.getAttribute("formmethod") === "dialog") return false;
    const only = this.getAttribute("only");
    const code = this.#form?.elements.namedItem("code");
    const hasCode = code instanceof HTMLInputElement && code.value.trim() !== "";
    return !hasCode && (only === null || button?.getAttribute("value") === only);
  }

  /** @param {HTMLElement | null} button */
  async #prompt(button) {
    this.#isPrompting = true;
    this.#showError("");
    const { answer, problem = "" } = await requestCredential(this.getAttribute("action") ?? "", this.hasAttribute("create"), this.dataset);
    this.#isPrompting = false;
    const field = this.querySelector("input");
    if (!answer || !field) return this.#showError(problem);
    field.value = JSON.stringify(answer);
    this.#hasCredential = true;
    this.#form?.requestSubmit(button);
  }

  /** @param {string} problem */
  #showError(problem) {
    const alert = this.querySelector("[role=alert]");
    if (alert) alert.textContent = problem;
  }
}

/**
 * Runs the WebAuthn ceremony. Returns the base64url-encoded credential, or an error message.
 * @param {string} action @param {boolean} isRegistration @param {DOMStringMap} messages
 * @returns {Promise<{ answer?: object, problem?: string }>}
 */
async function requestCredential(action, isRegistration, messages) {
  let needsPin = false;
  try {
    const response = await fetch(action, { method: "POST", body: new URLSearchParams(), headers: { accept: "application/json" } });
    const options = await response.json();
    if (!response.ok) return { problem: options.message };
    if (options === null || !window.PublicKeyCredential) return { problem: messages.saysUnavailable };
    const publicKey = decodeOptions(options);
    needsPin = options.userVerification === "required";
    const credential = await (isRegistration ? navigator.credentials.create({ publicKey }) : navigator.credentials.get({ publicKey }));
    if (!credential) return { problem: messages.saysNone };
    return { answer: encodeCredential(/** @type {PublicKeyCredential} */ (credential), isRegistration) };
  } catch (error) {
    return { problem: errorMessage(error, messages, needsPin) };
  }
}

/** @param {unknown} error @param {DOMStringMap} messages @param {boolean} needsPin */
function errorMessage(error, messages, needsPin) {
  const name = error instanceof Error || error instanceof DOMException ? error.name : "";
  if (name === "InvalidStateError") return messages.saysExists;
  if (name === "SecurityError") return messages.saysWrongHost;
  if (name === "NotAllowedError" || name === "AbortError") return needsPin ? messages.saysNeedsPin : messages.saysCancelled;
  return messages.saysFailed;
}

/**
 * Password managers return plain objects, so don't rely on the credential's class or methods.
 * @param {PublicKeyCredential} credential @param {boolean} isRegistration
 */
function encodeCredential({ rawId, response }, isRegistration) {
  if (isRegistration) {
    const { clientDataJSON, attestationObject } = /** @type {AuthenticatorAttestationResponse} */ (response);
    return { id: toBase64Url(rawId), clientData: toBase64Url(clientDataJSON), attestationObject: toBase64Url(attestationObject) };
  }
  const { clientDataJSON, authenticatorData, signature, userHandle } = /** @type {AuthenticatorAssertionResponse} */ (response);
  const user = userHandle && userHandle.byteLength > 0 ? toBase64Url(userHandle) : undefined;
  return {
    id: toBase64Url(rawId),
    clientData: toBase64Url(clientDataJSON),
    authenticatorData: toBase64Url(authenticatorData),
    signature: toBase64Url(signature),
    user,
  };
}

/** Decodes the base64url fields of the server's options. @param {any} options */
function decodeOptions(options) {
  const decodeIds = (/** @type {any[]} */ list) => list.map((descriptor) => ({ ...descriptor, id: fromBase64Url(descriptor.id) }));
  const { challenge, user, excludeCredentials = [], allowCredentials = [] } = options;
  return {
    ...options,
    challenge: fromBase64Url(challenge),
    ...(user && { user: { ...user, id: fromBase64Url(user.id) } }),
    excludeCredentials: decodeIds(excludeCredentials),
    allowCredentials: decodeIds(allowCredentials),
  };
}

/** @param {string} text Base64url. */
function fromBase64Url(text) {
  return Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));
}

/** @param {ArrayBuffer} buffer */
function toBase64Url(buffer) {
  const letters = [...new Uint8Array(buffer)].map((byte) => String.fromCharCode(byte)).join("");
  return btoa(letters).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

customElements.define("passkey-step", PasskeyStep);
