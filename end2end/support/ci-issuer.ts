// Issues ID tokens, as GitHub and GitLab do for their jobs.
import { generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo, Server } from "node:net";

export interface Issuer {
  url: string;
  idToken: (claims: object) => string;
  /** Returns the URL at which a job at GitHub gets ID tokens with these claims. */
  tokenUrl: (claims: object) => string;
  /** Answers the calls under /api, where a self-hosted edition has its REST API. */
  serveApi: (listener: RequestListener) => void;
}

/** Listens on a free port of 127.0.0.1, and returns it. The server doesn't keep the process alive. */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return (server.address() as AddressInfo).port;
}

export async function startIssuer(): Promise<Issuer> {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const idToken = (claims: object) => {
    const now = Math.floor(Date.now() / 1000);
    const text = `${encode({ alg: "RS256", kid: "1" })}.${encode({ iss: url, sub: "job", jti: randomUUID(), iat: now, exp: now + 600, ...claims })}`;
    return `${text}.${sign("sha256", Buffer.from(text), privateKey).toString("base64url")}`;
  };
  const answer = ({ pathname, searchParams }: URL): object => {
    if (pathname === "/keys") return { keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1", use: "sig" }] };
    if (pathname !== "/token") return { issuer: url, jwks_uri: `${url}/keys` };
    const claims: object = JSON.parse(Buffer.from(searchParams.get("claims") ?? "", "base64url").toString());
    return { value: idToken({ ...claims, aud: searchParams.get("audience") }) };
  };
  let api: RequestListener | undefined;
  const server = createServer((request, response) => {
    if (api && request.url?.startsWith("/api/")) return api(request, response);
    response.setHeader("content-type", "application/json").end(JSON.stringify(answer(new URL(request.url ?? "", url))));
  });
  const url: string = `http://127.0.0.1:${await listen(server)}`;
  return { url, idToken, tokenUrl: (claims) => `${url}/token?claims=${encode(claims)}`, serveApi: (listener) => (api = listener) };
}
