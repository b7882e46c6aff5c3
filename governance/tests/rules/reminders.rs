//! Tests of the two stages of a request that stays pending: the reminder and the escalation.

use crate::rules::fixtures::{
    approved_by, change_member, custom_policy, deactivate, event_kinds, leave_team, only_approvers, open_request,
    org_facts, policy_needing,
};
use chrono::TimeDelta;
use governance::delivery::audience::{Audience, audience};
use governance::event::{EventKind, NotificationKind};
use governance::ids::MemberId;
use governance::organization::action::Actions;
use governance::policy::reminders::{RemindersBody, Stage};
use governance::policy::{Escalation, PolicyBody, Reminders};
use governance::request::ReviewInput;
use governance::request::{DueReminder, Outcome, UpcomingReminder};
use governance::samples::{ANA, BO, CY, DATA, DI, EL, PLATFORM, SECURITY, SRE, noon, production_gate_body, roster};
use governance::{Facts, Policy, Request, StateName, Timestamp};
use std::collections::BTreeSet;

fn hours_after_noon(hours: i64) -> Timestamp {
    noon() + TimeDelta::hours(hours)
}

/// Returns a policy that needs Ana's or Bo's approval, reminds after 4 hours, and escalates to platform after 24.
fn reminder_policy() -> Policy {
    custom_policy(1, |policy| {
        policy.template.approvers = only_approvers(&[ANA, BO]);
        policy.template.reminders = Some(reminders(Some(4), Some((24, PLATFORM))));
    })
}

fn reminders(remind_after: Option<u32>, escalation: Option<(u32, governance::ids::TeamId)>) -> Reminders {
    Reminders { remind_after, escalation: escalation.map(|(after, to)| Escalation { after, to }) }
}

/// Runs the reminder check at each of these hours after noon. Returns the hours that produced events, with their kinds.
fn reminder_events(mut request: Request, facts: &Facts, hours: &[i64]) -> Vec<(i64, Vec<EventKind>)> {
    let mut recorded = Vec::new();
    for hour in hours {
        if let Some(outcome) = request.clone().remind(&facts.roster, hours_after_noon(*hour)) {
            recorded.push((*hour, event_kinds(&outcome)));
            request = outcome.request;
        }
    }
    recorded
}

/// Returns the members who are reminded, and the recipients of each escalation.
fn recipients_of(before: &Request, outcome: &Outcome, facts: &Facts) -> (BTreeSet<MemberId>, Vec<BTreeSet<MemberId>>) {
    let Audience { news, waiting } = audience(Some(before), outcome, &BTreeSet::new(), &BTreeSet::new(), &facts.roster);
    assert!(news.iter().all(|news| news.kind == NotificationKind::Escalated));
    let again = waiting.map(|waiting| {
        assert!(waiting.again);
        waiting.on
    });
    (again.unwrap_or_default(), news.into_iter().map(|news| news.to).collect())
}

#[test]
fn each_stage_fires_once_at_or_after_its_time() {
    let facts = org_facts([reminder_policy()]);
    let (reminded, escalated) = (vec![EventKind::RequestReminded], vec![EventKind::RequestEscalated]);
    let expected = vec![(4, reminded.clone()), (24, escalated.clone())];
    assert_eq!(reminder_events(open_request(&facts), &facts, &[0, 3, 4, 4, 5, 23, 24, 25, 160]), expected);
    assert_eq!(open_request(&facts).remind(&facts.roster, hours_after_noon(4) - TimeDelta::seconds(1)), None);
    // Missed stages fire together at the next check, and only once.
    assert_eq!(reminder_events(open_request(&facts), &facts, &[30, 31]), [(30, [reminded, escalated].concat())]);
}

#[test]
fn no_reminder_for_a_satisfied_policy_or_a_request_that_is_not_pending() {
    let other = custom_policy(1, |policy| {
        policy.id = governance::ids::TemplateId(uuid::Uuid::from_u128(777));
        policy.template.approvers = only_approvers(&[CY]);
    });
    let facts = org_facts([reminder_policy(), other]);
    let request = approved_by(&facts, &[ANA]);
    assert_eq!(request.state.name(), StateName::Pending, "Cy is missing");
    assert_eq!(request.due_reminders(&facts.roster, hours_after_noon(50)), []);
    assert_eq!(request.next_reminder_check(), Some(hours_after_noon(4)), "a member who leaves can change that");
    let mut without = facts.clone();
    deactivate(&mut without, ANA);
    assert_eq!(request.due_reminders(&without.roster, hours_after_noon(4)).len(), 1);

    let facts = org_facts([reminder_policy()]);
    let approved = approved_by(&facts, &[ANA]);
    assert_eq!(
        (approved.due_reminders(&facts.roster, hours_after_noon(5)), approved.next_reminder_check()),
        (Vec::new(), None)
    );
    let expired = open_request(&facts);
    assert_eq!(
        expired.due_reminders(&facts.roster, hours_after_noon(24 * 7)),
        [],
        "it is expired from its deadline on"
    );
}

