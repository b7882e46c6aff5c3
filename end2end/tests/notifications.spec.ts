// In-app notifications: the bell menu, the notifications page and preferences.
import type { Locator, Page } from "@playwright/test";
import { expect, test, type Invitee } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, expectNotice, main } from "../support/locators";
import type { Rest } from "../support/rest";

const BO: Invitee = { name: "Bo" };
const CY: Invitee = { name: "Cy" };

async function createProtectedProject(rest: Rest) {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
}

const openRequest = (rest: Rest): Promise<{ id: string; number: number }> => rest.post("/requests", deployRequest());

const notificationRows = (page: Page): Locator => main(page).getByRole("listitem").filter({ has: page.getByRole("link") });

async function openBellMenu(page: Page, name: string): Promise<Locator> {
  await page.getByRole("banner").getByRole("button", { name }).click();
  const menu = page.getByRole("group", { name });
  await expect(menu).toBeVisible();
  return menu;
}

test("approvers are notified, and their notification is resolved when someone else decides", async ({ rest, owner, join, visit, axe }) => {
  const bo = await join(BO);
  await visit(bo, "/notifications");
  await expect(main(bo)).toContainText("No notifications yet");
  await axe(bo);

  await createProtectedProject(rest);
  const cy = await join(CY);
  const { id, number } = await openRequest(rest);
  await visit(bo, "/approvals");
  const menu = await openBellMenu(bo, "Notifications, 1 unread");
  await axe(bo);
  await expect(menu).toContainText(`#${number} Deploy`);
  await menu.getByRole("link", { name: /requested your approval/ }).click();
  await expect(bo).toHaveURL(`/approvals/${id}`);
  // Opening the request marked the notification as read.
  await expect(bo.getByRole("banner").getByRole("button", { name: "Notifications", exact: true })).toBeVisible();

  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, `You approved #${number}`);
  await visit(cy, "/notifications");
  await expect(notificationRows(cy)).toHaveCount(1);
  await expect(notificationRows(cy).first()).toContainText("Approved by Bo. No action needed");
  await expect(notificationRows(cy).first()).toContainText("Approved");
  await expect(main(cy)).not.toContainText("Mark all as read");

  await visit(owner, "/notifications");
  await expect(notificationRows(owner).first()).toContainText("Your request is approved");
  await axe(owner);
});

test("notifications are marked as read one by one or all at once", async ({ rest, join, visit, axe }) => {
  await createProtectedProject(rest);
  const bo = await join(BO);
  const requests = [await openRequest(rest), await openRequest(rest), await openRequest(rest)];
  await visit(bo, "/notifications?unread=true");
  await expect(notificationRows(bo)).toHaveCount(3);
  await expect(notificationRows(bo).getByText("Unread", { exact: true })).toHaveCount(3);
  await axe(bo);
  await bo.getByRole("button", { name: new RegExp(`Mark as read: .*#${requests[0]?.number} `) }).click();
  await expect(notificationRows(bo)).toHaveCount(2);
  await expect(bo).toHaveURL("/notifications?unread=true");
  await bo.getByRole("button", { name: "Mark all as read" }).click();
  await expectNotice(bo, "Notifications marked as read.");
  await expect(main(bo)).toContainText("You're up to date");
  await main(bo).getByRole("link", { name: "All notifications" }).click();
  await expect(notificationRows(bo)).toHaveCount(3);
});

test("a member can turn off a kind of notification", async ({ rest, join, visit, axe }) => {
  await createProtectedProject(rest);
  const bo = await join(BO);
  await visit(bo, "/account");
  const choice = card(bo, "Notifications").getByRole("checkbox", { name: /A request needs my approval/ });
  await expect(choice).toBeChecked();
  await choice.uncheck();
  await bo.getByRole("button", { name: "Save notifications" }).click();
  await expectNotice(bo, "Notification settings saved.");
  await expect(choice).not.toBeChecked();
  await axe(bo);
  await openRequest(rest);
  await visit(bo, "/notifications");
  await expect(notificationRows(bo)).toHaveCount(0);
});

test("the largest count leaves the bell and the next icon in view", async ({ owner, visit }) => {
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
});
