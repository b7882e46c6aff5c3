// Starts Firefox or WebKit, and drives it over the WebDriver protocol.
import { expect } from "@playwright/test";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";

export type Engine = "Firefox" | "WebKit";

/** The protocol's key for the ID of an element. */
const ELEMENT_KEY = "element-6066-11e4-a52e-4f735466cecf";

/** These keep Firefox from calling any other host. */
const FIREFOX_PREFERENCES = {
  "network.dns.disabled": true,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "app.update.disabledForTesting": true,
  "toolkit.telemetry.enabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
  "services.settings.server": "data:,#remote-settings-dummy/v1",
};

export class Browser {
  private readonly processes: ChildProcess[] = [];
  private url = "";

  async start(engine: Engine): Promise<void> {
    const port = await freePort();
    const options = engine === "Firefox" ? this.startFirefox(port) : await this.startWebKit(port);
    this.url = `http://127.0.0.1:${port}`;
    await expect(() => this.call("GET", "/status")).toPass({ timeout: 30_000 });

    const capabilities = { alwaysMatch: options };
    const { sessionId } = await this.call<{ sessionId: string }>("POST", "/session", { capabilities });
    this.url += `/session/${sessionId}`;
  }

  async stop(): Promise<void> {
    // There is no session if the start failed.
    await this.call("DELETE", "").catch(() => {});
    for (const child of this.processes) child.kill();
  }

  async open(url: string): Promise<void> {
    await this.call("POST", "/url", { url });
  }

  /** Waits for an element, and returns its path in the protocol. */
  async find(selector: string): Promise<string> {
    let found: Record<string, string> = {};
    // In WebKit, the search fails if the next page loads meanwhile.
    await expect(async () => {
      found = await this.call("POST", "/element", { using: "css selector", value: selector });
    }).toPass({ timeout: 30_000 });
    return `/element/${found[ELEMENT_KEY]}`;
  }

  async click(selector: string): Promise<void> {
    await this.call("POST", `${await this.find(selector)}/click`, {});
  }

  async type(selector: string, text: string): Promise<void> {
    await this.call("POST", `${await this.find(selector)}/value`, { text });
  }

  /** `script` is the body of a function. */
  evaluate<T>(script: string): Promise<T> {
    return this.call<T>("POST", "/execute/sync", { script, args: [] });
  }

  private startFirefox(port: number): object {
    this.spawn(program("GECKODRIVER"), ["--host=127.0.0.1", `--port=${port}`, "--websocket-port=0", "--binary", program("FIREFOX")]);
    return { "moz:firefoxOptions": { args: ["-headless"], prefs: FIREFOX_PREFERENCES } };
  }

  /** WebKitGTK has no headless mode, so it gets a virtual display. */
  private async startWebKit(port: number): Promise<object> {
    const screen = spawn("Xvfb", ["-displayfd", "1", "-nolisten", "tcp"], { stdio: ["ignore", "pipe", "ignore"] });
    this.processes.push(screen);
    const [display] = await once(screen.stdout, "data");
    this.spawn("WebKitWebDriver", ["--host=127.0.0.1", `--port=${port}`], { DISPLAY: `:${String(display).trim()}` });
    return { "webkitgtk:browserOptions": { binary: program("WEBKIT"), args: ["--automation", "--enable-sandbox"] } };
  }

  private spawn(command: string, args: string[], env: Record<string, string> = {}): void {
    this.processes.push(spawn(command, args, { stdio: "ignore", env: { ...process.env, ...env } }));
  }

  private async call<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await fetch(this.url + path, { method, body: JSON.stringify(body), headers: { "content-type": "application/json" } });
    const { value } = (await response.json()) as { value: T };
    if (!response.ok) throw new Error(`${method} ${path} ${JSON.stringify(body)} failed: ${JSON.stringify(value)}`);
    return value;
  }
}

function program(variable: string): string {
  const path = process.env[variable];
  if (!path) throw new Error(`${variable} isn't set. Run: script/test browsers`);
  return path;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}