#[test]
fn next_check_is_in_an_hour_or_at_the_next_stage_if_that_is_sooner() {
    let request = open_request(&org_facts([reminder_policy()]));
    let minutes = |minutes: i64| noon() + TimeDelta::minutes(minutes);
    let (hour, remind, escalate) = (60, 4 * 60, 24 * 60);
    for (now, next) in [
        (0, hour),
        (remind - 20, remind),
        // A reminder whose time passed without firing doesn't hide the escalation.
        (remind, remind + hour),
        (escalate - 20, escalate),
        (escalate - hour, escalate),
        (escalate, escalate + hour),
    ] {
        assert_eq!(request.reminder_recheck_at(minutes(now)), minutes(next), "{now}");
    }
}

#[test]
fn only_members_whose_approval_is_awaited_are_reminded() {
    let two = custom_policy(2, |policy| {
        policy.template.approvers = only_approvers(&[ANA, BO, CY]);
        policy.template.reminders = Some(reminders(Some(4), None));
    });
    let facts = org_facts([two]);
    let request = approved_by(&facts, &[BO]);
    let outcome = request.clone().remind(&facts.roster, hours_after_noon(4)).unwrap();
    assert_eq!(recipients_of(&request, &outcome, &facts), ([ANA, CY].into(), vec![]));
    let sentence = outcome.events()[0].detail.sentence();
    assert!(sentence.starts_with("reminded 2 members to review the request for "), "{sentence}");
    assert_eq!(outcome.request.next_reminder_check(), None, "nothing more is to come");
}

#[test]
fn infeasible_request_skips_the_reminder_but_still_escalates() {
    let mut facts = org_facts([reminder_policy()]);
    let request = open_request(&facts);
    deactivate(&mut facts, ANA);
    deactivate(&mut facts, BO);
    assert_eq!(request.due_reminders(&facts.roster, hours_after_noon(5)), []);
    let steps = request.due_reminders(&facts.roster, hours_after_noon(24));
    assert!(matches!(&steps[..], [DueReminder::Escalate { team: PLATFORM, .. }]), "{steps:?}");
}

#[test]
fn escalation_notifies_active_team_members_except_the_requester() {
    let mut facts = org_facts([reminder_policy()]);
    change_member(&mut facts, EL, |el| {
        el.teams.insert(PLATFORM);
    });
    change_member(&mut facts, DI, |di| {
        di.teams.insert(PLATFORM);
    });
    let request = open_request(&facts);
    deactivate(&mut facts, DI);
    let reminded = request.remind(&facts.roster, hours_after_noon(4)).unwrap().request;
    let outcome = reminded.clone().remind(&facts.roster, hours_after_noon(24)).unwrap();
    assert_eq!(
        recipients_of(&reminded, &outcome, &facts),
        ([].into(), vec![[BO, CY].into()]),
        "Bo could finish it, too"
    );
    let sentence = outcome.events()[0].detail.sentence();
    assert!(sentence.starts_with("escalated the request to platform: still no approval for "), "{sentence}");
    leave_team(&mut facts, CY, PLATFORM);
    let outcome = reminded.clone().remind(&facts.roster, hours_after_noon(24)).unwrap();
    assert_eq!(recipients_of(&reminded, &outcome, &facts).1, [[BO].into()], "who left the team is not of it");
}

#[test]
fn an_escalation_leaves_out_the_owner_of_the_api_token_who_cannot_approve() {
    let facts = org_facts([reminder_policy()]);
    let request = Request { opened_by: Some(DI), ..open_request(&facts) };
    let everyone = |request: &Request| {
        let teams = [SRE, PLATFORM, SECURITY, DATA].into_iter();
        teams.flat_map(|team| request.escalation_recipients(team, &facts.roster)).collect::<BTreeSet<_>>()
    };
    assert!(everyone(&open_request(&facts)).contains(&DI) && !everyone(&request).contains(&DI));
}

