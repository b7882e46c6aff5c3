//! Tests of single sign-on rules: who can join, and which teams and roles a group grants.

use governance::ids::{OrgRoleId, TeamId};
use governance::samples::{ANA, BO, DATA, MEMBER, OWNER, PLATFORM, SRE, TECH_LEAD, roster};
use governance::single_sign_on::{Described, GroupRule, Joiners, JoiningRule, SignOnRules};
use std::collections::BTreeSet;

const OKTA: &str = "https://acme.okta.example";

fn groups(names: &[&str]) -> BTreeSet<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

fn person<'a>(email: &'a str, groups: &'a BTreeSet<String>) -> Described<'a> {
    Described { issuer: OKTA, email, groups: Some(groups) }
}

fn joining(people: Joiners, role: OrgRoleId) -> JoiningRule {
    JoiningRule { issuer: OKTA.into(), people, role }
}

fn group(name: &str, teams: &[TeamId], roles: &[OrgRoleId]) -> GroupRule {
    let (teams, roles) = (teams.iter().copied().collect(), roles.iter().copied().collect());
    GroupRule { issuer: OKTA.into(), group: name.into(), teams, roles }
}

#[test]
fn people_join_by_their_whole_domain_or_by_a_group() {
    let rules = SignOnRules {
        joining: vec![
            joining(Joiners::Domain("example.com".into()), MEMBER),
            joining(Joiners::Group("leads".into()), TECH_LEAD),
        ],
        groups: Vec::new(),
    };
    let joins = |email: &str, names: &[&str]| rules.joins_with(&person(email, &groups(names)));
    assert_eq!(joins("fi@example.com", &[]), BTreeSet::from([MEMBER]));
    assert_eq!(joins("fi@example.com", &["leads"]), BTreeSet::from([MEMBER, TECH_LEAD]));
    assert_eq!(joins("fi@other.example", &["leads"]), BTreeSet::from([TECH_LEAD]));
    for stranger in ["fi@other.example", "fi@evil-example.com", "fi@example.com.evil.example", "example.com"] {
        assert_eq!(joins(stranger, &["lead"]), BTreeSet::new(), "{stranger}");
    }
    let leads = groups(&["leads"]);
    let elsewhere = Described { issuer: "https://other.example", ..person("fi@example.com", &leads) };
    assert_eq!(rules.joins_with(&elsewhere), BTreeSet::new());
}

#[test]
fn rules_lose_what_is_gone_and_end_where_nothing_is_left() {
    let gone = (TeamId(uuid::Uuid::from_u128(998)), OrgRoleId(uuid::Uuid::from_u128(999)));
    let rules = SignOnRules {
        joining: vec![joining(Joiners::Domain("example.com".into()), gone.1)],
        groups: vec![group("sre", &[SRE, gone.0], &[gone.1]), group("old", &[gone.0], &[])],
    };
    let present = SignOnRules { joining: Vec::new(), groups: vec![group("sre", &[SRE], &[])] };
    assert_eq!(rules.present(&roster()), present);
}

#[test]
fn groups_decide_exactly_what_the_rules_name_and_nothing_else() {
    let rules = SignOnRules {
        joining: Vec::new(),
        groups: vec![group("sre", &[SRE], &[TECH_LEAD]), group("data", &[DATA], &[])],
    };
    let people = roster();
    let bo = people.member(BO).unwrap();
    let applied = |names: &[&str]| {
        let after = rules.applied(bo, &person("bo@example.com", &groups(names)));
        (after.teams, after.roles)
    };
    assert_eq!(applied(&["data", "unknown"]), (BTreeSet::from([PLATFORM, DATA]), BTreeSet::from([MEMBER])));
    assert_eq!(applied(&["sre"]), (BTreeSet::from([SRE, PLATFORM]), BTreeSet::from([MEMBER, TECH_LEAD])));
    assert_eq!(applied(&[]), (BTreeSet::from([PLATFORM]), BTreeSet::from([MEMBER])));
    assert_eq!(rules.managed(OKTA).teams, BTreeSet::from([SRE, DATA]));
    assert_eq!(rules.managed("https://other.example").teams, BTreeSet::new());
}

#[test]
fn a_provider_that_sends_no_groups_changes_nothing() {
    let rules = SignOnRules { joining: Vec::new(), groups: vec![group("sre", &[SRE], &[OWNER])] };
    let people = roster();
    let ana = people.member(ANA).unwrap();
    let silent = Described { issuer: OKTA, email: "ana@example.com", groups: None };
    assert_eq!(rules.applied(ana, &silent), *ana);
}
