// Second factors: an app that shows codes, and passkeys of the browser.
import type { Page } from "@playwright/test";
import { createHmac } from "node:crypto";

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/** For how long an app shows the same code, in milliseconds. */
const STEP = 30_000;

/** An authenticator app that was given a key. */
export class AuthenticatorApp {
  /** The step of time of the last code. */
  private last = 0;
  private readonly key: Buffer;

  constructor(key: string) {
    const bits = [...key.replaceAll(" ", "")].map((letter) => LETTERS.indexOf(letter).toString(2).padStart(5, "0")).join("");
    this.key = Buffer.from(bits.match(/.{8}/g)!.map((byte) => parseInt(byte, 2)));
  }

  /** A code that wasn't used yet: each works once, and the next one is taken half a minute early. */
  async code(): Promise<string> {
    const now = () => Math.floor(Date.now() / STEP);
    const step = Math.max(now(), this.last + 1);
    while (step > now() + 1) await new Promise((resolve) => setTimeout(resolve, 500));
    this.last = step;
    const counter = Buffer.alloc(8);
    counter.writeBigUInt64BE(BigInt(step));
    const hash = createHmac("sha1", this.key).update(counter).digest();
    const digits = (hash.readUInt32BE(hash.readUInt8(19) & 15) & 0x7fffffff) % 1_000_000;
    return digits.toString().padStart(6, "0");
  }
}

/** Gives a page a passkey provider that agrees to everything, as a fingerprint would. Or a security key without a PIN. */
export async function providePasskeys(page: Page, { verifies = true } = {}) {
  const browser = await page.context().newCDPSession(page);
  await browser.send("WebAuthn.enable");
  await browser.send("WebAuthn.addVirtualAuthenticator", {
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

/** Makes new passkeys come as plain objects without methods, as they do from some password managers. */
export async function answerAsPasswordManager(page: Page) {
  await page.addInitScript(() => {
    const create = navigator.credentials.create.bind(navigator.credentials);
    navigator.credentials.create = async (options) => {
      const { id, rawId, type, response } = (await create(options)) as PublicKeyCredential;
      const { clientDataJSON, attestationObject } = response as AuthenticatorAttestationResponse;
      return { id, rawId, type, response: { clientDataJSON, attestationObject } };
    };
  });
}
