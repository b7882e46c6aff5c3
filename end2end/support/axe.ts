// Accessibility checks with axe, in the light and dark themes.
import { expect, type Page } from "@playwright/test";
import type { AxeResults, ElementContext, Result, RunOptions } from "axe-core";
import { readFileSync } from "node:fs";

const AXE = readFileSync(new URL("../node_modules/axe-core/axe.min.js", import.meta.url), "utf8");
const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];

/** The text styles that have already passed the contrast check in this worker. */
const passedStyles = new Set<string>();

/** Runs all rules on a page. The themes differ only in colors, so only the contrast is checked in both. */
export async function expectAccessible(page: Page, name = page.url()) {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(AXE);
  const stickyBars = await page.evaluateHandle(unstickBottomBars);
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    if (colorScheme === "light") expectNoViolations(name, await page.evaluate(runRulesExceptContrast, RULES), colorScheme);
    const { violations, passed } = await page.evaluate(checkContrastOfNewStyles, [...passedStyles]);
    expectNoViolations(name, violations, colorScheme);
    for (const style of passed) passedStyles.add(style);
  }
  await stickyBars.evaluate((bars) => bars.forEach((bar) => bar.style.removeProperty("position")));
}

function expectNoViolations(name: string, violations: Result[], theme: string) {
  const found = violations.map(({ id, help, nodes }) => `${id}: ${help}\n${nodes.map((node) => `  ${node.target} ${node.failureSummary}`).join("\n")}`);
  expect.soft(found, `axe, ${theme}, ${name}`).toEqual([]);
}

// The functions below run in the page.

declare const axe: { run: (context: ElementContext, options: RunOptions) => Promise<AxeResults> };

/** Makes sticky bottom bars static, so that they cover nothing. Users can scroll, but axe doesn't. */
function unstickBottomBars(): HTMLElement[] {
  const sticks = (element: HTMLElement) => getComputedStyle(element).position === "sticky" && getComputedStyle(element).bottom !== "auto";
  const bars = [...document.querySelectorAll<HTMLElement>("main *")].filter(sticks);
  for (const bar of bars) bar.style.position = "static";
  return bars;
}

/** Collects only violations, because reporting passes is much slower. */
async function runRulesExceptContrast(tags: string[]): Promise<Result[]> {
  const rules = { "color-contrast": { enabled: false } };
  return (await axe.run(document, { runOnly: { type: "tag", values: tags }, rules, resultTypes: ["violations"] })).violations;
}

/** Checks the contrast of text whose style isn't in `known`. Returns the violations and the styles that passed. */
async function checkContrastOfNewStyles(known: string[]): Promise<{ violations: Result[]; passed: string[] }> {
  const backgrounds = new Map<Element, string>();
  const background = (element: Element | null): string => {
    if (!element) return "";
    let all = backgrounds.get(element);
    if (all === undefined) {
      const { backgroundColor, backgroundImage, opacity } = getComputedStyle(element);
      const own = `${backgroundColor} ${backgroundImage} ${opacity}`;
      all = background(element.parentElement) + (own === "rgba(0, 0, 0, 0) none 1" ? "" : `, ${own}`);
      backgrounds.set(element, all);
    }
    return all;
  };
  const styleKey = (element: Element) => {
    const { color, fontSize, fontWeight, textShadow } = getComputedStyle(element);
    return `${color} ${fontSize} ${fontWeight} ${textShadow}${background(element)}`;
  };

  const seen = new Set(known);
  const holdsText = (element: Element) => element.matches("input, select, textarea") || [...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.nodeValue?.trim());
  const unchecked = [...document.body.querySelectorAll("*")].filter((element) => holdsText(element) && !seen.has(styleKey(element)));
  if (unchecked.length === 0) return { violations: [], passed: [] };
  const { violations, passes } = await axe.run({ include: unchecked }, { runOnly: ["color-contrast"], elementRef: true });
  return { violations, passed: passes.flatMap(({ nodes }) => nodes).map(({ element }) => styleKey(element!)) };
}
