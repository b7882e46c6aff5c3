// The layout of the bell.
import { expect, test } from "../fixtures";

test("the largest count leaves the bell and the next icon in view, and the bell opens its menu", async ({ owner, visit }) => {
  await visit(owner, "/notifications");
  const covered = await owner.locator("#bell").evaluate((bell) => {
    bell.querySelector(".bell-count")!.removeAttribute("hidden");
    const count = bell.querySelector(".bell-count .count")!;
    count.textContent = "99+";
    const badge = count.getBoundingClientRect();
    const overlapRatio = (icon: DOMRect) => {
      const width = Math.min(badge.right, icon.right) - Math.max(badge.left, icon.left);
      const height = Math.min(badge.bottom, icon.bottom) - Math.max(badge.top, icon.top);
      return (Math.max(width, 0) * Math.max(height, 0)) / (icon.width * icon.height);
    };
    const [own, next] = [bell, bell.nextElementSibling!].map((part) => overlapRatio(part.querySelector("svg")!.getBoundingClientRect()));
    return { own, next };
  });
  expect(covered.own).toBeLessThan(0.15);
  expect(covered.next).toBe(0);

  await owner.getByRole("banner").getByRole("button", { name: "Notifications" }).click();
  await expect(owner.getByRole("group", { name: "Notifications" })).toBeVisible();
});
