// A server behind HTTPS that offers the static command, with a protected production and three members.
import { expect, request, test as base, type APIRequestContext } from "@playwright/test";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { connect } from "node:net";
import { machine, tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { Rest } from "../support/rest";
import { BOOTSTRAPPED, OWNER, OWNER_TOKEN, startServer, type Server } from "../support/server";
import { listen, startIssuer, type Issuer } from "../support/ci-issuer";

export type Host = "github" | "gitlab";
export type Person = "ana" | "bo" | "cy";

export interface Site {
  folder: string;
  url: string;
  /** The file with the certificate of the authority behind `url`. */
  authority: string;
  server: Server;
  rest: Rest;
  issuer: Issuer;
  /** Trusts a pipeline, saves any token for re-runs, and returns the recipe that its page shows. */
  recipe: (host: Host, options?: { kind?: "terraform" | "argocd"; bots?: string[]; hostToken?: string }) => Promise<string>;
  /** Waits until this many requests are pending, and returns their IDs, the newest first. */
  pending: (count?: number) => Promise<string[]>;
  /** Returns the HTTP status of the review. */
  review: (person: Person, id: string, verdict?: "approve" | "reject") => Promise<number>;
}

export const test = base.extend<{ site: Site }>({
  site: async ({}, use) => {
    const folder = mkdtempSync(join(tmpdir(), "countersign-engines-"));
    symlinkSync(process.env.COUNTERSIGN_COMMAND!, join(folder, `countersign-linux-${machine()}`));
    const server = await startServer({ ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, COUNTERSIGN_DOWNLOADS: folder, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } });
    const url = await startProxy(folder, Number(new URL(server.url).port));
    await server.killAndRestart({ COUNTERSIGN_PUBLIC_URL: url });
    const [rest, issuer] = [new Rest(server.url, OWNER_TOKEN), await startIssuer()];
    await createApiProject(rest);
    await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
    const people = { ana: await addMember(rest, url, "ana"), bo: await addMember(rest, url, "bo"), cy: await addMember(rest, url, "cy") };
    const listPending = async (): Promise<string[]> => (await rest.get("/requests?status=pending")).items.map(({ id }: { id: string }) => id);
    await use({
      folder,
      url,
      authority: join(folder, "ca.pem"),
      server,
      rest,
      issuer,
      recipe: (host, { kind, bots, hostToken } = {}) => readRecipe(rest, url, { host, issuer: issuer.url, repository: "acme/api", branch: "main", bots }, kind, hostToken),
      pending: async (count = 1) => {
        await expect.poll(listPending).toHaveLength(count);
        return listPending();
      },
      review: async (person, id, verdict = "approve") => (await people[person].post(`/api/v1/requests/${id}/reviews`, { data: { verdict, comment: "Checked" } })).status(),
    });
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  },
});

async function startProxy(folder: string, port: number): Promise<string> {
  const certify = (options: string) => execFileSync("openssl", `req -x509 -newkey rsa:2048 -nodes -days 1 ${options}`.split(" "), { cwd: folder, stdio: "pipe" });
  certify("-subj /CN=authority -keyout ca.key -out ca.pem");
  certify("-subj /CN=localhost -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:FALSE -CA ca.pem -CAkey ca.key -keyout site.key -out site.pem");
  const files = { key: readFileSync(join(folder, "site.key")), cert: readFileSync(join(folder, "site.pem")) };
  return `https://localhost:${await listen(createServer(files, (client) => pipeline(client, connect(port, "127.0.0.1"), client, () => {})))}`;
}

const newSession = (baseURL: string) => request.newContext({ baseURL, ignoreHTTPSErrors: true });

async function addMember(rest: Rest, url: string, name: Person): Promise<APIRequestContext> {
  const invited = await rest.post("/invitations", { email: `${name}@acme.example`, teams: [], orgRoles: ["member"] });
  const session = await newSession(url);
  await expect(await session.post(`/api/v1/invitations/${invited.url.split("/").pop()}/acceptance`, { data: { name, password: OWNER.password } })).toBeOK();
  await expect(await session.put("/api/v1/code-host-names", { data: { github: name } })).toBeOK();
  return session;
}

async function readRecipe(rest: Rest, url: string, trust: object, kind = "release", hostToken?: string): Promise<string> {
  const account = await rest.post("/service-accounts", { name: "Deployments", scopes: ["requests.open", "requests.read", "requests.claim"] });
  const trusted = await rest.post(`/service-accounts/${account.id}/pipelines`, trust);
  if (hostToken) await rest.callOk("PUT", "/code-host-tokens", { issuer: trusted.pipeline.issuer, secret: hostToken });
  const owner = await newSession(url);
  await expect(await owner.post("/api/v1/session", { data: OWNER })).toBeOK();
  const page = await (await owner.get(`/settings/service-accounts/${account.id}/pipelines/${trusted.id}?kind=${kind}`)).text();
  const html = page.match(/<pre[^]*?<\/pre>/)![0];
  return html.replace(/<[^>]*>/g, "").replaceAll("&gt;", ">").replaceAll("&lt;", "<").replaceAll("&amp;", "&");
}
