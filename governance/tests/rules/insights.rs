//! Tests of insights: how wait times are measured, and which approval patterns are flagged.

use chrono::TimeDelta;
use governance::event::{EventDetail, PolicyRef};
use governance::gate::Gate;
use governance::ids::MemberId;
use governance::reporting::insights::{Counts, FinishedWait, HistoryEvent, Period, WaitOutcome};
use governance::request::{Basis, Verdict};
use governance::samples::{ANA, API, BO, CY, EL, noon, production_gate};

/// An event as its offset in seconds after noon, its actor and its content.
type TimedEvent = (i64, MemberId, EventDetail);

fn event_history(events: &[TimedEvent]) -> Vec<HistoryEvent> {
    let to_record = |(sequence, (seconds, by, detail)): (i64, &TimedEvent)| HistoryEvent {
        sequence,
        at: noon() + TimeDelta::seconds(*seconds),
        by: Some(*by),
        project: Some(API),
        detail: detail.clone(),
    };
    (1..).zip(events).map(to_record).collect()
}

fn opened_event(by: MemberId, gate: Gate) -> TimedEvent {
    let opened = EventDetail::RequestOpened {
        gate,
        policies: vec![PolicyRef::from(&production_gate())],
        observed: Vec::new(),
        reason: String::new(),
        resubmission_of: None,
        triggered_by: None,
        options: Default::default(),
        observed_schedules: Vec::new(),
    };
    (0, by, opened)
}

fn reviewed_event(seconds: i64, by: MemberId, verdict: Verdict) -> TimedEvent {
    (
        seconds,
        by,
        EventDetail::RequestReviewed {
            verdict,
            comment: String::new(),
            on_behalf_of: None,
            confirmed: None,
            via: None,
        },
    )
}

fn approved_event(seconds: i64, by: MemberId) -> TimedEvent {
    (seconds, by, EventDetail::RequestApproved { basis: Basis::Quorum })
}

/// Returns a request by `requester` that `approver` approved after `seconds`.
fn approved_request(requester: MemberId, approver: MemberId, seconds: i64) -> FinishedWait {
    let review = reviewed_event(seconds, approver, Verdict::Approve);
    FinishedWait::from_events(&event_history(&[
        opened_event(requester, Gate::Pending),
        review,
        approved_event(seconds, approver),
    ]))
    .unwrap()
}

#[test]
fn wait_time_ends_at_the_first_decision() {
    let events = [
        opened_event(EL, Gate::Pending),
        reviewed_event(60, ANA, Verdict::Approve),
        (90, ANA, EventDetail::ReviewRetracted),
        reviewed_event(600, BO, Verdict::Approve),
        approved_event(600, BO),
        (700, BO, EventDetail::RequestReopened { violations: Vec::new() }),
        approved_event(800, CY),
    ];
    let ended = FinishedWait::from_events(&event_history(&events)).unwrap();
    assert_eq!(
        (ended.end, ended.sequence, ended.seconds, ended.first_review),
        (WaitOutcome::Approved, 5, 600, Some(60))
    );
    assert_eq!(ended.reviews.keys().copied().collect::<Vec<_>>(), [BO]);
    assert_eq!(FinishedWait::from_events(&event_history(&events[..4])), None, "it waits still");
}

#[test]
fn allowed_and_bypassed_requests_are_not_counted() {
    for gate in [Gate::Allowed, Gate::Bypassed] {
        assert_eq!(FinishedWait::from_events(&event_history(&[opened_event(EL, gate), approved_event(0, EL)])), None);
    }
    let skipped = (5, EL, EventDetail::RequestApproved { basis: Basis::BreakGlass });
    assert_eq!(FinishedWait::from_events(&event_history(&[opened_event(EL, Gate::Pending), skipped])), None);
}

#[test]
fn a_request_counts_for_its_policies_and_its_project() {
    let mut counts = Counts::default();
    counts.add(&approved_request(EL, BO, 1_200));
    assert_eq!(counts.policies[&production_gate().id].decision.count(), 1);
    assert!(counts.projects[&API].review.percentile(50).unwrap().abs_diff(1_200) < 40);
}

#[test]
fn counts_round_trip_through_json() {
    let mut counts = Counts::default();
    counts.add(&approved_request(EL, BO, 5));
    let text = serde_json::to_string(&counts).unwrap();
    assert_eq!(serde_json::from_str::<Counts>(&text).unwrap(), counts);
    assert_eq!(serde_json::from_str::<Counts>("{}").unwrap(), Counts::default());
}

#[test]
fn mutual_approvers_and_very_quick_approvals_are_flagged() {
    let mut counts = Counts::default();
    for _ in 0..3 {
        counts.add(&approved_request(ANA, BO, 4));
        counts.add(&approved_request(BO, ANA, 400));
        // Cy approves for El, but El never approves for Cy.
        counts.add(&approved_request(EL, CY, 400));
    }
    let quick: Vec<_> = counts.quick_approvers().iter().map(|one| (one.member, one.quick, one.approvals)).collect();
    assert_eq!(quick, [(BO, 3, 3)]);
    let pairs = counts.mutual_approvers();
    assert_eq!(pairs.len(), 1);
    assert_eq!(pairs[0].sides, [(ANA, 3, 3), (BO, 3, 3)]);
    // Once someone else approves for Ana too, the pair is no longer flagged.
    counts.add(&approved_request(ANA, CY, 400));
    assert!(counts.mutual_approvers().is_empty());
}

#[test]
fn period_is_split_into_contiguous_date_ranges_of_equal_length() {
    let last = noon().date_naive();
    for (period, days) in [(Period::Week, 7), (Period::Month, 28), (Period::Quarter, 91)] {
        let (span, steps) = (period.until(last), period.steps_until(last));
        assert_eq!((span.until - span.from).num_days() + 1, days);
        assert_eq!((steps[0].from, steps.last().unwrap().until), (span.from, last));
        let lengths: Vec<_> = steps.iter().map(|step| step.until - step.from).collect();
        assert!(lengths.iter().all(|length| *length == lengths[0]));
        assert!(steps.windows(2).all(|two| two[0].until.succ_opt() == Some(two[1].from)));
    }
}