#[test]
fn member_reminded_in_the_same_check_gets_no_escalation_notification() {
    let facts = org_facts([reminder_policy()]);
    let request = open_request(&facts);
    let outcome = request.clone().remind(&facts.roster, hours_after_noon(30)).unwrap();
    assert_eq!(recipients_of(&request, &outcome, &facts), ([ANA, BO].into(), vec![[CY].into()]));
}

#[test]
fn several_policies_remind_once_and_escalate_to_each_team_once() {
    let policy = |number: u128, team| {
        custom_policy(1, |policy| {
            policy.id = governance::ids::TemplateId(uuid::Uuid::from_u128(700 + number));
            policy.template.name = format!("Gate {number}");
            policy.template.reminders = Some(reminders(Some(4), Some((8, team))));
        })
    };
    let facts = org_facts([policy(1, SRE), policy(2, SRE), policy(3, SECURITY)]);
    let steps = open_request(&facts).due_reminders(&facts.roster, hours_after_noon(9));
    let names = |policies: &[governance::event::PolicyRef]| policies.iter().map(|policy| policy.name.clone()).collect();
    let actual: Vec<(Option<governance::ids::TeamId>, Vec<String>)> = steps
        .iter()
        .map(|step| match step {
            DueReminder::Remind { policies } => (None, names(policies)),
            DueReminder::Escalate { team, policies } => (Some(*team), names(policies)),
        })
        .collect();
    let all = |numbers: &[u32]| numbers.iter().map(|number| format!("Gate {number}")).collect::<Vec<_>>();
    let expected = [(None, all(&[1, 2, 3])), (Some(SRE), all(&[1, 2])), (Some(SECURITY), all(&[3]))];
    assert_eq!(actual, expected);
    assert_eq!(open_request(&facts).remind(&facts.roster, hours_after_noon(9)).unwrap().request.reminded.len(), 6);
}

#[test]
fn escalation_to_an_empty_or_deleted_team_is_still_recorded() {
    let mut facts = org_facts([custom_policy(1, |policy| {
        policy.template.reminders = Some(reminders(None, Some((2, DATA))));
    })]);
    let sentence_for = |facts: &Facts| {
        let outcome = open_request(facts).remind(&facts.roster, hours_after_noon(2)).unwrap();
        outcome.events()[0].detail.sentence()
    };
    assert!(
        sentence_for(&facts).starts_with("escalated the request to data, where no one could be notified: "),
        "{}",
        sentence_for(&facts)
    );
    let members = facts.roster.members().cloned().collect::<Vec<_>>();
    let teams = facts.roster.teams().filter(|team| team.id != DATA).cloned().collect::<Vec<_>>();
    facts.roster = governance::Roster::new(members, teams, facts.roster.roles().cloned());
    assert!(
        sentence_for(&facts).starts_with("escalated the request to a deleted team, where no one"),
        "{}",
        sentence_for(&facts)
    );
}

#[test]
fn reopening_restarts_the_timer_but_does_not_repeat_a_stage() {
    let mut facts = org_facts([reminder_policy()]);
    let reminded = open_request(&facts).remind(&facts.roster, hours_after_noon(4)).unwrap().request;
    let approved = reminded
        .review(ReviewInput::new(ANA, governance::request::Verdict::Approve), &facts, hours_after_noon(5))
        .unwrap()
        .request;
    assert_eq!(approved.next_reminder_check(), None);
    deactivate(&mut facts, ANA);
    let claim = governance::ids::ClaimId(uuid::Uuid::nil());
    let by = governance::event::Actor::member(EL);
    let decision =
        approved.claim(&facts, by, claim, governance::payloads::payload::digest(None), hours_after_noon(10)).unwrap();
    let reopened = decision.outcome.request;
    assert_eq!((reopened.state.name(), reopened.pending_since()), (StateName::Pending, hours_after_noon(10)));
    assert_eq!(reminder_events(reopened, &facts, &[14, 33, 34, 40]), [(34, vec![EventKind::RequestEscalated])]);
}

#[test]
fn newer_policy_version_repeats_its_stages_without_restarting_the_timer() {
    let mut facts = org_facts([reminder_policy()]);
    let reminded = open_request(&facts).remind(&facts.roster, hours_after_noon(4)).unwrap().request;
    facts.policies.policies[0].version = 2;
    let newer = reminded.reevaluate(&facts, governance::event::Actor::member(DI), hours_after_noon(5)).unwrap().request;
    assert_eq!(newer.next_reminder_check(), Some(hours_after_noon(4)));
    assert_eq!(reminder_events(newer, &facts, &[6, 7, 24])[0], (6, vec![EventKind::RequestReminded]));
}

