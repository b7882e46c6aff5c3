// Copies the text of a chosen file into a text area. Without this script, people paste it.
//
//   <file-text> <label hidden><input type="file"></label> <textarea></textarea> </file-text>

class FileText extends HTMLElement {
  connectedCallback() {
    const [picker, field] = [this.querySelector("input"), this.querySelector("textarea")];
    if (!picker || !field) return;
    picker.closest("label")?.removeAttribute("hidden");
    picker.addEventListener("change", () => {
      void picker.files?.[0]?.text().then((text) => (field.value = text));
    });
  }
}

customElements.define("file-text", FileText);
