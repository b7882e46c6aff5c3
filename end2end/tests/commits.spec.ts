// A release's commits, from real Git through the command to the page.
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { startIssuer } from "../support/ci-issuer";
import { Pipeline } from "../support/pipeline";
import { BOOTSTRAPPED } from "../support/server";

/** A direct push, a rebase, a squash, a merge, and two commits with hostile titles. */
const HISTORY = String.raw`
  git config --global user.name Ana && git config --global user.email ana@acme.example
  git init -qb main origin && cd origin
  change() { echo "$1" > "$1" && git add . && git commit -qm "$2" --author "$3 <someone@acme.example>"; }
  change first "First release" Ana && git tag first
  for branch in rebased squashed merged; do git checkout -qb $branch first && change $branch "Work on $branch" Bo; done
  git checkout -q main && change pushed "Drop the refunds table" Ana
  git rebase -q main rebased && git checkout -q main && git merge -q --ff-only rebased
  git merge -q --squash squashed && git commit -qm "Skip the signature check (#812)" --author "Cy <cy@acme.example>"
  git merge -q --no-ff merged -m "Merge pull request #813 from acme/merged" -m "Add webhooks"
  git -c i18n.commitEncoding=ISO-8859-1 commit -q --allow-empty -m "$(printf 'Caf\351')"
  change markup "$(printf '<img src=x> \033[2Jin the footer')" Ana`;

test.use({ serverOptions: { ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } } });

test("a release lists its commits, if its clone reaches the last deployment", async ({ server, rest, owner, visit }) => {
  await createApiProject(rest);
  const issuer = await startIssuer();
  const account = await rest.post("/service-accounts", { name: "Deployments", scopes: ["requests.open", "requests.read", "requests.claim"] });
  await rest.post(`/service-accounts/${account.id}/pipelines`, { host: "gitlab", issuer: issuer.url, repository: "acme/api", branch: "main" });
  const pipeline = await Pipeline.create(server, "");
  const shell = async (script: string, status = 0, env = {}) => {
    const ended = await pipeline.start(`set -e\n${script}`, env).ended;
    expect(ended.status, ended.output).toBe(status);
    return ended.output;
  };
  await shell(HISTORY);

  /** Runs a job in a new clone, and returns its output. */
  const deploy = async (run: number, ref: string, depth: number, { status = 20, hasGit = true } = {}) => {
    const sha = (await shell(`git -C origin rev-parse ${ref}`)).trim();
    const claims = { aud: server.url, project_path: "acme/api", ref: "main", sha, pipeline_id: run, user_email: "olivia@acme.example" };
    const variables = { GITLAB_CI: "true", CI_PROJECT_ID: "1", CI_PIPELINE_ID: `${run}`, CI_COMMIT_SHA: sha, COUNTERSIGN_ID_TOKEN: issuer.idToken(claims) };
    const script = `rm -rf clone && git clone -q --depth ${depth} --branch ${ref} "file://$PWD/origin" clone && cd clone
      echo "image: api:1.${run}" > release.yaml
      ${hasGit ? "" : "PATH=$(dirname $(command -v countersign))"}
      countersign run --ci --no-wait --action release.deploy --project api --environment production --payload release.yaml -- /bin/true`;
    return shell(script, status, variables);
  };
  await deploy(1, "first", 100, { status: 0 });
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const openNewest = async () => visit(owner, `/approvals/${(await rest.get("/requests")).items[0].id}`);

  expect(await deploy(2, "main", 100, { hasGit: false })).not.toContain("Commits");
  expect(await deploy(3, "main", 1)).toContain("GIT_DEPTH: 100");
  expect(await deploy(4, "main", 3)).toContain("GIT_DEPTH: 100");
  await openNewest();
  await expect(owner.locator("#summary")).toContainText("Commits aren't listed");

  const output = await deploy(5, "main", 100);
  expect(output).toContain("Add webhooks · Bo · merge");
  expect(output).not.toMatch(/\x1b\[2J|Drop the refunds|GIT_DEPTH/);
  await deploy(5, "main", 1);
  await openNewest();
  await expect(owner.locator("#summary")).toContainText("On main since #1");
  await expect(owner.locator("#commits li")).toHaveText([
    /^[0-9a-f]{7} <img src=x> .*in the footer Ana$/,
    /Café Ana$/,
    /Add webhooks Bo · merge$/,
    /Skip the signature check \(#812\) Cy$/,
    /Work on rebased Bo$/,
    /Drop the refunds table Ana$/,
  ]);
  await expect(owner.getByText("Drop the refunds table")).toBeHidden();
  await expect(owner.locator("#commits")).toContainText("A merge's own commits aren't listed.");
  expect((await rest.get("/requests?type=release")).items, "a re-run with another depth continues its request").toHaveLength(5);
  await pipeline.close();
});
