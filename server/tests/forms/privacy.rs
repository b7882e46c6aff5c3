//! Erasure of personal data, and payload retention.

use super::acme::acme;

#[tokio::test]
async fn an_owner_erases_a_former_members_data() {
    let acme = acme().await;
    acme.join("Ana").await;
    let owner = acme.owner().await;
    owner.open("/settings/members").await;
    owner.follow("Ana").await;
    // Only deactivated members can be erased.
    owner.button("Erase personal data").assert_absent();
    owner.follow("Deactivate member…").await;
    owner.press("Deactivate member").await;
    owner.assert_notice("Ana was deactivated.");

    owner.fill("Member's name", "Anna");
    owner.fill("Reason", "Asked for it");
    owner.press("Erase personal data").await;
    assert_eq!(owner.field("Member's name").attribute("aria-invalid"), "true");
    assert_eq!(owner.field("Reason").value(), "Asked for it");
    owner.save_for_axe();
    owner.fill("Member's name", "Ana");
    owner.press("Erase personal data").await;
    owner.assert_notice("The data was erased. They are Erased person 1 now.");
    assert_eq!(owner.heading().text(), "Erased person 1");
    for button in ["Save member", "Reactivate member", "Erase personal data"] {
        owner.button(button).assert_absent();
    }
    owner.save_for_axe();

    owner.open("/audit").await;
    owner.main().assert_contains("erased the member's personal data");
    owner.main().assert_contains("Erased person 1");
    for path in ["/audit", "/settings/members"] {
        owner.open(path).await;
        owner.main().assert_lacks("Ana");
        owner.main().assert_lacks("ana@acme");
    }
}

#[tokio::test]
async fn an_organization_chooses_how_long_it_keeps_payloads() {
    let acme = acme().await;
    let owner = acme.owner().await;
    let months = owner.field("Remove after (months)");
    owner.open("/settings/organization").await;
    assert_eq!(months.value(), "0");
    owner.fill("Remove after (months)", "a year");
    owner.press("Save retention").await;
    assert_eq!(months.attribute("aria-invalid"), "true");
    owner.save_for_axe();

    owner.fill("Remove after (months)", "12");
    owner.press("Save retention").await;
    owner.assert_notice("Payload retention saved.");
    assert_eq!(months.value(), "12");
}
