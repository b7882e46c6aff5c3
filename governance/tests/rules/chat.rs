//! Tests of deciding in Slack (docs/reference/rules.md, section 7).

use crate::rules::fixtures::{custom_policy, open_request, org_facts, state};
use governance::event::Actor;
use governance::ids::{MemberId, TemplateId};
use governance::payloads::change_summary::{ChangeSummary, PayloadFormat, SummaryLine};
use governance::payloads::danger::{Danger, Dangers, Doubt};
use governance::request::ReviewInput;
use governance::request::{Admission, ChatContext, ChatObstacle, ChatRefusal, Outcome, ReviewChannel, Verdict};
use governance::samples::{ANA, BO, DI, noon};
use governance::timing::options::RequestOptions;
use governance::{Facts, Policy, Refusal, Request, StateName};
use uuid::Uuid;

const CLEAR: ChatContext = ChatContext {
    requires_second_factor: false,
    shows_all_dangers: true,
    has_bound_command: false,
    has_objections: false,
};

fn chat_policy(count: u32) -> Policy {
    custom_policy(count, |policy| policy.template.allow_chat_approval = true)
}

fn approve(request: Request, facts: &Facts, by: MemberId) -> Result<Outcome, ChatRefusal> {
    request.review_in_chat(facts, by, Verdict::Approve, "", CLEAR, noon())
}

#[test]
fn review_counts_and_says_that_it_came_from_slack() {
    let facts = org_facts([chat_policy(1)]);
    let outcome = approve(open_request(&facts), &facts, ANA).unwrap();
    assert_eq!(
        (state(&outcome.request), outcome.request.reviews[0].via),
        (StateName::Approved, Some(ReviewChannel::Slack))
    );
    assert!(outcome.events()[0].detail.sentence().ends_with(" in Slack"));
    assert_eq!(serde_json::to_value(&outcome.events()[0].detail).unwrap()["detail"]["via"], "slack");
}

#[test]
fn ordinary_rules_still_apply() {
    let facts = org_facts([chat_policy(1)]);
    let request = open_request(&facts);
    assert_eq!(approve(request.clone(), &facts, request.requester), Err(ChatRefusal::Rule(Refusal::NotEligible)));
    let approved = approve(request, &facts, ANA).unwrap().request;
    assert_eq!(approve(approved.clone(), &facts, ANA), Err(ChatRefusal::Rule(Refusal::AlreadyReviewed)));
    assert_eq!(approve(approved, &facts, BO), Err(ChatRefusal::Rule(Refusal::Closed(StateName::Approved))));
}

#[test]
fn obstacles_stop_approving_and_some_stop_rejecting() {
    let other = Policy { id: TemplateId(Uuid::from_u128(99)), ..custom_policy(1, |_| ()) };
    let mut step_up = chat_policy(1);
    step_up.template.require_step_up = true;
    let cases = [
        (vec![chat_policy(1), other], CLEAR, None, ChatObstacle::NotAllowed, false),
        (
            vec![chat_policy(1)],
            ChatContext { requires_second_factor: true, ..CLEAR },
            None,
            ChatObstacle::SecondFactor,
            false,
        ),
        (
            vec![chat_policy(1)],
            ChatContext { has_bound_command: true, ..CLEAR },
            None,
            ChatObstacle::BoundCommand,
            true,
        ),
        (vec![step_up], CLEAR, None, ChatObstacle::StepUp, true),
        (vec![chat_policy(1)], CLEAR, Some(7), ChatObstacle::Superseded(7), true),
        (
            vec![chat_policy(1)],
            ChatContext { shows_all_dangers: false, ..CLEAR },
            None,
            ChatObstacle::HiddenDangers,
            true,
        ),
        (vec![chat_policy(1)], ChatContext { has_objections: true, ..CLEAR }, None, ChatObstacle::Objections, true),
    ];
    for (policies, context, newer, obstacle, can_reject) in cases {
        let facts = org_facts(policies);
        let mut request = open_request(&facts);
        request.superseded_by = newer.map(|number| (request.id, number));
        let review = |verdict| request.clone().review_in_chat(&facts, ANA, verdict, "No", context, noon());
        assert_eq!(review(Verdict::Approve), Err(ChatRefusal::Obstacle(obstacle)));
        assert_eq!(review(Verdict::Reject).is_ok(), can_reject, "{obstacle:?}");
    }
}

