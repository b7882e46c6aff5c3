// Keeps Back from showing a secret again. Despite `no-store`, a browser can keep a page in memory for a few minutes.

window.addEventListener("pagehide", ({ persisted }) => {
  if (persisted) document.body.replaceChildren();
});

window.addEventListener("pageshow", ({ persisted }) => {
  if (persisted) location.reload();
});
