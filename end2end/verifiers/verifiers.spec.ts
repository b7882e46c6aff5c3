// Real Vault and MinIO that trust Countersign's tokens, set up with the texts of the page. They have the network to themselves.
import { test as base, expect } from "@playwright/test";
import { spawn, type ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";

import { clusterFile, shell, succeeds } from "../support/cluster";
import { IssuingSite, checkVerifier } from "../support/credentials";
import { checkPerson, defineRole } from "../support/people";

type Variables = Record<string, string>;

const test = base.extend<{ site: IssuingSite; start: (command: string, env: Variables, readyUrl: string) => Promise<void> }>({
  site: async ({}, use) => {
    const site = await IssuingSite.start();
    await use(site);
    await site.stop();
  },
  start: async ({}, use) => {
    let child: ChildProcess | undefined;
    await use(async (command, env, readyUrl) => {
      const [program = "", ...args] = command.split(" ");
      // Both programs read the issuer's certificate authority from this file.
      child = spawn(program, args, { env: { PATH: process.env.PATH, HOME: clusterFile(""), SSL_CERT_FILE: clusterFile("ca.crt"), ...env }, stdio: "ignore" });
      await expect(async () => expect((await fetch(readyUrl)).status).toBe(200)).toPass({ timeout: 60_000 });
    });
    child?.kill();
  },
});

test("only an approved job writes to Vault", async ({ site, start }) => {
  const VAULT_ADDR = "http://127.0.0.1:8200";
  const admin = { VAULT_ADDR, VAULT_TOKEN: randomUUID() };
  await start("vault server -dev -dev-no-store-token", { VAULT_DEV_ROOT_TOKEN_ID: admin.VAULT_TOKEN }, `${VAULT_ADDR}/v1/sys/health`);
  const [method, role, flag = "", login] = await site.steps("Vault");
  await succeeds(`${method}\n${role}\necho 'path "secret/*" { capabilities = ["create"] }' | vault policy write deployments-api-production -`, admin);
  await checkVerifier(site, {
    flag,
    write: (name) => `export VAULT_ADDR=${VAULT_ADDR}\n${login}\necho '{"data": {"a": 1}}' | vault write secret/data/${name} -`,
    exists: async (name) => (await shell(`vault read secret/data/${name}`, admin)).status === 0,
  });
});

test("a person reads in Vault only during approved access", async ({ site, start }) => {
  const VAULT_ADDR = "http://127.0.0.1:8210";
  const admin = { VAULT_ADDR, VAULT_TOKEN: randomUUID() };
  const command = "vault server -dev -dev-no-store-token -dev-listen-address=127.0.0.1:8210";
  await start(command, { VAULT_DEV_ROOT_TOKEN_ID: admin.VAULT_TOKEN }, `${VAULT_ADDR}/v1/sys/health`);
  const [method, role = "", flag = "", login] = await defineRole(site, "Vault");
  const policy = role.match(/role\/([\w-]+)/)?.[1];
  await succeeds(`${method}\n${role}\necho 'path "secret/*" { capabilities = ["read"] }' | vault policy write ${policy} -`, admin);
  await succeeds(`echo '{"data": {"a": 1}}' | vault write secret/data/orders -`, admin);
  await checkPerson(site, flag, `export VAULT_ADDR=${VAULT_ADDR}\n${login}\nvault read secret/data/orders`);

  // The last token lasts five minutes, and the last login with it ten more. Renewing a login doesn't extend that.
  const vault = async (command: string) => JSON.parse((await shell(`vault ${command}`, { ...admin, VAULT_FORMAT: "json" })).output);
  expect((await vault(`read auth/countersign/role/${policy}`)).data.clock_skew_leeway).toBe(-1);
  const accessors: string[] = await vault("list auth/token/accessors");
  let logins = 0;
  for (const accessor of accessors) {
    const { data } = await vault(`token lookup -accessor ${accessor}`);
    if (!data.policies.includes(policy)) continue;
    const { auth } = await vault(`token renew -accessor -increment=1h ${accessor}`);
    expect(auth.lease_duration).toBeLessThanOrEqual(600);
    logins += 1;
  }
  expect(logins).toBeGreaterThan(0);
});

test("only an approved job writes to MinIO, through the AWS SDK", async ({ site, start }) => {
  const [provider = "", role = "", flag = ""] = await site.steps("AWS");
  const issuer = provider.match(/--url '?([^'\s]+)/)?.[1] ?? "";
  const trust = JSON.parse(role.match(/<<END\n([^]*)\nEND/)?.[1] ?? "").Statement[0].Condition.StringEquals;
  const [subjects, audience] = ["sub", "aud"].map((claim) => trust[`${issuer.replace("https://", "")}:${claim}`]);
  const AWS_ENDPOINT_URL = "http://127.0.0.1:9000";
  const admin = { AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID: "admin", AWS_SECRET_ACCESS_KEY: randomUUID() };
  const settings = {
    MINIO_UPDATE: "off",
    MINIO_BROWSER: "off",
    MINIO_ROOT_USER: admin.AWS_ACCESS_KEY_ID,
    MINIO_ROOT_PASSWORD: admin.AWS_SECRET_ACCESS_KEY,
    MINIO_IDENTITY_OPENID_CONFIG_URL: `${issuer}/.well-known/openid-configuration`,
    MINIO_IDENTITY_OPENID_CLIENT_ID: audience,
    MINIO_IDENTITY_OPENID_ROLE_POLICY: "deploy",
  };
  await start(`minio server --address 127.0.0.1:9000 ${clusterFile(`minio-${randomUUID()}`)}`, settings, `${AWS_ENDPOINT_URL}/minio/health/cluster`);

  // MinIO has no trust policy, so the subjects go into the role's permissions.
  const statement = { Effect: "Allow", Action: ["s3:PutObject"], Resource: ["arn:aws:s3:::releases/*"], Condition: { StringEquals: { "jwt:sub": subjects } } };
  const mc = { MC_HOST_test: `http://admin:${admin.AWS_SECRET_ACCESS_KEY}@127.0.0.1:9000`, MC_UPDATE: "off" };
  await succeeds(`echo '${JSON.stringify({ Version: "2012-10-17", Statement: [statement] })}' > deploy.json
    mc admin policy create test deploy deploy.json
    mc mb test/releases`, mc);
  const roleArn = (await succeeds("mc idp openid list test --json", mc)).match(/arn:minio:[^"]+/)?.[0];
  // Without this, the SDK would ask the metadata address for credentials when it has no token.
  const sdk = (call: string) => `AWS_EC2_METADATA_DISABLED=true AWS_DEFAULT_REGION=us-east-1 python -c 'import boto3; boto3.client("s3").${call}'`;
  await checkVerifier(site, {
    flag,
    write: (name) => `export AWS_ENDPOINT_URL=${AWS_ENDPOINT_URL} AWS_ROLE_ARN=${roleArn}\n${sdk(`put_object(Bucket="releases", Key="${name}", Body=b"1")`)}`,
    exists: async (name) => (await shell(`mc stat test/releases/${name}`, mc)).status === 0,
  });
});
