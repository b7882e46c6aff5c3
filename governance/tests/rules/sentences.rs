//! Tests of rendering a policy as an English sentence.

use governance::organization::action::Actions;
use governance::policy::draft::{ApproversBody, ConditionsBody, QuorumBody};
use governance::policy::presets::presets;
use governance::policy::{PolicyBody, Template};
use governance::samples::{production_gate_body, roster};
use governance::timing::zone::Tz;

fn policy_sentence(body: &PolicyBody) -> String {
    body.check_for_save(&roster(), &Actions::default()).unwrap().sentence(&roster(), &Actions::default(), Tz::UTC)
}

fn to_strings(names: &[&str]) -> Vec<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

fn quorum_phrase(quorum: QuorumBody) -> String {
    let sentence = policy_sentence(&PolicyBody { quorum, ..production_gate_body() });
    sentence.strip_prefix("Deployments need ").unwrap().split(", at any time").next().unwrap().to_owned()
}

fn sentence_with_conditions(conditions: ConditionsBody) -> String {
    policy_sentence(&PolicyBody { conditions, quorum: QuorumBody::default(), ..production_gate_body() })
}

#[test]
fn policy_renders_as_one_sentence() {
    let body = PolicyBody {
        quorum: QuorumBody {
            min_approvals: 2,
            min_distinct_teams: 2,
            required_team_ids: to_strings(&["SRE"]),
            ..QuorumBody::default()
        },
        conditions: ConditionsBody {
            environments: to_strings(&["production"]),
            weekdays: to_strings(&["mon", "tue", "wed", "thu", "fri"]),
            start_hour: Some(18),
            end_hour: Some(9),
            time_match: Some("all".into()),
            timezone: Some("Europe/Istanbul".into()),
            ..ConditionsBody::default()
        },
        ..production_gate_body()
    };
    assert_eq!(
        policy_sentence(&body),
        "Deployments to production need 2 approvals from 2 different teams, including 1 from SRE, on weekdays \
         18:00–09:00 (Europe/Istanbul); the requester can't approve."
    );
}

#[test]
fn first_three_presets_render_as_expected() {
    let sentences: Vec<String> = presets().iter().take(3).map(|preset| policy_sentence(&preset.body)).collect();
    assert_eq!(
        sentences,
        [
            "Every action except starting break-glass and changing policies needs 2 approvals, including 1 from \
             SRE, at any time; the requester can't approve.",
            "Every action except starting break-glass and changing policies needs 1 approval, at weekends and daily \
             18:00–09:00 (Europe/Istanbul); a reason is required, and the requester can't approve.",
            "Every action in production except starting break-glass and changing policies needs 2 approvals, \
             including 1 from security, at any time; the requester can't approve.",
        ]
    );
}

#[test]
fn quorum_phrase_has_the_counts_and_required_teams_roles_and_members() {
    let quorum = |min_approvals, min_distinct_teams, teams: &[&str], roles: &[&str], users: &[&str]| {
        quorum_phrase(QuorumBody {
            min_approvals,
            min_distinct_teams,
            required_team_ids: to_strings(teams),
            required_org_roles: to_strings(roles),
            required_user_ids: to_strings(users),
        })
    };
    for (actual, expected) in [
        (quorum(1, 0, &[], &[], &[]), "1 approval"),
        (quorum(3, 2, &[], &[], &[]), "3 approvals from 2 different teams"),
        (quorum(0, 2, &[], &[], &[]), "2 approvals from 2 different teams"),
        (quorum(1, 1, &[], &[], &[]), "1 approval from a member of any team"),
        (quorum(1, 0, &["SRE"], &[], &[]), "1 approval from SRE"),
        (quorum(0, 0, &["SRE"], &["tech-lead"], &["Ana"]), "approval from SRE, a tech-lead and Ana"),
        (quorum(2, 0, &["SRE"], &["owner"], &[]), "2 approvals, including 1 from SRE and 1 from an owner"),
    ] {
        assert_eq!(actual, expected);
    }
}

