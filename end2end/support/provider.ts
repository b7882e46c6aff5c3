// A local OpenID Connect provider that accepts any account name with any password.
import OpenIdProvider from "oidc-provider";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

const CLIENT = { client_id: "countersign", client_secret: "the-secret-of-countersign" };

export class Provider {
  /** The groups by account name. The account `ana` has the email address ana@acme.example. */
  readonly groups: Record<string, string[]> = {};

  /** Claims by account name, which replace or extend the defaults. */
  readonly overrides: Record<string, Record<string, unknown>> = {};

  private constructor(private readonly server: Server) {}

  /** Starts listening. Requests are answered only after `serve` is called. */
  static async open(): Promise<Provider> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return new Provider(server);
  }

  get issuer() {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  /** The environment variables that configure a Countersign server to use this provider. */
  get env(): Record<string, string> {
    return {
      COUNTERSIGN_OIDC_ISSUER: this.issuer,
      COUNTERSIGN_OIDC_NAME: "Acme ID",
      COUNTERSIGN_OIDC_CLIENT_ID: CLIENT.client_id,
      COUNTERSIGN_OIDC_CLIENT_SECRET: CLIENT.client_secret,
      COUNTERSIGN_OIDC_GROUP_CLAIM: "groups",
      COUNTERSIGN_OIDC_SCOPES: "groups",
      COUNTERSIGN_OIDC_NETWORKS: "127.0.0.0/8",
    };
  }

  /** Starts answering requests, with the Countersign server at `url` as the client. */
  serve(url: string) {
    const provider = new OpenIdProvider(this.issuer, {
      clients: [{ ...CLIENT, redirect_uris: [`${url}/login/callback`], response_types: ["code"], grant_types: ["authorization_code"] }],
      scopes: ["openid", "email", "profile", "groups"],
      claims: { openid: ["sub"], email: ["email", "email_verified"], profile: ["name", "address", "locale"], groups: ["groups"] },
      cookies: { keys: ["the key of this test"] },
      findAccount: (_, id) => ({ accountId: id, claims: () => this.claims(id) }),
    });
    this.server.on("request", provider.callback());
  }

  private claims(id: string) {
    const name = id.charAt(0).toUpperCase() + id.slice(1);
    return { sub: id, name, email: `${id}@acme.example`, email_verified: true, groups: this.groups[id] ?? [], ...this.overrides[id] };
  }

  async close() {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
