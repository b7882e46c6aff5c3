// Virtual passkeys for tests.
import type { Page } from "@playwright/test";

/** Adds an authenticator that approves every prompt and verifies the user. With `verifies: false`, it's a key without a PIN. */
export async function addVirtualAuthenticator(page: Page, { verifies = true } = {}) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("WebAuthn.enable");
  await devtools.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2",
      transport: verifies ? "internal" : "usb",
      hasResidentKey: verifies,
      hasUserVerification: verifies,
      isUserVerified: verifies,
      automaticPresenceSimulation: true,
    },
  });
}

/** Makes `credentials.create` return plain objects without methods, as some password managers do. */
export async function emulatePasswordManager(page: Page) {
  await page.addInitScript(() => {
    const create = navigator.credentials.create.bind(navigator.credentials);
    navigator.credentials.create = async (options) => {
      const { id, rawId, type, response } = (await create(options)) as PublicKeyCredential;
      const { clientDataJSON, attestationObject } = response as AuthenticatorAttestationResponse;
      return { id, rawId, type, response: { clientDataJSON, attestationObject } };
    };
  });
}
