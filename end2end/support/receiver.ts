// A webhook receiver that records deliveries and responds as the test configures.
import { expect } from "@playwright/test";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { Webhook } from "standardwebhooks";

export interface ReceivedWebhook {
  /** The `webhook-id` header, which is the same for every attempt of a delivery. */
  id: string;
  headers: Record<string, string>;
  /** The raw body. */
  body: string;
  /** The parsed body. */
  event: any;
}

export interface MockResponse {
  status: number;
  body?: string;
  headers?: Record<string, string>;
}

export class Receiver {
  readonly received: ReceivedWebhook[] = [];
  /** Returns the response to the nth request, counting from 1. With `undefined`, the request hangs. */
  respond: (number: number) => Promise<MockResponse | undefined> | MockResponse | undefined = () => ({ status: 200, body: "thank you" });
  private server?: Server;
  private port = 0;

  /** Starts listening. Reopening uses the same port. */
  async open(): Promise<this> {
    this.server = createServer(async (request, response) => {
      this.received.push(await readWebhook(request));
      const mockResponse = await this.respond(this.received.length);
      if (mockResponse) response.writeHead(mockResponse.status, mockResponse.headers).end(mockResponse.body);
    });
    await new Promise<void>((resolve) => this.server?.listen(this.port, "127.0.0.1", resolve));
    this.port = (this.server.address() as AddressInfo).port;
    return this;
  }

  async close() {
    this.server?.closeAllConnections();
    await new Promise((resolve) => this.server?.close(resolve));
  }

  get url() {
    return `http://127.0.0.1:${this.port}/hooks`;
  }

  /** Waits until `count` requests have arrived, and returns the latest. */
  async waitForWebhook(count: number): Promise<ReceivedWebhook> {
    await expect.poll(() => this.received.length, { timeout: 30_000 }).toBeGreaterThanOrEqual(count);
    return this.received.at(-1)!;
  }
}

/** Verifies the signature with the Standard Webhooks library. Returns the event, or throws. */
export const verifyWebhook = (secret: string, { body, headers }: ReceivedWebhook): any => new Webhook(secret).verify(body, headers);

async function readWebhook(request: IncomingMessage): Promise<ReceivedWebhook> {
  let body = "";
  for await (const chunk of request.setEncoding("utf8")) body += chunk;
  const headers = request.headers as Record<string, string>;
  return { id: headers["webhook-id"] ?? "", headers, body, event: JSON.parse(body) };
}
