// Tells the server the browser's time zone in a cookie. Pages show their times in it from the next one on.
//
//   <browser-zone></browser-zone>

const YEAR_IN_SECONDS = 365 * 24 * 60 * 60;

class BrowserZone extends HTMLElement {
  connectedCallback() {
    const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
    document.cookie = `browser-zone=${timeZone}; path=/; max-age=${YEAR_IN_SECONDS}; samesite=lax`;
  }
}

customElements.define("browser-zone", BrowserZone);
