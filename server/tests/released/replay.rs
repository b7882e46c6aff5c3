//! Replays a policy against the demo's history, as release 4 stored it.

use super::data::{RELEASES, log_in_as, open_release};
use crate::driver::Page;

#[tokio::test]
async fn a_replay_of_an_unchanged_policy_reports_no_change() {
    let (site, ..) = open_release(&RELEASES[3]).await;
    let marcus = Page::new(log_in_as(&site, "marcus").await, site.system.base_url()).main();
    marcus.open("/approval-policies").await;
    marcus.follow("Production Release Approval").await;
    marcus.follow("Replay").await;
    marcus.assert_shows("This wouldn't have changed any request.");
    marcus.assert_shows("Break-glass let 2 requests through.");
}
