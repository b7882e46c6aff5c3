//! Tests of insights: how wait times are measured, and which approval patterns are flagged.

use chrono::TimeDelta;
use governance::event::{Happening, PolicyRef};
use governance::gate::Gate;
use governance::ids::MemberId;
use governance::insights::{Counts, End, Ended, Period, Told};
use governance::request::{Basis, Verdict};
use governance::samples::{ANA, API, BO, CY, EL, PLATFORM, SRE, noon, production_gate, roster};

/// An event as its offset in seconds after noon, its actor and its content.
type Event = (i64, MemberId, Happening);

fn story(events: &[Event]) -> Vec<Told> {
    let told = |(sequence, (seconds, by, happening)): (i64, &Event)| Told {
        sequence,
        at: noon() + TimeDelta::seconds(*seconds),
        by: Some(*by),
        project: Some(API),
        happening: happening.clone(),
    };
    (1..).zip(events).map(told).collect()
}

fn opened(by: MemberId, gate: Gate) -> Event {
    let opened = Happening::RequestOpened {
        gate,
        policies: vec![PolicyRef::from(&production_gate())],
        observed: Vec::new(),
        reason: String::new(),
        resubmission_of: None,
        triggered_by: None,
    };
    (0, by, opened)
}

fn reviewed(seconds: i64, by: MemberId, verdict: Verdict) -> Event {
    (seconds, by, Happening::RequestReviewed { verdict, comment: String::new(), on_behalf_of: None, confirmed: None })
}

fn approved(seconds: i64, by: MemberId) -> Event {
    (seconds, by, Happening::RequestApproved { basis: Basis::Quorum })
}

/// Returns a request by `requester` that `approver` approved after `seconds`.
fn between(requester: MemberId, approver: MemberId, seconds: i64) -> Ended {
    let review = reviewed(seconds, approver, Verdict::Approve);
    Ended::of(&story(&[opened(requester, Gate::Pending), review, approved(seconds, approver)])).unwrap()
}

#[test]
fn a_request_waits_until_its_first_decision() {
    let events = [
        opened(EL, Gate::Pending),
        reviewed(60, ANA, Verdict::Approve),
        (90, ANA, Happening::ReviewRetracted),
        reviewed(600, BO, Verdict::Approve),
        approved(600, BO),
        (700, BO, Happening::RequestReopened { violations: Vec::new() }),
        approved(800, CY),
    ];
    let ended = Ended::of(&story(&events)).unwrap();
    assert_eq!((ended.end, ended.sequence, ended.seconds, ended.first_review), (End::Approved, 5, 600, Some(60)));
    assert_eq!(ended.reviews.keys().copied().collect::<Vec<_>>(), [BO]);
    assert_eq!(Ended::of(&story(&events[..4])), None, "it waits still");
}

#[test]
fn what_no_one_had_to_decide_does_not_count() {
    for gate in [Gate::Allowed, Gate::Bypassed] {
        assert_eq!(Ended::of(&story(&[opened(EL, gate), approved(0, EL)])), None);
    }
    let skipped = (5, EL, Happening::RequestApproved { basis: Basis::BreakGlass });
    assert_eq!(Ended::of(&story(&[opened(EL, Gate::Pending), skipped])), None);
}

#[test]
fn a_request_counts_for_its_policies_its_project_and_the_teams_that_reviewed() {
    let mut counts = Counts::default();
    counts.add(&between(EL, BO, 1_200), &roster());
    assert_eq!(counts.teams.keys().copied().collect::<Vec<_>>(), [SRE, PLATFORM]);
    assert_eq!(counts.policies[&production_gate().id].decision.count(), 1);
    assert!(counts.projects[&API].review.percentile(50).unwrap().abs_diff(1_200) < 40);
}

#[test]
fn what_was_stored_reads_back_as_it_was() {
    let mut counts = Counts::default();
    counts.add(&between(EL, BO, 5), &roster());
    let text = serde_json::to_string(&counts).unwrap();
    assert_eq!(serde_json::from_str::<Counts>(&text).unwrap(), counts);
    assert_eq!(serde_json::from_str::<Counts>("{}").unwrap(), Counts::default());
}

#[test]
fn people_who_approve_each_others_requests_stand_out_and_so_do_quick_ones() {
    let mut counts = Counts::default();
    for _ in 0..3 {
        counts.add(&between(ANA, BO, 4), &roster());
        counts.add(&between(BO, ANA, 400), &roster());
        // Cy approves for El, but El never approves for Cy.
        counts.add(&between(EL, CY, 400), &roster());
    }
    let quick: Vec<_> = counts.quick().iter().map(|one| (one.member, one.quick, one.approvals)).collect();
    assert_eq!(quick, [(BO, 3, 3)]);
    let pairs = counts.pairs();
    assert_eq!(pairs.len(), 1);
    assert_eq!(pairs[0].sides, [(ANA, 3, 3), (BO, 3, 3)]);
    // Once someone else approves for Ana too, the pair is no longer flagged.
    counts.add(&between(ANA, CY, 400), &roster());
    assert!(counts.pairs().is_empty());
}

#[test]
fn the_steps_of_a_period_follow_each_other_and_are_as_long_as_each_other() {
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
