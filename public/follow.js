// Follows what happens at the server (see /live) for the pages that a browser has open. Over HTTP/1.1 a browser opens six
// connections to a server for all of its tabs together, so they share one: as a shared worker, this file follows for
// every open page of one member. Where a browser has no shared workers, a page imports it and follows by itself.

/** How often to ask while the server can't be followed. */
const POLL = 10_000;
/** After so many failures in a row, ask instead of waiting for news. */
const FAILURES = 3;

/**
 * What happened at the server, as /live tells it.
 * @typedef {object} News
 * @property {number} last The newest event of the organization.
 * @property {{ sequence: number, says: string, request: { id: string }, actor?: { id: string } }[]} events Those about requests.
 * @property {boolean} more
 * @property {boolean} running
 * @property {boolean} sessions
 * @property {boolean} needed Whether an event is about a request that needs the reader.
 * @property {Record<string, number>} counts
 *
 * @typedef {{ state?: string, news?: News }} Message
 */

/** Keeps up with the server for one member. */
export class Follower {
  #member;
  #send;
  /** @type {number | undefined} */
  #last;
  /** @type {EventSource | undefined} */
  #source;
  /** @type {number | undefined} */
  #next;
  #failures = 0;
  /** Counts starts and stops, so that an answer that comes too late changes nothing. */
  #turn = 0;

  /**
   * `send` gets `{ news }`, and `{ state }` when that changes: following, waiting, polling or stopped.
   * @param {string} member @param {(message: Message) => void} send
   */
  constructor(member, send) {
    this.#member = member;
    this.#send = send;
  }

  /**
   * Follows everything after the event `since`. Called again for another page, it starts anew from the older of the two
   * positions: the server then sends the present numbers to all, and pages skip the events that they know.
   * Without `connected`, it only asks now and then.
   * @param {number} since
   */
  start(since, connected = true) {
    this.#last = Math.min(since, this.#last ?? since);
    if (connected) this.#connect();
    else this.#poll(false);
  }

  stop() {
    this.#end();
    this.#last = undefined;
  }

  #end() {
    this.#turn += 1;
    this.#source?.close();
    clearTimeout(this.#next);
  }

  #connect() {
    this.#end();
    const source = new EventSource(this.#address());
    this.#source = source;
    source.onopen = () => {
      this.#failures = 0;
      this.#send({ state: "following" });
    };
    source.onmessage = ({ data }) => this.#pass(JSON.parse(data));
    source.onerror = () => {
      this.#send({ state: "waiting" });
      this.#failures += 1;
      // A browser gives up where the answer is no stream: the member is signed out, or a proxy blocks streams.
      if (source.readyState === EventSource.CLOSED || this.#failures >= FAILURES) this.#poll(true);
    };
  }

  /**
   * Asks once, and later again, or connects again if `connected`.
   * @param {boolean} connected
   */
  async #poll(connected) {
    this.#end();
    const turn = this.#turn;
    this.#send({ state: "polling" });
    let again = false;
    try {
      const answer = await fetch(this.#address(), { headers: { accept: "application/json" } });
      const news = answer.ok ? await answer.json() : undefined;
      if (turn !== this.#turn) return;
      // Signed out, or someone else is signed in.
      if (answer.status === 401) return this.#send({ state: "stopped" });
      if (news) {
        this.#pass(news);
        again = connected && this.#failures < FAILURES;
        if (!again) this.#failures = 0;
      }
    } catch {
      // Out of reach: asked again below.
      if (turn !== this.#turn) return;
    }
    if (again) this.#connect();
    else this.#next = setTimeout(() => (connected ? this.#connect() : this.#poll(false)), POLL);
  }

  /** @param {News} news */
  #pass(news) {
    this.#last = news.last;
    this.#send({ news });
  }

  /** The address of the news; `/live` stands beside this file. */
  #address() {
    return new URL(`live?since=${this.#last}&member=${this.#member}`, import.meta.url);
  }
}

/**
 * Serves the open pages of the member whose id is the worker's name. Each page sends the last event that it knows, or null when it closes.
 * @param {{ name: string, onconnect: ((event: MessageEvent) => void) | null }} worker
 */
function serve(worker) {
  /** @type {Set<MessagePort>} */
  const pages = new Set();
  const follower = new Follower(worker.name, (message) => pages.forEach((page) => page.postMessage(message)));
  worker.onconnect = ({ ports: [page] }) => {
    if (!page) return;
    page.onmessage = ({ data: since }) => {
      if (since !== null) {
        pages.add(page);
        follower.start(since);
      } else if (pages.delete(page) && pages.size === 0) {
        follower.stop();
      }
    };
  };
}

if ("SharedWorkerGlobalScope" in globalThis) serve(/** @type {any} */ (globalThis));
