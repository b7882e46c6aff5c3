// Loads the wasm when the first island appears, and hydrates each island once. Leptos's own script hydrates only the islands that a
// page loads with, one after the other. Ours also arrive with live updates and filters, and must not wait for a lazy one.
//
//   <template id="wasm-files"> link#wasm-script, link#wasm-module </template>     in the head, if the server has wasm
//   <leptos-island data-component="the name of the function that hydrates it">

/** @typedef {Record<string, (island: HTMLElement) => unknown>} Islands */

/** @type {Promise<Islands | undefined> | undefined} */
let islands;

/** Returns the wasm's exports, or nothing if they can't be loaded. Pages work without them. */
async function loadIslands() {
  const files = document.querySelector("template#wasm-files");
  if (!(files instanceof HTMLTemplateElement)) return undefined;
  // The links start all downloads at once.
  document.head.append(files.content);
  const url = (/** @type {string} */ id) => document.getElementById(id)?.getAttribute("href") ?? "";
  try {
    const module = await import(url("wasm-script"));
    await module.default({ module_or_path: url("wasm-module") });
    module.hydrate();
    return /** @type {Islands} */ (module);
  } catch (error) {
    console.warn("Failed to load the wasm", error);
    return undefined;
  }
}

class LeptosIsland extends HTMLElement {
  #isStarted = false;

  async connectedCallback() {
    if (this.#isStarted) return;
    this.#isStarted = true;
    islands ??= loadIslands();
    // After a server upgrade, a live update can bring an island that this wasm doesn't have.
    const hydrate = (await islands)?.[this.dataset.component ?? ""];
    if (this.isConnected) await hydrate?.(this);
  }
}

customElements.define("leptos-island", LeptosIsland);
