//! Bulk reviews, which apply one decision to several requests.

use crate::requests::payload_digests::{payload_with_id, set_legacy_digest};
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use governance::ids::RequestId;
use governance::payloads::payload::BoundInputs;
use governance::policy::PolicyBody;
use governance::request::{StateName, Verdict};
use governance::samples::production_gate_body;
use governance::wire::policies::BindBody;
use governance::wire::requests::{OpenBody, PayloadBody, ReviewBody, TargetBody};
use governance::{Action, Refusal};
use service::requests::{self, review_many};
use service::{Caller, Error, bindings, policies};

const PAYLOAD: &str = "image: api:1.4.2";

/// Creates a world in which every action in production and staging needs one approval by anyone.
async fn world_with_policy() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let gate = production_gate_body();
    let mut body = PolicyBody { name: "One approval".into(), actions: Vec::new(), ..gate };
    body.quorum = governance::policy::draft::QuorumBody { min_approvals: 1, ..Default::default() };
    let policy = policies::create(&world.system, &cast.di, &body, None).await.unwrap();
    for environment in ["api/production", "api/staging"] {
        let at = Some(environment.to_owned());
        let bind = BindBody { policy: policy.id.to_string(), environment: at, ..BindBody::default() };
        bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    }
    (world, cast)
}

async fn open_with_text(world: &World, caller: &Caller, action: Action, environment: &str, text: &str) -> RequestId {
    let payload = PayloadBody { text: Some(text.into()), ..PayloadBody::default() };
    open_with_payload(world, caller, action, environment, payload).await
}

async fn open_with_payload(
    world: &World,
    caller: &Caller,
    action: Action,
    environment: &str,
    payload: PayloadBody,
) -> RequestId {
    let target = TargetBody { project: Some("api".into()), environment: Some(environment.into()), cluster: None };
    let body = OpenBody {
        action: action.to_string(),
        target,
        reason: "Fix checkout".into(),
        payload: Some(payload),
        resubmission_of: None,
        triggered_by: None,
        ..OpenBody::default()
    };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.id
}

async fn open_deployment(world: &World, caller: &Caller, environment: &str) -> RequestId {
    open_with_text(world, caller, Action::ReleaseDeploy, environment, PAYLOAD).await
}

async fn request_state(world: &World, cast: &SampleOrganization, id: RequestId) -> StateName {
    requests::show(&world.system, &cast.di, id).await.unwrap().state
}

fn review_body(verdict: Verdict) -> ReviewBody {
    ReviewBody::new(verdict, "Read it")
}

#[tokio::test]
async fn matching_requests_are_approved_together_with_the_same_comment() {
    let (world, cast) = world_with_policy().await;
    let ids =
        [open_deployment(&world, &cast.el, "production").await, open_deployment(&world, &cast.bo, "staging").await];
    let twice = [ids[0], ids[1], ids[0]];
    let done = review_many(&world.system, &cast.ana, &twice, &review_body(Verdict::Approve)).await.unwrap();
    assert_eq!(done.len(), 2, "each once");
    for ((which, result), id) in done.into_iter().zip(ids) {
        let view = result.unwrap();
        assert_eq!((which.id, which.number, view.id), (id, view.number, id));
        assert_eq!(view.state, StateName::Approved);
        assert_eq!(view.reviews[0].comment, "Read it");
    }
    let seen = requests::show_all(&world.system, &cast.ana, &ids).await.unwrap();
    assert_eq!(seen.iter().map(|request| request.id).collect::<Vec<_>>(), ids);
    assert!(seen.iter().all(|request| request.state == StateName::Approved));
}

#[tokio::test]
async fn matching_requests_are_rejected_together() {
    let (world, cast) = world_with_policy().await;
    let ids =
        [open_deployment(&world, &cast.el, "production").await, open_deployment(&world, &cast.el, "staging").await];
    review_many(&world.system, &cast.ana, &ids, &review_body(Verdict::Reject)).await.unwrap();
    for id in ids {
        assert_eq!(request_state(&world, &cast, id).await, StateName::Rejected);
    }
}

#[tokio::test]
async fn refused_review_does_not_affect_the_other_requests() {
    let (world, cast) = world_with_policy().await;
    let old = open_deployment(&world, &cast.el, "production").await;
    let own = open_deployment(&world, &cast.ana, "production").await;
    let first = open_deployment(&world, &cast.el, "production").await;
    let gone = open_deployment(&world, &cast.el, "staging").await;
    let last = open_deployment(&world, &cast.el, "staging").await;
    requests::cancel(&world.system, &cast.el, gone, "").await.unwrap();
    let all = [first, own, gone, last, old];
    let done = review_many(&world.system, &cast.ana, &all, &review_body(Verdict::Approve)).await.unwrap();
    let results: Vec<_> = done.into_iter().map(|(_, result)| result).collect();
    assert_eq!(results[0].as_ref().unwrap().state, StateName::Approved);
    assert!(matches!(results[1], Err(Error::Refused(Refusal::NotEligible))), "{:?}", results[1]);
    assert!(matches!(results[2], Err(Error::Refused(Refusal::RequestNotFound))), "{:?}", results[2]);
    assert_eq!(results[3].as_ref().unwrap().state, StateName::Approved);
    // Approving a superseded request needs its own confirmation.
    assert!(
        matches!(results[4], Err(Error::Refused(Refusal::Superseded { id, .. })) if id == first),
        "{:?}",
        results[4]
    );
    assert_eq!(request_state(&world, &cast, own).await, StateName::Pending);
    assert_eq!(request_state(&world, &cast, old).await, StateName::Pending);
    assert_eq!(request_state(&world, &cast, last).await, StateName::Approved);

    let again = review_many(&world.system, &cast.ana, &[first], &review_body(Verdict::Reject)).await.unwrap();
    assert!(matches!(again[0].1, Err(Error::Refused(Refusal::AlreadyReviewed))), "{:?}", again[0].1);
}

