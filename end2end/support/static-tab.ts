// Shows many pages' HTML in one tab, so that the styles, the scripts and axe load only once.
import { expect, type Page } from "@playwright/test";

/** Prepares a logged-out page for `showHtml`. Its scripts get no answers, because the server doesn't know the pages' data. */
export async function openStaticTab(tab: Page): Promise<Page> {
  await tab.goto("/login");
  await tab.evaluate(() => {
    const fetchFile = window.fetch;
    window.fetch = (url, options) => (String(url).includes("/pkg/") ? fetchFile(url, options) : new Promise(() => {}));
  });
  return tab;
}

/** Replaces the tab's content. If the tab has JavaScript, also starts the content's scripts and islands. */
export async function showHtml(tab: Page, html: string) {
  const scripts = await tab.evaluate(replaceDocument, html);
  if (scripts.length === 0) return;
  await tab.evaluate(async (urls) => void (await Promise.all([document.fonts.ready, ...urls.map((url) => import(url))])), scripts);
  await expect(tab.locator('leptos-island:not(:has([data-hydrated="true"]))')).toHaveCount(0);
}

/** Runs in the page. Returns the URLs of the scripts to load. */
function replaceDocument(html: string): string[] {
  const source = new DOMParser().parseFromString(html, "text/html");
  document.title = source.title;
  document.documentElement.lang = source.documentElement.lang;
  // As text, because the parser above always has JavaScript off, and so turns the content of <noscript> into elements.
  document.body.innerHTML = source.body.innerHTML;
  for (const popover of document.querySelectorAll<HTMLElement>("[data-popover-open]")) popover.showPopover();
  scrollTo(0, 0);
  if (matchMedia("(scripting: none)").matches) return [];
  const urls = [...document.body.querySelectorAll<HTMLScriptElement>("script[src]")].map((script) => script.src);
  // These two belong to one URL and one login.
  return urls.filter((url) => !/\/(live|drafts)\.js/.test(url));
}
