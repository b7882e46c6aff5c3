//! Tests of which requests can be reviewed together in one batch.

use crate::rules::fixtures::open_request;
use governance::payloads::payload::digest;
use governance::request::{BulkReviewKey, BulkReviewMismatch, MAX_BULK_REVIEW_REQUESTS, check_bulk_review};
use governance::samples::facts;
use governance::{Action, Digest, FieldErrors, Request};

fn request_with_number(number: u64, change: impl FnOnce(&mut Request)) -> Request {
    let mut request = Request { number, ..open_request(&facts()) };
    change(&mut request);
    request
}

fn batch_error(requests: &[Request]) -> String {
    let errors: FieldErrors = check_bulk_review(requests).unwrap_err();
    errors.message_for("requests").unwrap().to_owned()
}

#[test]
fn requests_with_equal_action_and_payload_can_be_batched_across_targets() {
    let staging = request_with_number(2, |request| {
        request.target.environment = Some(governance::samples::STAGING);
        request.reason = "Another reason".into();
        request.requester = governance::samples::BO;
    });
    assert_eq!(check_bulk_review(&[request_with_number(1, |_| {}), staging]), Ok(()));
    assert_eq!(check_bulk_review(&[request_with_number(1, |_| {})]), Ok(()), "one alone");
}

#[test]
fn error_names_each_request_with_a_different_payload_or_action() {
    let payload = request_with_number(8, |request| request.digest = Digest::compute("image: evil"));
    let action = request_with_number(9, |request| request.action = Action::RollbackExecute);
    let message = batch_error(&[request_with_number(7, |_| {}), payload, request_with_number(3, |_| {}), action]);
    assert_eq!(
        message,
        "all requests must have the same action, and the same payload or pipeline run. Unlike #7, #8 has a different payload, #9 has a different \
         action"
    );
}

#[test]
fn absent_payload_equals_only_another_absent_payload() {
    let none = BulkReviewKey { action: Action::ClusterRestart, digest: digest(None), run: None };
    let some = BulkReviewKey { digest: Digest::compute("{}"), ..none };
    assert_eq!(none.difference(none), None);
    assert_eq!(none.difference(some), Some(BulkReviewMismatch::Payload));
    assert_eq!(some.difference(none), Some(BulkReviewMismatch::Payload));
}

#[test]
fn only_one_proved_run_joins_different_payloads() {
    let eu = BulkReviewKey { action: Action::ReleaseDeploy, digest: Digest::compute("eu"), run: Some("runs/7") };
    let us = BulkReviewKey { digest: Digest::compute("us"), ..eu };
    assert_eq!(eu.difference(us), None);
    assert_eq!(eu.difference(BulkReviewKey { run: Some("runs/8"), ..us }), Some(BulkReviewMismatch::Payload));
    assert_eq!(
        eu.difference(BulkReviewKey { action: Action::RollbackExecute, ..us }),
        Some(BulkReviewMismatch::Action)
    );
}

#[test]
fn different_actions_cannot_be_batched_even_without_a_payload() {
    for action in Action::BUILT_IN {
        for other in Action::BUILT_IN {
            let [one, two] = [action, other].map(|action| BulkReviewKey { action, digest: digest(None), run: None });
            assert_eq!(one.difference(two).is_none(), action == other, "{action} and {other}");
        }
    }
}

#[test]
fn empty_and_oversized_batches_are_refused() {
    assert_eq!(batch_error(&[]), "choose at least one request");
    let many = |count| vec![request_with_number(1, |_| {}); count];
    assert_eq!(check_bulk_review(&many(MAX_BULK_REVIEW_REQUESTS)), Ok(()));
    assert_eq!(batch_error(&many(MAX_BULK_REVIEW_REQUESTS + 1)), "choose at most 50 requests");
}
