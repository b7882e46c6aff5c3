//! What holds an approved request: a freeze, a failure before it, and a rollback in staging.

use super::fixtures::{approved_by, event_kinds, freeze, open_request, org_facts, policy_needing};
use chrono::TimeDelta;
use governance::event::EventKind;
use governance::ids::{ClaimId, RequestId};
use governance::request::{ArtifactHistory, EnvironmentRun};
use governance::samples::{ANA, PRODUCTION, STAGING, noon};
use governance::timing::queue::QueueRun;
use governance::{Action, State, Timestamp};
use uuid::Uuid;

const CLAIM: ClaimId = ClaimId(Uuid::nil());

fn after(minutes: i64) -> Timestamp {
    noon() + TimeDelta::minutes(minutes)
}

/// Returns a run that is claimed `number` minutes after noon, and succeeds at once.
fn success(number: u32, action: Action, artifact: &str) -> EnvironmentRun {
    let at = after(number.into());
    let state = State::Succeeded { at, claim: CLAIM, detail: String::new() };
    EnvironmentRun::new(RequestId(Uuid::from_u128(number.into())), number.into(), action, artifact.into(), at, &state)
}

#[test]
fn freeze_makes_an_approval_wait_unless_it_has_expired() {
    let mut facts = org_facts([policy_needing(1)]);
    let request = approved_by(&facts, &[ANA]);
    let deadline = request.state.deadline().unwrap();
    freeze(&mut facts, PRODUCTION, "Quarter end");

    let waiting = request.clone().update_wait(&facts, after(1)).unwrap();
    assert_eq!(event_kinds(&waiting), [EventKind::RequestWaiting]);
    assert_eq!(request.update_wait(&facts, deadline), None);
}

#[test]
fn wait_ends_only_when_the_freeze_does() {
    let open = org_facts([policy_needing(1)]);
    let mut frozen = open.clone();
    freeze(&mut frozen, PRODUCTION, "Quarter end");
    let waiting = approved_by(&open, &[ANA]).update_wait(&frozen, after(1)).unwrap().request;

    assert_eq!(waiting.clone().update_wait(&frozen, after(2)), None);
    assert_eq!(event_kinds(&waiting.update_wait(&open, after(3)).unwrap()), [EventKind::RequestReady]);
}

#[test]
fn failure_holds_the_next_request_until_someone_lets_it_go_on() {
    let facts = org_facts([policy_needing(1)]);
    let request = approved_by(&facts, &[ANA]);
    let failed = State::Failed { at: after(10), claim: CLAIM, detail: String::new() };
    let runs = [QueueRun::new(41, failed, "release".into(), None)];
    let is_held = |skipped_at| request.find_queue_position(&runs, &[], noon(), skipped_at, &facts, after(20)).is_held();

    assert!(is_held(None));
    assert!(is_held(Some(after(9))));
    assert!(!is_held(Some(after(10))));
}

#[test]
fn rollback_undoes_a_success_in_staging_and_a_newer_release_does_not() {
    for (next, still_counts) in [(Action::RollbackExecute, false), (Action::ReleaseDeploy, true)] {
        let runs = [success(1, Action::ReleaseDeploy, "1.1"), success(2, next, "other")];
        let mut history = ArtifactHistory::default();
        history.add_runs(STAGING, "1.1", TimeDelta::zero(), &runs);
        assert_eq!(history.runs[&STAGING].succeeded, still_counts, "{next:?}");
    }
}

#[test]
fn rollback_undoes_a_success_also_after_a_failed_attempt_to_deploy_its_artifact() {
    let mut attempt = success(2, Action::ReleaseDeploy, "1.0");
    attempt.result = Some((after(2), false));
    let runs = [success(1, Action::ReleaseDeploy, "1.1"), attempt, success(3, Action::RollbackExecute, "1.0")];

    let mut history = ArtifactHistory::default();
    history.add_runs(STAGING, "1.1", TimeDelta::zero(), &runs);
    assert_eq!((history.runs[&STAGING].number, history.runs[&STAGING].succeeded), (3, false));
}

#[test]
fn release_that_needed_no_approval_can_be_outdated_since_its_opening_once_it_has_waited() {
    let approved = open_request(&org_facts([]));
    assert_eq!((approved.outdatable_since(), approved.outdatable_after_wait()), (None, Some(noon())));
    assert_eq!(open_request(&org_facts([policy_needing(1)])).outdatable_after_wait(), None);
}
