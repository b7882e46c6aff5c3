//! The policies of earlier releases, in today's editor.

use serde_json::Value;

use super::data::{RELEASES, open_release};
use crate::driver::Page;

#[tokio::test]
async fn every_released_policy_opens_and_saves_unchanged() {
    for release in &RELEASES {
        let (site, browser, _) = open_release(release).await;
        let owner = Page::new(browser, site.system.base_url());
        let before = owner.rest().get("/approval-policies").await;
        let policies: &Vec<Value> = before["items"].as_array().unwrap();
        assert!(!policies.is_empty());

        for policy in policies {
            owner.open(&format!("/approval-policies/{}/edit", policy["id"].as_str().unwrap())).await;
            owner.press("Save new version").await;
            owner.assert_notice("Nothing was changed.");
        }
        assert_eq!(owner.rest().get("/approval-policies").await, before, "release {}", release.format);
    }
}
