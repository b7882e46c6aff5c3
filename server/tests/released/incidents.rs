//! The person's running access, the recorded outage and the two legs that it holds, as releases store them since 0.6.0.

use chrono::TimeDelta;

use super::data::{RELEASES, ReleaseFixture, get, log_in_as, open_release, open_release_with};

/// The values that differ between the demos of releases.
struct Incident {
    release: &'static ReleaseFixture,
    access: &'static str,
    outage_session: &'static str,
    outage_start: &'static str,
    legs: [&'static str; 2],
    /// The legs needed approval only if the demo was created in its off-hours.
    leg_state: &'static str,
}

const INCIDENTS: [Incident; RELEASES.len() - 5] = [
    Incident {
        release: &RELEASES[5],
        access: "01a2dbcd-3dd5-75f1-9b31-1c25f6c701b9",
        outage_session: "01a2dbcd-419e-70d0-a778-9ff026944404",
        outage_start: "2027-01-03T13:46:29Z",
        legs: ["01a2dbcd-37dd-7427-8cd2-0727b1227121", "01a2dbcd-38a1-770d-8c49-29b9a3bf46c4"],
        leg_state: "pending",
    },
    Incident {
        release: &RELEASES[6],
        access: "01a2e107-a558-7697-83f8-16643f64842d",
        outage_session: "01a2e107-a57a-7188-a276-fe4089f8b61c",
        outage_start: "2027-01-04T14:08:22Z",
        legs: ["01a2e107-a50e-774d-a9ca-989e37c0e54b", "01a2e107-a51c-764d-b7e3-8e6a48c2408c"],
        leg_state: "approved",
    },
    Incident {
        release: &RELEASES[7],
        access: "01a2e59d-b716-726b-aa4e-82b519f944de",
        outage_session: "01a2e59d-b7ed-73c1-9e0e-313380ff5241",
        outage_start: "2027-01-05T11:30:46Z",
        legs: ["01a2e59d-b40e-7686-8b98-09339225fa24", "01a2e59d-b462-73b2-82c1-4725fb8cb44a"],
        leg_state: "approved",
    },
];
const ISSUER_KEY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../service/tests/requests/credentials/first.pem");

#[tokio::test]
async fn started_access_gives_its_holder_tokens_until_it_ends() {
    let flags = ["--issuer-key-file", ISSUER_KEY, "--issuer-url", "https://keys.example/"];
    for Incident { release, access, .. } in INCIDENTS {
        let (site, owner, _) = open_release_with(release, "", &flags).await;
        let ethan = log_in_as(&site, "ethan").await;
        let path = format!("/api/v1/requests/{access}/tokens");

        let renewed = ethan.post(&path).await;
        renewed.assert_status_ok();
        renewed.assert_text_contains("vault");
        owner.post(&path).await.assert_status_failure();

        site.clock.advance(TimeDelta::minutes(17));
        ethan.post(&path).await.assert_status_unprocessable_entity();
    }
}

#[tokio::test]
async fn a_recorded_outage_keeps_its_period_and_holds_both_legs() {
    for Incident { release, outage_session, outage_start, legs, leg_state, .. } in INCIDENTS {
        let (_site, owner, _) = open_release(release).await;
        let session = get(&owner, &format!("/break-glass-sessions/{outage_session}")).await;
        assert_eq!(session["recordedLater"]["from"], outage_start, "{session}");
        for leg in legs {
            assert_eq!(get(&owner, &format!("/requests/{leg}")).await["state"], leg_state);
            owner.get(&format!("/approvals/{leg}")).await.assert_text_contains("during an outage");
        }
    }
}
