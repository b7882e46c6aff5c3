// A certificate for loopback, and a proxy that only tunnels to it.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect, type AddressInfo } from "node:net";

/** Writes a self-signed certificate for 127.0.0.1 to `file`, and returns it with its key. */
export function createCertificate(file: string): { key: string; cert: string } {
  const extensions = ["-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=critical,CA:FALSE"];
  const args = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=mock", ...extensions, "-keyout", `${file}.key`, "-out", file];
  execFileSync("openssl", args, { stdio: "ignore" });
  return { key: readFileSync(`${file}.key`, "utf8"), cert: readFileSync(file, "utf8") };
}

/** Starts a proxy that tunnels every CONNECT to this port of loopback. */
export async function startTunnelProxy(port: number): Promise<{ url: string; stop: () => void }> {
  const tunnels = new Set<{ destroy: () => void }>();
  const proxy = createServer().on("connect", (_, client) => {
    const upstream = connect(port, "127.0.0.1", () => {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      client.pipe(upstream).pipe(client);
    });
    for (const end of [client, upstream]) {
      tunnels.add(end);
      end.on("error", () => end.destroy());
    }
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  const stop = () => {
    tunnels.forEach((end) => end.destroy());
    proxy.close();
  };
  return { url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, stop };
}
