// Copies the text of a chosen file into a text area. Without this script, people paste it.
//
//   <file-text> <label hidden><input type="file"></label> <textarea></textarea> </file-text>

class FileText extends HTMLElement {
  connectedCallback() {
    const [picker, field] = [this.querySelector("input"), this.querySelector("textarea")];
    if (!picker || !field) return;
    picker.closest("label")?.removeAttribute("hidden");
    picker.addEventListener("change", () => {
      const file = picker.files?.[0];
      if (!file) return;
      // Unlike `file.text()`, this also reads UTF-16 with a byte order mark.
      const reader = new FileReader();
      reader.addEventListener("load", () => (field.value = String(reader.result)));
      reader.readAsText(file);
    });
  }
}

customElements.define("file-text", FileText);