#[tokio::test]
async fn requests_with_different_actions_or_payloads_are_not_decided_together() {
    let (world, cast) = world_with_policy().await;
    let first = open_deployment(&world, &cast.el, "production").await;
    let payload = open_with_text(&world, &cast.el, Action::ReleaseDeploy, "production", "image: evil").await;
    let action = open_with_text(&world, &cast.el, Action::RollbackExecute, "production", PAYLOAD).await;
    for (other, how) in [(payload, "a different payload"), (action, "a different action")] {
        let result = review_many(&world.system, &cast.ana, &[first, other], &review_body(Verdict::Approve)).await;
        let says = field_error(result, "requests");
        assert!(says.contains(how), "{says}");
    }
    for id in [first, payload, action] {
        let view = requests::show(&world.system, &cast.di, id).await.unwrap();
        assert!(view.reviews.is_empty(), "{view:?}");
    }
}

#[tokio::test]
async fn invalid_request_count_or_comment_length_records_no_review() {
    let (world, cast) = world_with_policy().await;
    let id = open_deployment(&world, &cast.el, "production").await;
    let body = review_body(Verdict::Approve);
    let many: Vec<RequestId> = (0..51).map(|number| RequestId(uuid::Uuid::from_u128(number))).collect();
    let result = review_many(&world.system, &cast.ana, &many, &body).await;
    assert_eq!(field_error(result, "requests"), "choose at most 50 requests");
    let result = review_many(&world.system, &cast.ana, &[], &body).await;
    assert_eq!(field_error(result, "requests"), "choose at least one request");
    let long = ReviewBody { comment: "x".repeat(10_001), ..body };
    field_error(review_many(&world.system, &cast.ana, &[id], &long).await, "comment");
    assert_eq!(request_state(&world, &cast, id).await, StateName::Pending);
}

#[tokio::test]
async fn unknown_or_foreign_request_fails_the_whole_bulk_review() {
    let (world, cast) = world_with_policy().await;
    let id = open_deployment(&world, &cast.el, "production").await;
    let other = world.other_owner().await;
    for ids in [vec![id], vec![RequestId(uuid::Uuid::from_u128(7)), id]] {
        let caller = if ids.len() == 1 { &other } else { &cast.ana };
        let result = review_many(&world.system, caller, &ids, &review_body(Verdict::Approve)).await;
        assert_eq!(error_text(result), "request not found");
        assert_eq!(error_text(requests::show_with_context(&world.system, caller, ids[0]).await), "request not found");
    }
    assert_eq!(request_state(&world, &cast, id).await, StateName::Pending);
}

#[tokio::test]
async fn tokens_cannot_review_in_bulk() {
    let (world, cast) = world_with_policy().await;
    let id = open_deployment(&world, &cast.el, "production").await;
    let token = world.token(&cast.di, &["requests.open", "requests.claim", "requests.read"]).await;
    let result = review_many(&world.system, &token, &[id], &review_body(Verdict::Approve)).await;
    assert!(matches!(result, Err(Error::TokenForbidden(_))), "{result:?}");
    assert_eq!(request_state(&world, &cast, id).await, StateName::Pending);
}

#[tokio::test]
async fn payloads_that_shared_a_rounded_digest_are_not_decided_together() {
    let (world, cast) = world_with_policy().await;
    let mut ids = Vec::new();
    for (environment, id) in [("production", 900_719_925_474_099_301), ("staging", 900_719_925_474_099_302)] {
        let opened = open_with_payload(&world, &cast.el, Action::ReleaseDeploy, environment, payload_with_id(id)).await;
        ids.push((opened, set_legacy_digest(&world, opened).await));
    }
    assert_eq!(ids[0].1, ids[1].1);
    let ids = [ids[0].0, ids[1].0];
    let refused = review_many(&world.system, &cast.ana, &ids, &review_body(Verdict::Approve)).await;
    assert!(matches!(refused, Err(Error::Invalid(_))), "{refused:?}");
    assert_eq!(request_state(&world, &cast, ids[0]).await, StateName::Pending);
}

#[tokio::test]
async fn requests_that_bind_different_commands_are_not_decided_together() {
    let (world, cast) = world_with_policy().await;
    let mut ids = Vec::new();
    for verb in ["apply", "destroy"] {
        let target = TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None };
        let payload = PayloadBody { json: Some("{}".parse().unwrap()), ..PayloadBody::default() };
        let body = OpenBody { action: "release.deploy".into(), target, payload: Some(payload), ..OpenBody::default() };
        let bound = BoundInputs { command: vec!["tofu".into(), verb.into()], ..BoundInputs::default() };
        ids.push(
            requests::open(&world.system, &cast.el, requests::Submission::new(OpenBody { bound, ..body }), None)
                .await
                .unwrap()
                .request
                .id,
        );
    }
    let refused = review_many(&world.system, &cast.ana, &ids, &review_body(Verdict::Approve)).await;
    assert!(matches!(refused, Err(Error::Invalid(_))), "{refused:?}");
}
