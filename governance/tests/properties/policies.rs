//! Property tests that policies round-trip through the editor and through storage.

use crate::properties::config;
use crate::properties::world::{MEMBERS, TEAMS, any_policy, any_roster};
use governance::organization::action::Actions;
use governance::policy::{Policy, PolicyBody};
use governance::{OrgRole, Roster, Team};
use proptest::prelude::*;

/// Adds the missing `MEMBERS` to the roster, so that every member that a policy can name exists.
pub fn with_all_members(roster: &Roster) -> Roster {
    let first = roster.members().next().unwrap().clone();
    let missing = MEMBERS.into_iter().filter(|id| roster.member(*id).is_none());
    let missing =
        missing.map(|id| governance::Member { id, name: id.to_string(), email: id.to_string(), ..first.clone() });
    let members: Vec<_> = roster.members().cloned().chain(missing).collect();
    let teams: Vec<Team> = roster.teams().cloned().collect();
    assert_eq!(teams.len(), TEAMS.len());
    let roles: Vec<OrgRole> = roster.roles().cloned().collect();
    Roster::new(members, teams, roles)
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn template_round_trips_through_the_editor(policy in any_policy(0), roster in any_roster()) {
        let roster = with_all_members(&roster);
        let body = PolicyBody::from_template(&policy.template, &roster);
        prop_assert_eq!(body.check(&roster, &Actions::default()), Ok(policy.template.clone()));
        let saved = body.check_for_save(&roster, &Actions::default());
        prop_assert_eq!(saved.is_err(), policy.template.quorum.asks_for_nothing());
        let sent = serde_json::to_string(&body).unwrap();
        prop_assert_eq!(serde_json::from_str::<PolicyBody>(&sent).unwrap(), body);
    }

    #[test]
    fn policy_round_trips_through_json(policy in any_policy(0)) {
        let stored = serde_json::to_string(&policy).unwrap();
        prop_assert_eq!(serde_json::from_str::<Policy>(&stored).unwrap(), policy);
    }
}
