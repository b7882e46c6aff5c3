// Lets the user dismiss a flash message. Without this script, the message stays until they leave the page.
//
//   <flash-message> the message <button hidden>Dismiss</button> </flash-message>

class FlashMessage extends HTMLElement {
  connectedCallback() {
    const button = this.querySelector("button");
    if (!button) return;
    button.hidden = false;
    button.onclick = () => {
      this.remove();
      // Keep keyboard focus near the removed message.
      document.getElementById("main")?.focus({ preventScroll: true });
    };
  }
}

customElements.define("flash-message", FlashMessage);
