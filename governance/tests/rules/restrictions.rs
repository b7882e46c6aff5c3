//! Who approves and reads in restricted clusters.

use super::fixtures::{approved_by, open_request, org_facts, policy_needing};
use governance::gate::BindingPools;
use governance::organization::grants::Resource;
use governance::request::{ReadLimit, RequestInput};
use governance::samples::{self, ANA, CY, DI, EU_1, MEMBER, PLATFORM, SRE, noon};
use governance::{Action, Facts, Request, Roster, Target};
use serde_json::json;

const CLUSTER: Target = Target { project: None, environment: None, cluster: Some(EU_1) };

fn with_cluster_for_sre(facts: &Facts) -> Roster {
    let access = json!({ "mode": "restricted", "grants": [{ "to": { "team": SRE }, "level": "request" }] });
    facts.roster.clone().with_access([(Resource::from(EU_1), serde_json::from_value(access).unwrap())])
}

fn open_sync(facts: &Facts) -> Request {
    let input = RequestInput { action: Action::ClusterSync, target: CLUSTER, ..samples::request_input() };
    Request::open(input, facts, noon()).unwrap().request
}

#[test]
fn approval_counts_in_a_restricted_cluster_only_if_its_people_gave_it() {
    let policy = policy_needing(1);
    let facts = org_facts([policy.clone()]);
    let roster = with_cluster_for_sre(&facts);
    let cluster = open_sync(&facts).access_scope();

    assert!(approved_by(&facts, &[ANA]).has_policy_within(policy.id, &cluster, &roster));
    assert!(!approved_by(&facts, &[DI]).has_policy_within(policy.id, &cluster, &roster));

    let pending = open_request(&facts);
    assert!(pending.has_policy_within(policy.id, &pending.access_scope(), &roster));
}

#[test]
fn policy_counts_the_approvers_of_the_targets_that_it_covers() {
    let policy = policy_needing(1);
    let facts = org_facts([policy.clone()]);
    assert_eq!(BindingPools::new(&policy, &facts).count_eligible(&policy), 5);

    let roster = with_cluster_for_sre(&facts);
    let mut of_syncs = policy;
    of_syncs.template.actions = [Action::ClusterSync].into();
    let pools = BindingPools::at_targets(&of_syncs.template, [CLUSTER], &roster, &facts.resources);
    assert_eq!(pools.count_eligible(&of_syncs), 2);
}

#[test]
fn policy_can_name_a_reader_of_a_private_cluster_by_their_id_team_or_role() {
    let private = serde_json::from_value(json!({ "mode": "private", "grants": [] })).unwrap();
    let roster = samples::roster().with_access([(Resource::from(EU_1), private)]);
    let limit = ReadLimit::for_member(CY, &roster).unwrap();
    assert_eq!(limit.ids_in_policies(), [CY.0, PLATFORM.0, MEMBER.0].into());
}

#[test]
fn request_in_a_private_cluster_is_hidden_from_those_without_a_part_in_it() {
    let facts = org_facts([]);
    let sync = open_sync(&facts);
    let private = serde_json::from_value(json!({ "mode": "private", "grants": [] })).unwrap();
    let roster = facts.roster.with_access([(Resource::from(EU_1), private)]);

    assert!(!ReadLimit::for_member(CY, &roster).unwrap().allows(&sync));
    assert!(ReadLimit::for_member(sync.requester, &roster).unwrap().allows(&sync));
}

#[test]
fn secrets_are_hidden_from_outsiders_also_in_an_open_cluster() {
    let facts = org_facts([]);
    let sync = open_sync(&facts);
    assert!(!sync.can_reveal_secrets(CY, &facts.roster));
    assert!(sync.can_reveal_secrets(sync.requester, &facts.roster));
}
