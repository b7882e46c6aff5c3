// Loads the wasm when the first island appears, and hydrates each island once. Leptos's own script hydrates only the islands that a
// page loads with, one after the other. Ours also arrive with live updates and filters, and must not wait for a lazy one.
//
//   <template id="wasm-files"> link#wasm-script, link#wasm-loaders, link#wasm-module </template>     in the head, if the server has wasm
//   <leptos-island data-component="the name of the function that hydrates it">
//     <span data-prefetch="the name of a lazy island">     optional

/**
 * @typedef {object} Islands
 * @property {Record<string, (argument?: HTMLElement | number) => unknown>} exports
 * @property {[string, (callback: unknown, position: number) => Promise<void>][]} loaders one for each lazy island
 */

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
    return { exports: module, loaders: Object.entries(await import(url("wasm-loaders"))) };
  } catch (error) {
    console.warn("Failed to load the wasm", error);
    return undefined;
  }
}

/**
 * Loads an island's code if it's lazy, and returns whether the island can be hydrated. Leptos would panic after a failed download.
 *
 * @param {Islands} wasm
 * @param {string} component such as `NamePicker` or `NamePicker_123`, whose loader is `__wasm_split_load_name_picker_loader_456`
 */
async function loadCode({ exports, loaders }, component) {
  const name = component.replace(/_.*/, "").replace(/[A-Z]/g, "_$&").toLowerCase();
  const position = loaders.findIndex(([loader]) => loader.startsWith(`__wasm_split_load${name}_loader_`));
  if (position < 0) return true;
  await loaders[position]?.[1](exports.load_callback?.(), position);
  return exports.has_loaded?.(position);
}

class LeptosIsland extends HTMLElement {
  #isStarted = false;

  async connectedCallback() {
    if (this.#isStarted) return;
    this.#isStarted = true;
    const wasm = await (islands ??= loadIslands());
    if (!wasm) return;
    const prefetch = this.firstElementChild?.getAttribute("data-prefetch");
    if (prefetch && !Reflect.get(navigator, "connection")?.saveData) void loadCode(wasm, prefetch);
    const component = this.dataset.component ?? "";
    // After a server upgrade, a live update can bring an island that this wasm doesn't have.
    if ((await loadCode(wasm, component)) && this.isConnected) await wasm.exports[component]?.(this);
  }
}

customElements.define("leptos-island", LeptosIsland);
