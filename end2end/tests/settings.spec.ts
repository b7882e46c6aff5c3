// Settings fields that react to typing.
import { expect, test } from "../fixtures";
import { choices, expectNotice, field } from "../support/locators";

test("a long team list can be searched, and hidden teams stay checked", async ({ rest, owner, visit, axe }) => {
  for (let number = 1; number <= 20; number++) await rest.post("/teams", { name: `squad ${number}`, members: [] });
  await rest.post("/teams", { name: "Télécom", members: [] });
  await visit(owner, `/settings/members/${(await rest.get("/members")).items[0].id}`);
  const teams = choices(owner, "Teams");
  const search = teams.getByRole("searchbox", { name: "Search teams" });
  await teams.getByRole("checkbox", { name: "squad 7" }).check();
  // The search ignores accents and doesn't match the legend.
  await search.fill("te");
  await expect(teams.getByRole("checkbox")).toHaveCount(1);
  await teams.getByRole("checkbox", { name: "Télécom" }).check();
  await search.fill("xylophone");
  await expect(teams.getByRole("checkbox")).toHaveCount(0);
  await expect(search).toBeFocused();
  await axe(owner);
  await owner.getByRole("button", { name: "Save member" }).click();
  await expectNotice(owner, "was saved.");
  await expect(teams.getByRole("checkbox", { checked: true })).toHaveCount(2);
});

test("a slug is suggested while a name is typed", async ({ owner, visit }) => {
  await visit(owner, "/settings/clusters/new");
  await field(owner, "Name").fill("Café & Frankfurt");
  await expect(field(owner, "Slug")).toHaveValue("cafe-frankfurt");
  await field(owner, "Name").fill("Frankfurt");
  await expect(field(owner, "Slug")).toHaveValue("frankfurt");
});
