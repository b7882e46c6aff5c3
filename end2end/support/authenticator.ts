// Second factors for tests: a TOTP generator and virtual passkeys.
import type { Page } from "@playwright/test";
import { createHmac } from "node:crypto";

const BASE32_ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

const TOTP_STEP_MS = 30_000;

/** Generates TOTP codes from a Base32 key. */
export class AuthenticatorApp {
  /** The time step of the last code. */
  private lastStep = 0;
  private readonly key: Buffer;

  constructor(key: string) {
    const bits = [...key.replaceAll(" ", "")].map((letter) => BASE32_ALPHABET.indexOf(letter).toString(2).padStart(5, "0")).join("");
    this.key = Buffer.from(bits.match(/.{8}/g)!.map((byte) => parseInt(byte, 2)));
  }

  /** Returns an unused code. Each code works once, and the server accepts the next step's code early. Waits if both are used. */
  async code(): Promise<string> {
    const now = () => Math.floor(Date.now() / TOTP_STEP_MS);
    const step = Math.max(now(), this.lastStep + 1);
    while (step > now() + 1) await new Promise((resolve) => setTimeout(resolve, 500));
    this.lastStep = step;
    const counter = Buffer.alloc(8);
    counter.writeBigUInt64BE(BigInt(step));
    const hash = createHmac("sha1", this.key).update(counter).digest();
    const digits = (hash.readUInt32BE(hash.readUInt8(19) & 15) & 0x7fffffff) % 1_000_000;
    return digits.toString().padStart(6, "0");
  }
}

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
