//! Replays a policy against the demo's history, as releases stored it since 0.4.0.

use super::data::{RELEASES, log_in_as, open_release};
use crate::driver::Page;

#[tokio::test]
async fn a_replay_of_an_unchanged_policy_reports_only_the_actions_on_its_cluster() {
    for release in &RELEASES[3..] {
        let (site, ..) = open_release(release).await;
        let marcus = Page::new(log_in_as(&site, "marcus").await, site.system.base_url()).main();
        marcus.open("/approval-policies").await;
        marcus.follow("Production Release Approval").await;
        marcus.follow("Replay").await;
        let changed = marcus.find("tbody tr").texts();
        assert!(!changed.is_empty() && changed.iter().all(|row| row.contains(" eu-1")), "{changed:?}");
        marcus.assert_shows("Break-glass let 2 requests through.");
    }
}
