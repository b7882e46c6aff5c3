// Adds texts to the demo that are as long as real teams write them.
import { expect, request } from "@playwright/test";

const WORD = "Zahlungsabwicklungsdienstbereitstellungsverantwortliche";
const URL = `https://tickets.northwind.example/browse/${"checkout-regression-".repeat(5)}?focusedCommentId=1234567890`;
const SENTENCE = `I checked the dashboards and the migration, and both look fine, but please watch ${URL} after the rollout. ${WORD}`;

/** Returns a function that calls the API as this member of the demo. */
async function logIn(baseURL: string, email: string) {
  const session = await request.newContext({ baseURL });
  const call = async (method: string, path: string, data?: object) => {
    const answer = await session.fetch(`/api/v1${path}`, { method, data });
    expect(answer.ok(), `${path}: ${await answer.text()}`).toBe(true);
    return answer.status() === 204 ? undefined : answer.json();
  };
  await call("POST", "/session", { email, password: "northwind-demo" });
  return call;
}

/** The pages' test opens the first item of each list, so these come first by name, or are the newest. */
export async function addLongTexts(baseURL: string) {
  const olivia = await logIn(baseURL, "olivia@northwind.example");
  const priya = await logIn(baseURL, "priya@northwind.example");
  const [name, slug] = [`Aa${WORD}`, `aa-${WORD.toLowerCase().slice(0, 36)}`];
  const email = `${WORD.toLowerCase()}@subsidiary.northwind.example`;

  await olivia("POST", "/teams", { name, members: [] });
  await olivia("POST", "/org-roles", { name, permissions: ["requests.open"] });
  await olivia("POST", "/projects", { slug, name });
  await olivia("POST", "/clusters", { slug, name });
  await olivia("POST", "/environments", { project: slug, name: slug, cluster: slug });
  await olivia("POST", "/tokens", { name, scopes: ["requests.open"] });
  await olivia("POST", "/service-accounts", { name, scopes: ["requests.open"] });
  await olivia("POST", "/invitations", { email: `a.${email}`, orgRoles: ["member"] });
  const invited = await olivia("POST", "/invitations", { email, orgRoles: ["member", name], teams: [name] });
  const visitor = await request.newContext({ baseURL });
  await visitor.post(`/api/v1/invitations/${invited.url.split("/").pop()}/acceptance`, { data: { name: `A${name}`, password: "northwind-demo" } });
  const colleague = await logIn(baseURL, email);

  const policy = { name, description: SENTENCE, scope: "project", actions: ["release.deploy"], quorum: { minApprovals: 2 } };
  await olivia("POST", "/policy-bindings", { policy: (await olivia("POST", "/approval-policies", policy)).id, project: slug });

  const payload = { mediaType: "application/yaml", text: `image: registry.northwind.example/${slug}:1.0.0-${WORD}\nnotes: ${URL}\n` };
  const release = { action: "release.deploy", target: { project: slug, environment: slug }, reason: SENTENCE, payload, command: ["./deploy.sh", URL] };
  const marcus = await logIn(baseURL, "marcus@northwind.example");
  const open = async () => `/requests/${(await marcus("POST", "/requests", release)).id}`;
  await priya("POST", `${await open()}/reviews`, { verdict: "reject", comment: SENTENCE });
  await marcus("POST", `${await open()}/cancellation`, { comment: SENTENCE });
  await colleague("POST", `${await open()}/reviews`, { verdict: "approve", comment: SENTENCE });
}