#[test]
fn sentence_lists_the_explicit_approvers() {
    let named = |users: &[&str], teams: &[&str], org_roles: &[&str]| {
        let approvers =
            ApproversBody { users: to_strings(users), teams: to_strings(teams), org_roles: to_strings(org_roles) };
        let quorum = QuorumBody { min_approvals: 2, ..QuorumBody::default() };
        let sentence = policy_sentence(&PolicyBody { approvers: Some(approvers), quorum, ..production_gate_body() });
        sentence.split(", at any").next().unwrap().to_owned()
    };
    assert_eq!(named(&["Ana"], &["SRE"], &["owner"]), "Deployments need 2 approvals from SRE, an owner or Ana");
    assert_eq!(named(&[], &[], &[]), "Deployments need 2 approvals that no one can give");
}

#[test]
fn weekdays_and_hours_are_rendered_in_everyday_words() {
    let phrase = |weekdays: &[&str], hours: Option<(i64, i64)>, any: bool| {
        let sentence = sentence_with_conditions(ConditionsBody {
            weekdays: to_strings(weekdays),
            start_hour: hours.map(|hours| hours.0),
            end_hour: hours.map(|hours| hours.1),
            time_match: Some(if any { "any" } else { "all" }.to_owned()),
            ..ConditionsBody::default()
        });
        sentence.strip_prefix("Deployments need 1 approval, ").unwrap().split("; ").next().unwrap().to_owned()
    };
    for (phrase, expected) in [
        (phrase(&[], None, false), "at any time"),
        (phrase(&["sat", "sun"], None, false), "at weekends (UTC)"),
        (phrase(&["mon", "fri"], None, false), "on Mondays and Fridays (UTC)"),
        (phrase(&[], Some((22, 6)), false), "daily 22:00–06:00 (UTC)"),
        (phrase(&["fri"], Some((22, 6)), false), "on Fridays 22:00–06:00 (UTC)"),
        (phrase(&["fri"], Some((22, 6)), true), "on Fridays and daily 22:00–06:00 (UTC)"),
    ] {
        assert_eq!(phrase, expected);
    }
}

#[test]
fn long_action_list_is_abbreviated_and_a_whole_category_is_named() {
    let actions_phrase = |actions: &[&str]| {
        let sentence = policy_sentence(&PolicyBody { actions: to_strings(actions), ..production_gate_body() });
        sentence.split(" need").next().unwrap().to_owned()
    };
    assert_eq!(actions_phrase(&["release.deploy", "rollback.execute"]), "Deployments and rollbacks");
    assert_eq!(
        actions_phrase(&["release.deploy", "rollback.execute", "token.issue", "cluster.sync", "cluster.scale"]),
        "Deployments, rollbacks, cluster syncs and 2 other actions"
    );
    let cluster = presets()[3].body.actions.clone();
    assert_eq!(actions_phrase(&cluster.iter().map(String::as_str).collect::<Vec<_>>()), "All cluster actions");
}

#[test]
fn a_policy_says_that_approvals_must_be_confirmed() {
    let sentence = policy_sentence(&PolicyBody { require_step_up: true, ..production_gate_body() });
    assert!(sentence.ends_with("; the requester can't approve; approvers must confirm with a passkey or a code."));
}

#[test]
fn a_policy_says_that_pipelines_must_prove_who_started_them() {
    let mut body = production_gate_body();
    body.conditions.unknown_trigger = Some("block-unproved".into());
    assert!(
        policy_sentence(&body).ends_with("; pipelines must prove with an ID token who started them."),
        "{}",
        policy_sentence(&body)
    );
}

#[test]
fn sentence_says_if_the_requester_can_approve() {
    let own: Template = PolicyBody { requester_can_approve: true, ..production_gate_body() }
        .check(&roster(), &Actions::default())
        .unwrap();
    assert!(own.sentence(&roster(), &Actions::default(), Tz::UTC).ends_with("; the requester can approve, too."));
}
