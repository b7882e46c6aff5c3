//! A change of policies that never ran still says what it would have done.

use super::deleted_targets::{Protected, body, pending, production_policy};
use chrono::TimeDelta;
use governance::authoring::policy_file::Planned;
use governance::ids::RequestId;
use governance::request::Verdict;
use serde_json::json;
use service::page::PageRequest;
use service::{Caller, policies, requests};

/// Requests a second version of the policy Gate, which only Bo can approve.
async fn request_second_version(setup: &Protected) -> RequestId {
    let (system, di) = (&setup.world.system, &setup.cast.di);
    let mut policy = production_policy("Gate", "release.deploy");
    policy["approvers"] = json!({ "users": ["bo@example.com"] });
    let version = body(json!({ "baseVersion": 1, "policy": policy }));
    pending(policies::save(system, di, setup.gate, &version, None).await.unwrap().outcome.unwrap())
}

async fn changes(setup: &Protected, id: RequestId) -> Vec<Planned> {
    requests::detail(&setup.world.system, &setup.cast.di, id).await.unwrap().changes
}

#[tokio::test]
async fn rejected_cancelled_and_expired_changes_keep_their_words_after_the_policy_is_gone() {
    let setup = Protected::new().await;
    let (system, di) = (&setup.world.system, &setup.cast.di);
    let rejected = request_second_version(&setup).await;
    let cancelled = request_second_version(&setup).await;
    let expired = request_second_version(&setup).await;
    let while_open = changes(&setup, expired).await[0].line();

    setup.review(rejected, Verdict::Reject).await;
    requests::cancel(system, di, cancelled, "").await.unwrap();
    setup.world.clock.advance(TimeDelta::days(8));
    setup.review(setup.archive_gate().await, Verdict::Approve).await;

    let on_page = Caller { on_page: true, ..di.clone() };
    let rows = requests::list_with_context(system, &on_page, &Default::default(), &PageRequest::first()).await;
    let rows = rows.unwrap().items;
    for id in [rejected, cancelled, expired] {
        assert_eq!(changes(&setup, id).await[0].line(), while_open);
        let row = rows.iter().find(|row| row.id == id).unwrap();
        assert_eq!(row.context.policy_change.as_ref().unwrap().text, "Save version 2 of Gate");
    }
}

#[tokio::test]
async fn erasing_a_person_takes_their_name_out_of_those_words() {
    let setup = Protected::new().await;
    let (system, cast) = (&setup.world.system, &setup.cast);
    let change = request_second_version(&setup).await;
    setup.review(change, Verdict::Reject).await;
    assert!(changes(&setup, change).await[0].line().contains("Bo"));

    setup.world.deactivate(&cast.di, cast.bo.member).await;
    let erasure = body(json!({ "memberName": "Bo", "reason": "Left", "texts": false }));
    service::directory::erasure::erase(system, &cast.di, cast.bo.member, &erasure).await.unwrap();
    let words = format!("{:?}", changes(&setup, change).await);
    assert!(!words.contains("Bo"), "{words}");
}
