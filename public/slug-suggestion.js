// Suggests a slug while someone types a name, until they write their own.
//
//   <slug-suggestion> <input name="name"> <input name="slug"> </slug-suggestion>

class SlugSuggestion extends HTMLElement {
  connectedCallback() {
    const [name, slug] = [this.#field("name"), this.#field("slug")];
    if (!name || !slug) return;
    let suggested = "";
    const suggest = () => {
      if (slug.value !== suggested) return;
      suggested = slugify(name.value);
      slug.value = suggested;
    };
    name.addEventListener("input", suggest);
    // The name may have been typed before this script loaded.
    suggest();
  }

  /** @param {string} name */
  #field(name) {
    return /** @type {HTMLInputElement | null} */ (this.querySelector(`input[name="${name}"]`));
  }
}

/**
 * Converts a name to a slug that the server accepts: "Café & Bar" becomes "cafe-bar".
 * @param {string} name
 */
function slugify(name) {
  const letters = name.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  const slug = letters.replace(/[^a-z0-9._]+/g, "-").replace(/^[-._]+/, "");
  return slug.slice(0, 63).replace(/-+$/, "");
}

customElements.define("slug-suggestion", SlugSuggestion);
