// Filters the API reference to the operations whose text or group name contains every typed word. Without this script, all
// operations are listed.

const box = document.getElementById("filter");
const field = box.querySelector("input");
const status = box.querySelector("[role=status]");
const operations = [...document.querySelectorAll(".operation")].map((element) => {
  const parts = [element.parentElement.querySelector("h2"), ...element.querySelectorAll(":scope > h3, :scope > p")];
  return { element, text: parts.map((part) => part.textContent).join(" ").toLowerCase() };
});
/** Returns the matching sections, each with its entry in the table of contents. */
const sections = (selector) =>
  [...document.querySelectorAll(selector)].map((element) => ({
    element,
    link: document.querySelector(`nav a[href="#${element.id}"]`).parentElement,
  }));
const groups = sections(".group");
/** The sections that operations link to. */
const referenceSections = sections("#problems, #schemas");

function applyFilter() {
  const words = field.value.toLowerCase().split(/\s+/).filter(Boolean);
  for (const { element, text } of operations) element.hidden = !words.every((word) => text.includes(word));
  for (const { element, link } of groups) {
    element.hidden = element.querySelector(".operation:not([hidden])") === null;
    link.hidden = element.hidden;
  }
  const visibleCount = operations.filter(({ element }) => !element.hidden).length;
  for (const { element, link } of referenceSections) element.hidden = link.hidden = visibleCount === 0;
  status.textContent = words.length > 0 ? `${visibleCount} of ${operations.length} operations` : `${operations.length} operations`;
  // Keep the query in the URL, so that the results can be shared.
  const url = new URL(location.href);
  if (words.length > 0) url.searchParams.set("q", field.value);
  else url.searchParams.delete("q");
  history.replaceState(null, "", url);
}

/** Clears the filter if it hides the target of the URL's fragment. */
function revealHashTarget() {
  const target = document.getElementById(location.hash.slice(1));
  if (!target?.closest("[hidden]")) return;
  field.value = "";
  applyFilter();
  target.scrollIntoView();
}

box.hidden = false;
field.value = new URLSearchParams(location.search).get("q") ?? "";
applyFilter();
revealHashTarget();
field.addEventListener("input", applyFilter);
window.addEventListener("hashchange", revealHashTarget);
