// Subscribes to the server's event stream (/live). Over HTTP/1.1 a browser allows six connections per server across all tabs, so
// this file runs as a shared worker with one connection for all of a member's pages. If the browser has no shared workers, each
// page imports the file and connects on its own.

/** The polling interval while the event stream is unavailable. */
const POLL_INTERVAL_MS = 10_000;
/** After this many consecutive stream failures, fall back to polling. */
const MAX_STREAM_FAILURES = 3;

/**
 * An update from /live.
 * @typedef {object} LiveUpdate
 * @property {number} last The sequence number of the organization's newest event.
 * @property {{ sequence: number, kind: string, says: string, request: { id: string }, actor?: { id: string } }[]} events Request events.
 * @property {boolean} more Whether there were more events than `events` holds.
 * @property {boolean} running Whether a break-glass session started or ended.
 * @property {boolean} sessions Whether any break-glass session changed.
 * @property {Record<string, number>} counts
 *
 * @typedef {{ state?: string, news?: LiveUpdate }} Message
 */

/** Receives one member's updates, from the event stream or by polling. */
export class LiveClient {
  #member;
  #send;
  /** @type {number | undefined} */
  #lastSequence;
  /** @type {EventSource | undefined} */
  #source;
  /** @type {number | undefined} */
  #pollTimer;
  #failures = 0;
  /** Incremented on every start and stop, so that stale responses are ignored. */
  #generation = 0;

  /**
   * `send` receives `{ news }` for each update and `{ state }` for each state change: following, waiting, polling or stopped.
   * @param {string} member @param {(message: Message) => void} send
   */
  constructor(member, send) {
    this.#member = member;
    this.#send = send;
  }

  /**
   * Subscribes to the events after `since`. When called again for another page, restarts from the older position: the server then
   * sends the current counts to all pages, which skip the events they've already seen. If `useStream` is false, only polls.
   * @param {number} since
   */
  start(since, useStream = true) {
    this.#lastSequence = Math.min(since, this.#lastSequence ?? since);
    if (useStream) this.#connect();
    else this.#poll(false);
  }

  stop() {
    this.#disconnect();
    this.#lastSequence = undefined;
  }

  #disconnect() {
    this.#generation += 1;
    this.#source?.close();
    clearTimeout(this.#pollTimer);
  }

  #connect() {
    this.#disconnect();
    const source = new EventSource(this.#url());
    this.#source = source;
    source.onopen = () => {
      this.#failures = 0;
      this.#send({ state: "following" });
    };
    source.onmessage = ({ data }) => this.#publish(JSON.parse(data));
    source.onerror = () => {
      this.#send({ state: "waiting" });
      this.#failures += 1;
      // The browser stops reconnecting if the response isn't a stream: the member is signed out, or a proxy blocks streams.
      if (source.readyState === EventSource.CLOSED || this.#failures >= MAX_STREAM_FAILURES) this.#poll(true);
    };
  }

  /**
   * Polls once, then schedules the next poll, or reconnects to the stream if `useStream` is true.
   * @param {boolean} useStream
   */
  async #poll(useStream) {
    this.#disconnect();
    const generation = this.#generation;
    this.#send({ state: "polling" });
    let reconnectNow = false;
    try {
      const response = await fetch(this.#url(), { headers: { accept: "application/json" } });
      const news = response.ok ? await response.json() : undefined;
      if (generation !== this.#generation) return;
      // Signed out, or someone else is signed in.
      if (response.status === 401) return this.#send({ state: "stopped" });
      if (news) {
        this.#publish(news);
        reconnectNow = useStream && this.#failures < MAX_STREAM_FAILURES;
        if (!reconnectNow) this.#failures = 0;
      }
    } catch {
      // The server is unreachable. The retry is scheduled below.
      if (generation !== this.#generation) return;
    }
    if (reconnectNow) this.#connect();
    else this.#pollTimer = setTimeout(() => (useStream ? this.#connect() : this.#poll(false)), POLL_INTERVAL_MS);
  }

  /** @param {LiveUpdate} news */
  #publish(news) {
    this.#lastSequence = news.last;
    this.#send({ news });
  }

  /** Returns the URL of `/live`, which is a sibling of this file. */
  #url() {
    return new URL(`live?since=${this.#lastSequence}&member=${this.#member}`, import.meta.url);
  }
}

/**
 * Runs the shared worker, whose name is the member's id. Each page posts its last seen sequence number, or null on closing.
 * @param {{ name: string, onconnect: ((event: MessageEvent) => void) | null }} worker
 */
function runSharedWorker(worker) {
  /** @type {Set<MessagePort>} */
  const pages = new Set();
  const client = new LiveClient(worker.name, (message) => pages.forEach((page) => page.postMessage(message)));
  worker.onconnect = ({ ports: [page] }) => {
    if (!page) return;
    page.onmessage = ({ data: since }) => {
      if (since !== null) {
        pages.add(page);
        client.start(since);
      } else if (pages.delete(page) && pages.size === 0) {
        client.stop();
      }
    };
  };
}

if ("SharedWorkerGlobalScope" in globalThis) runSharedWorker(/** @type {any} */ (globalThis));
