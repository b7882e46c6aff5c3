//! Tests of single sign-on rules: who can join, and which teams and roles a group grants.

use governance::ids::{OrgRoleId, TeamId};
use governance::organization::single_sign_on::{GroupRule, Joiners, JoiningRule, ProviderIdentity, SignOnRules};
use governance::samples::{ANA, BO, DATA, MEMBER, OWNER, PLATFORM, SRE, TECH_LEAD, roster};
use std::collections::BTreeSet;

const OKTA_ISSUER: &str = "https://acme.okta.example";

fn groups(names: &[&str]) -> BTreeSet<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

fn person<'a>(email: &'a str, groups: &'a BTreeSet<String>) -> ProviderIdentity<'a> {
    ProviderIdentity { issuer: OKTA_ISSUER, email, groups: Some(groups) }
}

fn joining_rule(people: Joiners, role: OrgRoleId) -> JoiningRule {
    JoiningRule { issuer: OKTA_ISSUER.into(), people, role, author: None }
}

fn group_rule(name: &str, teams: &[TeamId], roles: &[OrgRoleId]) -> GroupRule {
    let (teams, roles) = (teams.iter().copied().collect(), roles.iter().copied().collect());
    GroupRule { issuer: OKTA_ISSUER.into(), group: name.into(), teams, roles }
}

#[test]
fn people_can_join_by_exact_email_domain_or_by_group() {
    let rules = SignOnRules {
        joining: vec![
            joining_rule(Joiners::Domain("example.com".into()), MEMBER),
            joining_rule(Joiners::Group("leads".into()), TECH_LEAD),
        ],
        groups: Vec::new(),
    };
    let joins = |email: &str, names: &[&str]| rules.roles_on_join(&person(email, &groups(names)));
    assert_eq!(joins("fi@example.com", &[]), BTreeSet::from([MEMBER]));
    assert_eq!(joins("fi@example.com", &["leads"]), BTreeSet::from([MEMBER, TECH_LEAD]));
    assert_eq!(joins("fi@other.example", &["leads"]), BTreeSet::from([TECH_LEAD]));
    for stranger in ["fi@other.example", "fi@evil-example.com", "fi@example.com.evil.example", "example.com"] {
        assert_eq!(joins(stranger, &["lead"]), BTreeSet::new(), "{stranger}");
    }
    let leads = groups(&["leads"]);
    let elsewhere = ProviderIdentity { issuer: "https://other.example", ..person("fi@example.com", &leads) };
    assert_eq!(rules.roles_on_join(&elsewhere), BTreeSet::new());
}

#[test]
fn deleted_teams_and_roles_are_pruned_and_empty_rules_dropped() {
    let gone = (TeamId(uuid::Uuid::from_u128(998)), OrgRoleId(uuid::Uuid::from_u128(999)));
    let rules = SignOnRules {
        joining: vec![joining_rule(Joiners::Domain("example.com".into()), gone.1)],
        groups: vec![group_rule("sre", &[SRE, gone.0], &[gone.1]), group_rule("old", &[gone.0], &[])],
    };
    let present = SignOnRules { joining: Vec::new(), groups: vec![group_rule("sre", &[SRE], &[])] };
    assert_eq!(rules.without_deleted(&roster()), present);
}

#[test]
fn groups_control_only_the_teams_and_roles_that_the_rules_name() {
    let rules = SignOnRules {
        joining: Vec::new(),
        groups: vec![group_rule("sre", &[SRE], &[TECH_LEAD]), group_rule("data", &[DATA], &[])],
    };
    let people = roster();
    let bo = people.member(BO).unwrap();
    let applied = |names: &[&str]| {
        let after = rules.apply_to_member(bo, &person("bo@example.com", &groups(names)));
        (after.teams, after.roles)
    };
    assert_eq!(applied(&["data", "unknown"]), (BTreeSet::from([PLATFORM, DATA]), BTreeSet::from([MEMBER])));
    assert_eq!(applied(&["sre"]), (BTreeSet::from([SRE, PLATFORM]), BTreeSet::from([MEMBER, TECH_LEAD])));
    assert_eq!(applied(&[]), (BTreeSet::from([PLATFORM]), BTreeSet::from([MEMBER])));
    assert_eq!(rules.managed(OKTA_ISSUER).teams, BTreeSet::from([SRE, DATA]));
    assert_eq!(rules.managed("https://other.example").teams, BTreeSet::new());
}

#[test]
fn a_provider_that_sends_no_groups_changes_nothing() {
    let rules = SignOnRules { joining: Vec::new(), groups: vec![group_rule("sre", &[SRE], &[OWNER])] };
    let people = roster();
    let ana = people.member(ANA).unwrap();
    let without_groups = ProviderIdentity { issuer: OKTA_ISSUER, email: "ana@example.com", groups: None };
    assert_eq!(rules.apply_to_member(ana, &without_groups), *ana);
}
