// A REST client that authenticates with a token, as a pipeline does.
import { expect } from "@playwright/test";

export interface RestResponse {
  status: number;
  body: any;
}

export class Rest {
  constructor(
    readonly url: string,
    readonly token: string,
  ) {}

  /** Sends a request and returns the response, whatever its status. */
  async call(method: string, path: string, body?: unknown): Promise<RestResponse> {
    const headers: Record<string, string> = { authorization: `Bearer ${this.token}` };
    if (body !== undefined) headers["content-type"] = "application/json";
    const response = await fetch(`${this.url}/api/v1${path}`, { method, headers, body: body === undefined ? undefined : JSON.stringify(body) });
    const text = await response.text();
    return { status: response.status, body: text ? JSON.parse(text) : undefined };
  }

  /** Sends a request, expects success and returns the body. */
  async callOk(method: string, path: string, body?: unknown): Promise<any> {
    const response = await this.call(method, path, body);
    expect(response.status, `${method} ${path}: ${JSON.stringify(response.body)}`).toBeLessThan(300);
    return response.body;
  }

  get = (path: string) => this.callOk("GET", path);
  post = (path: string, body: unknown) => this.callOk("POST", path, body);
  patch = (path: string, body: unknown) => this.callOk("PATCH", path, body);
  remove = (path: string) => this.callOk("DELETE", path);
}
