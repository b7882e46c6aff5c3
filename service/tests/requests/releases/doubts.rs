//! A doubt meets only the conditions for the dangers that it can concern.

use super::{Releases, run};
use crate::organization::resource_access::body;
use governance::StateName;
use serde_json::{Value, json};
use service::{replay, simulations};

fn migration() -> Value {
    json!({ "mediaType": "application/sql", "text": "ALTER TABLE a MODIFY name VARCHAR(255) NOT NULL;" })
}

async fn protected_from(danger: &str) -> Releases {
    Releases::with_policy(json!({ "quorum": { "minApprovals": 1 }, "conditions": { "changes": [danger] } })).await
}

#[tokio::test]
async fn new_type_of_a_column_can_destroy_but_not_expose() {
    for (danger, applies) in [("destroy", true), ("exposure", false)] {
        let scene = protected_from(danger).await;
        let (system, cast) = (scene.system(), &scene.cast);
        let request = scene.open_as("release.deploy", "production", migration()).await;
        assert_eq!(request.state == StateName::Pending, applies, "{danger}");
        assert!(request.payload.doubt.is_some());
        assert_eq!(scene.context(&request).await.possible_dangers.unwrap().words(), ["destroy"]);

        let scenario = json!({ "action": "release.deploy", "target": { "environment": "api/production" }, "payload": migration() });
        let simulated = simulations::simulate(system, &cast.di, body(scenario), None).await.unwrap();
        assert_eq!(simulated.state == Some(StateName::Pending), applies, "{danger}");

        // The claim checks the policies again, with what was stored.
        if !applies {
            run(system, &cast.el, request.id, "succeeded").await;
        }
    }
}

#[tokio::test]
async fn a_replay_knows_which_dangers_a_doubt_can_concern() {
    let scene = Releases::new().await;
    scene.open_as("release.deploy", "production", migration()).await;
    for (danger, in_doubt) in [("destroy", 1), ("exposure", 0)] {
        let policy = json!({
            "name": "Dangerous",
            "scope": "environment",
            "actions": ["release.deploy"],
            "quorum": { "minApprovals": 1 },
            "conditions": { "changes": [danger] },
        });
        let draft = body(json!({ "policy": policy, "places": [{ "environment": "api/production" }] }));
        let replayed = replay::replay_draft(scene.system(), &scene.cast.di, &draft).await.unwrap();
        assert_eq!(replayed.in_doubt, in_doubt, "{danger}");
    }
}
