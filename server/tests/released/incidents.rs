//! The person's running access, the recorded outage and the two legs that it holds, as release 6 stored them.

use chrono::TimeDelta;

use super::data::{RELEASES, get, log_in_as, open_release, open_release_with};

const ACCESS: &str = "01a2dbcd-3dd5-75f1-9b31-1c25f6c701b9";
const OUTAGE_SESSION: &str = "01a2dbcd-419e-70d0-a778-9ff026944404";
const LEGS: [&str; 2] = ["01a2dbcd-37dd-7427-8cd2-0727b1227121", "01a2dbcd-38a1-770d-8c49-29b9a3bf46c4"];
const ISSUER_KEY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../service/tests/requests/credentials/first.pem");

#[tokio::test]
async fn started_access_gives_its_holder_tokens_until_it_ends() {
    let flags = ["--issuer-key-file", ISSUER_KEY, "--issuer-url", "https://keys.example/"];
    let (site, owner, _) = open_release_with(&RELEASES[5], "", &flags).await;
    let ethan = log_in_as(&site, "ethan").await;
    let path = format!("/api/v1/requests/{ACCESS}/tokens");

    let renewed = ethan.post(&path).await;
    renewed.assert_status_ok();
    renewed.assert_text_contains("vault");
    owner.post(&path).await.assert_status_failure();

    site.clock.advance(TimeDelta::minutes(17));
    ethan.post(&path).await.assert_status_unprocessable_entity();
}

#[tokio::test]
async fn a_recorded_outage_keeps_its_period_and_holds_both_legs() {
    let (_site, owner, _) = open_release(&RELEASES[5]).await;
    let session = get(&owner, &format!("/break-glass-sessions/{OUTAGE_SESSION}")).await;
    assert_eq!(session["recordedLater"]["from"], "2027-01-03T13:46:29Z", "{session}");
    for leg in LEGS {
        assert_eq!(get(&owner, &format!("/requests/{leg}")).await["state"], "pending");
        owner.get(&format!("/approvals/{leg}")).await.assert_text_contains("during an outage");
    }
}
