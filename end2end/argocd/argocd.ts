// A running Argo CD in the temporary cluster. Its programs run outside the cluster, each with the token of its account.
import { expect } from "@playwright/test";
import { spawn, type ChildProcess } from "node:child_process";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { clusterFile, shell, succeeds } from "../support/cluster";

// The trials have a network of their own, so these ports are free. They are below the range of outgoing connections.
export const ARGOCD_SERVER = "127.0.0.1:17223";
const REDIS = "127.0.0.1:17220";
const REPO_SERVER = "127.0.0.1:17221";
const UNUSED = "127.0.0.1:17229";
const PASSWORD = "for-the-trial";

/** The pipeline's account, and a person's. */
const USERS = ["ci", "ana"] as const;
export type User = (typeof USERS)[number];

/** Stand-ins for Argo CD's definitions, which accept any fields. */
function definition(kind: string): string {
  const standIn = readFileSync(new URL("../cluster/application-crd.yaml", import.meta.url), "utf8");
  return standIn.replaceAll("applications", `${kind.toLowerCase()}s`).replace("kind: Application,", `kind: ${kind},`);
}

async function install() {
  const hash = (await succeeds(`argocd account bcrypt --password ${PASSWORD}`)).trim();
  const object = (kind: string, name: string, fields: object = {}) => {
    const metadata = { name, namespace: "argocd", labels: { "app.kubernetes.io/part-of": "argocd" } };
    return JSON.stringify({ apiVersion: "v1", kind, metadata, ...fields });
  };
  const certificate = { "tls.crt": readFileSync(clusterFile("webhook.crt"), "utf8"), "tls.key": readFileSync(clusterFile("webhook.key"), "utf8") };
  const everything = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }], clusterResourceWhitelist: [{ group: "*", kind: "*" }] };
  const objects = [
    object("ConfigMap", "argocd-cm", { data: Object.fromEntries(USERS.map((user) => [`accounts.${user}`, "login,apiKey"])) }),
    object("ConfigMap", "argocd-rbac-cm", { data: { "policy.default": "role:admin" } }),
    ...["cmd-params", "tls-certs", "ssh-known-hosts", "gpg-keys"].map((name) => object("ConfigMap", `argocd-${name}-cm`)),
    object("Secret", "argocd-secret", { stringData: { ...certificate, ...Object.fromEntries(USERS.map((user) => [`accounts.${user}.password`, hash])) } }),
    object("AppProject", "default", { apiVersion: "argoproj.io/v1alpha1", spec: everything }),
  ];
  writeFileSync(clusterFile("definitions.yaml"), ["Application", "ApplicationSet", "AppProject"].map(definition).join("---\n"));
  writeFileSync(clusterFile("argocd.yaml"), objects.join("\n"));
  // After a failure, a new worker finds Argo CD's objects in the cluster.
  await succeeds(`if kubectl get namespace argocd; then kubectl delete applications --all --namespace argocd; exit; fi
    kubectl create namespace argocd
    kubectl create -f definitions.yaml
    timeout 30 sh -c 'until kubectl get applications,applicationsets,appprojects; do sleep 0.2; done'
    kubectl create -f argocd.yaml
    kubectl create clusterrolebinding argocd --clusterrole cluster-admin --group system:serviceaccounts:argocd
    for part in server application-controller; do
      kubectl create serviceaccount argocd-$part --namespace argocd
      cp kubeconfig $part.kubeconfig
      kubectl config --kubeconfig $part.kubeconfig set-credentials admin --token "$(kubectl create token argocd-$part --namespace argocd --duration 6h)"
      kubectl config --kubeconfig $part.kubeconfig set-context --current --namespace argocd
    done`);
}

export class ArgoCd {
  private readonly processes: ChildProcess[] = [];
  readonly tokens = { ci: "", ana: "" };

  async start() {
    await install();
    this.launch("redis", "redis-server", ["--bind", "127.0.0.1", "--port", "17220", "--save", ""]);
    const listen = (port: number) => ["--address", "127.0.0.1", "--port", `${port}`, "--metrics-address", "127.0.0.1", "--metrics-port", `${port + 1}`];
    this.launchPart("repo-server", listen(17221));
    this.launchPart("server", [...listen(17223), "--repo-server", REPO_SERVER, "--dex-server", UNUSED]);
    for (const user of USERS) {
      const login = `argocd login ${ARGOCD_SERVER} --skip-test-tls --username ${user} --password ${PASSWORD} >/dev/null`;
      await expect(async () => {
        this.tokens[user] = (await succeeds(`${login}; argocd account generate-token`, this.environment())).trim();
      }).toPass({ intervals: [500], timeout: 60_000 });
    }
    // The controller needs the key that the server has just written.
    this.launchPart("application-controller", ["--repo-server", REPO_SERVER, "--commit-server", UNUSED, "--metrics-port", "17225"]);
  }

  /** Runs a script in which `argocd` is logged in as this user. */
  run(user: User, script: string) {
    return shell(script, { ...this.environment(), ARGOCD_AUTH_TOKEN: this.tokens[user] });
  }

  stop() {
    for (const child of this.processes) child.kill("SIGKILL");
  }

  private environment() {
    return { ARGOCD_SERVER, ARGOCD_OPTS: "--grpc-web", SSL_CERT_FILE: clusterFile("ca.crt") };
  }

  private launchPart(part: string, args: string[]) {
    const folder = clusterFile("");
    this.launch(part, "argocd", ["--redis", REDIS, ...args], {
      ARGOCD_BINARY_NAME: `argocd-${part}`,
      KUBECONFIG: clusterFile(`${part}.kubeconfig`),
      ARGOCD_FAKE_IN_CLUSTER: "true",
      ARGOCD_GPG_ENABLED: "false",
      GRPC_ENABLE_TXT_SERVICE_CONFIG: "false",
      ARGOCD_TLS_DATA_PATH: folder,
      ARGOCD_SSH_DATA_PATH: folder,
      ARGOCD_PLUGINSOCKFILEPATH: folder,
    });
  }

  private launch(name: string, program: string, args: string[], variables: Record<string, string> = {}) {
    const folder = clusterFile("");
    const log = openSync(clusterFile(`${name}.log`), "w");
    const env = { PATH: process.env.PATH, HOME: folder, TMPDIR: folder, ...variables };
    this.processes.push(spawn(program, args, { cwd: folder, env, stdio: ["ignore", log, log] }));
  }
}