#[test]
fn further_actions_or_targets_and_a_secret_artifact_stop_approving() {
    let facts = org_facts([chat_policy(1)]);
    let plain = open_request(&facts);
    let with_artifact = |name: &str| {
        let options = RequestOptions { artifact: Some(name.to_owned()), ..RequestOptions::default() };
        Request { options, ..plain.clone() }
    };
    let with_actions = |other_actions| Request { admission: Some(Admission { other_actions }), ..plain.clone() };
    let image = format!("registry.example/shop/api:1.5.1@sha256:{}", "0123456789abcdef".repeat(4));
    let cases = [
        (with_artifact(&image), false),
        (with_artifact("https://files.example/api-1.5.1.tgz"), false),
        (with_artifact("https://ci:hunter2secret@files.example/api.tgz"), true),
        (with_artifact("https://files.example/api.tgz?sig=abc"), true),
        (with_actions(Vec::new()), false),
        (with_actions(vec![plain.action]), true),
        (Request { touches: [plain.target].into(), ..plain.clone() }, true),
    ];
    for (request, is_hidden) in cases {
        let obstacle = |verdict| request.chat_obstacle(ANA, verdict, CLEAR, &facts.roster);
        assert_eq!(obstacle(Verdict::Approve), is_hidden.then_some(ChatObstacle::HiddenDetails), "{request:?}");
        assert_eq!(obstacle(Verdict::Reject), None);
    }
}

#[test]
fn approvals_from_slack_end_if_a_newer_version_forbids_them() {
    let facts = org_facts([chat_policy(3)]);
    let request = approve(open_request(&facts), &facts, ANA).unwrap().request;
    let request = request.review(ReviewInput::new(BO, Verdict::Approve), &facts, noon()).unwrap().request;
    let mut later = facts.clone();
    let policy = &mut later.policies.policies[0];
    (policy.version, policy.template.allow_chat_approval) = (2, false);
    let reviews = request.reevaluate(&later, Actor::member(DI), noon()).unwrap().request.reviews;
    assert_eq!(reviews.iter().map(|review| review.by).collect::<Vec<_>>(), [BO]);
}

#[test]
fn summary_shows_all_dangers_only_if_none_is_left_out_cut_or_unknown() {
    let line =
        |dangers: Dangers| SummaryLine { text: "DROP TABLE orders".into(), dangers, line: "L1".into(), count: 1 };
    let (dangerous, harmless) = (line(Danger::Destroy.into()), line(Dangers::NONE));
    let shows = |lines: &[&SummaryLine], more, doubt, max_chars| {
        let summary = ChangeSummary {
            format: PayloadFormat::Sql,
            headline: String::new(),
            counts: Default::default(),
            dangers: Danger::Destroy.into(),
            doubt,
            notes: Vec::new(),
            lines: lines.iter().copied().cloned().collect(),
            more,
        };
        summary.shows_all_dangers(2, max_chars)
    };
    assert!(shows(&[&dangerous, &dangerous, &harmless], 40, Some(Doubt::NoBefore), 100));
    assert!(!shows(&[&dangerous, &dangerous, &dangerous], 0, None, 100), "one line is left out");
    assert!(!shows(&[&dangerous], 1, None, 100), "an unlisted change can be dangerous");
    assert!(!shows(&[&dangerous], 0, None, 20), "the line is cut");
    assert!(
        !shows(&[&SummaryLine { count: 4, ..dangerous.clone() }], 0, None, 100),
        "the line only counts some changes"
    );
    assert!(!shows(&[&harmless], 0, None, 100), "no line has the danger");
    assert!(!shows(&[&dangerous], 0, Some(Doubt::Unreadable), 100));
}
