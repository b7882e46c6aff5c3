// Loads the policy editor's files into the browser's cache while someone reads a page that leads there. Nothing waits for them.
//
//   <template id="wasm-files"> link[href] </template>     in the head, if the server has wasm

/** Milliseconds from the end of loading. Someone who only passes through loads nothing. */
const PAUSE = 500;

function prefetch() {
  const files = document.querySelector("template#wasm-files");
  if (!(files instanceof HTMLTemplateElement)) return;
  for (const link of files.content.querySelectorAll("link")) {
    // Not <link rel="prefetch">, which not all browsers follow. If this fails, the editor loads the file itself.
    fetch(link.getAttribute("href") ?? "", { priority: "low" })
      .then((answer) => answer.blob())
      .catch(() => {});
  }
}

const { connection } = /** @type {{ connection?: { saveData?: boolean } }} */ (navigator);
if (!connection?.saveData) window.addEventListener("load", () => setTimeout(prefetch, PAUSE));
