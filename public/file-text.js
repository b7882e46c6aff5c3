// Copies the text of a chosen file into a text area. Without this script, people paste it.
//
//   <file-text> <label hidden><input type="file"></label> <textarea></textarea> </file-text>

/**
 * Spreadsheets also save UTF-16, and Excel's plain "CSV" has the system's code page. The Western one is the most common.
 * @param {Uint8Array} bytes
 */
function decodeFile(bytes) {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder("utf-16le").decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder("utf-16be").decode(bytes);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder("windows-1252").decode(bytes);
  }
}

class FileText extends HTMLElement {
  connectedCallback() {
    const [picker, field] = [this.querySelector("input"), this.querySelector("textarea")];
    if (!picker || !field) return;
    picker.closest("label")?.removeAttribute("hidden");
    picker.addEventListener("change", () => {
      void picker.files?.[0]?.arrayBuffer().then((buffer) => (field.value = decodeFile(new Uint8Array(buffer))));
    });
  }
}

customElements.define("file-text", FileText);
