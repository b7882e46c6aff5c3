// Prefetches the policy editor's files into the browser cache on pages that link to the editor. Nothing waits for them.
//
//   <template id="wasm-files"> link[href] </template>     in the head, if the server has wasm

/** The delay after the load event, so that a user who leaves at once downloads nothing. */
const PREFETCH_DELAY_MS = 500;

function prefetch() {
  const files = document.querySelector("template#wasm-files");
  if (!(files instanceof HTMLTemplateElement)) return;
  for (const link of files.content.querySelectorAll("link")) {
    // Not all browsers support <link rel="prefetch">. If this fetch fails, the editor loads the file itself.
    fetch(link.getAttribute("href") ?? "", { priority: "low" })
      .then((response) => response.blob())
      .catch(() => {});
  }
}

const { connection } = /** @type {{ connection?: { saveData?: boolean } }} */ (navigator);
if (!connection?.saveData) window.addEventListener("load", () => setTimeout(prefetch, PREFETCH_DELAY_MS));
