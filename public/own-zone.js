// Fills in the browser's time zone, if it's one of the field's <datalist> options.
//
//   <own-zone> <input list="the zones that the server knows"> </own-zone>

class OwnZone extends HTMLElement {
  connectedCallback() {
    const field = this.querySelector("input");
    const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
    const isKnown = [...(field?.list?.options ?? [])].some(({ value }) => value === timeZone);
    // Don't overwrite text typed before this script loaded.
    if (field && isKnown && field.value === field.defaultValue) field.value = timeZone;
  }
}

customElements.define("own-zone", OwnZone);