#[test]
fn upcoming_stage_is_shown_unless_the_request_expires_first() {
    let facts = org_facts([reminder_policy()]);
    let request = open_request(&facts);
    assert_eq!(
        request.upcoming_reminder(&facts.roster, noon()),
        Some(UpcomingReminder { at: hours_after_noon(4), team: None })
    );
    let reminded = request.remind(&facts.roster, hours_after_noon(4)).unwrap().request;
    let next = UpcomingReminder { at: hours_after_noon(24), team: Some(PLATFORM) };
    assert_eq!(reminded.upcoming_reminder(&facts.roster, hours_after_noon(5)), Some(next));
    let late = org_facts([custom_policy(1, |policy| {
        policy.template.reminders = Some(reminders(None, Some((336, PLATFORM))));
    })]);
    assert_eq!(open_request(&late).upcoming_reminder(&late.roster, noon()), None);
    assert_eq!(open_request(&org_facts([policy_needing(1)])).upcoming_reminder(&facts.roster, noon()), None);
}

fn body_with_reminders(remind: Option<i64>, escalate: Option<i64>, to: Option<&str>) -> PolicyBody {
    let reminders = RemindersBody {
        remind_after_hours: remind,
        escalate_after_hours: escalate,
        escalate_to: to.map(str::to_owned),
    };
    PolicyBody { reminders: Some(reminders), ..production_gate_body() }
}

#[test]
fn invalid_reminder_settings_get_field_errors() {
    let (remind, escalate, to) = ("reminders.remindAfterHours", "reminders.escalateAfterHours", "reminders.escalateTo");
    for (written, fields) in [
        (body_with_reminders(Some(1), None, None), vec![]),
        (body_with_reminders(Some(168), Some(169), Some("sre")), vec![]),
        (body_with_reminders(None, Some(336), Some("SRE")), vec![]),
        (body_with_reminders(None, None, None), vec![remind]),
        (body_with_reminders(Some(0), None, None), vec![remind]),
        (body_with_reminders(Some(169), None, None), vec![remind]),
        (body_with_reminders(Some(4), Some(337), Some("SRE")), vec![escalate]),
        (body_with_reminders(Some(4), Some(4), Some("SRE")), vec![escalate]),
        (body_with_reminders(Some(4711), Some(24), Some("SRE")), vec![remind]),
        (body_with_reminders(Some(4711), None, None), vec![remind]),
        (body_with_reminders(Some(4), Some(-1), Some("SRE")), vec![escalate]),
        (body_with_reminders(Some(4), Some(-1), None), vec![escalate, to]),
        (body_with_reminders(Some(4), Some(8), None), vec![to]),
        (body_with_reminders(Some(4), Some(8), Some(" ")), vec![to]),
        (body_with_reminders(Some(4), None, Some("SRE")), vec![escalate]),
        (body_with_reminders(Some(4), Some(8), Some("galaxy")), vec![to]),
    ] {
        let errors = written.check_for_save(&roster(), &Actions::default()).err().unwrap_or_default();
        let found: Vec<_> = errors.0.iter().map(|error| error.field.as_str()).collect();
        assert_eq!(found, fields, "{:?}", written.reminders);
    }
    let typed = r#"{ "name": "Gate", "scope": "project", "reminders": { "remindAfter": 4 } }"#;
    assert!(serde_json::from_str::<PolicyBody>(typed).unwrap_err().to_string().contains("unknown field"));
}

#[test]
fn reminders_appear_at_the_end_of_the_policy_sentence() {
    let sentence_for = |body: PolicyBody| {
        body.check(&roster(), &Actions::default()).unwrap().sentence(
            &roster(),
            &Actions::default(),
            governance::timing::zone::Tz::UTC,
        )
    };
    let both = sentence_for(body_with_reminders(Some(4), Some(24), Some("SRE")));
    let end = "; the requester can't approve; after 4 hours approvers are reminded, after 24 hours SRE is notified.";
    assert!(both.ends_with(end), "{both}");
    assert!(sentence_for(body_with_reminders(Some(1), None, None)).ends_with("; after 1 hour approvers are reminded."));
}

#[test]
fn stage_round_trips_through_its_key() {
    for stage in [Stage::Reminder, Stage::Escalation] {
        assert_eq!(stage.into_str().parse(), Ok(stage));
    }
    assert_eq!("nudge".parse::<Stage>().ok(), None);
}
