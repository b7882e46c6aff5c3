//! Following the advice to archive a policy never weakens protection, also with restricted projects.

use crate::properties::access::{any_access, with_access};
use crate::properties::config;
use crate::properties::world::{MEMBERS, TEAMS, World, any_world};
use governance::authoring::analysis::findings;
use governance::evaluation::ApproverPool;
use governance::ids::TemplateId;
use governance::policy::{Approval, Approvers, Change, ChangeSet, Quorum, ResolveInput};
use governance::reporting::evidence::Evidence;
use governance::samples::binding;
use governance::{Facts, Place, Scope, Timestamp};
use proptest::collection::vec;
use proptest::prelude::*;

pub fn archiving_loses_protection(policy: TemplateId, facts: &Facts, now: Timestamp) -> bool {
    let applied = ChangeSet::from(Change::Archive { policy }).apply(facts).unwrap();
    Evidence::for_changes(&applied, facts, now).iter().any(Evidence::loses_protection)
}

/// Tries every set of approvers on the world's request, and says whether it satisfies all policies.
fn accepted_sets(world: &World, facts: &Facts) -> Vec<bool> {
    let (actions, targets) = ([world.action], [world.target]);
    let input = ResolveInput::new(&actions, &targets, world.at);
    let matched = facts.policies.resolve(&input, &facts.resources, facts.settings.timezone).matched;
    let pool = ApproverPool::for_targets(world.action, &targets, facts);

    let is_accepted = |set: usize| {
        let chosen = || MEMBERS.into_iter().enumerate().filter(|(index, _)| set >> index & 1 == 1);
        let approvals = || chosen().map(|(_, member)| Approval::from(member));
        matched.iter().filter(|one| one.enforced()).all(|one| pool.evaluate(&one.policy, approvals()).satisfied)
    };
    (0..1 << MEMBERS.len()).map(is_accepted).collect()
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn archiving_as_advised_accepts_no_further_approvers(
        mut world in any_world(),
        access in any_access(),
        shapes in vec((1u32..3, any::<bool>(), prop::bool::weighted(0.2), prop::bool::weighted(0.8)), 3),
    ) {
        // Random policies rarely cover each other, so these differ only in their approvals and bindings.
        let facts = &mut world.facts;
        facts.roster = with_access(&facts.roster, access);
        facts.policies.bindings.clear();
        for (index, (min_approvals, names_everyone, requires_team, is_everywhere)) in shapes.into_iter().enumerate() {
            let required_team_ids = TEAMS.into_iter().take(requires_team.into()).collect();
            let quorum = Quorum { min_approvals, required_team_ids, ..Quorum::default() };
            let number = index as u128 + 1;
            let mut policy = governance::samples::policy(number, &format!("Policy {index}"), Scope::Organization, quorum);
            policy.template.approvers = names_everyone.then(|| Approvers { users: MEMBERS.into(), ..Approvers::default() });
            facts.policies.bindings.extend(is_everywhere.then(|| binding(number, &policy, Place::Organization)));
            facts.policies.policies[index] = policy;
        }

        let facts = &world.facts;
        for finding in findings(facts, world.at) {
            if !finding.advice.to_lowercase().contains("archive") {
                continue;
            }
            let policy = TemplateId(finding.policy.id);
            prop_assert!(!archiving_loses_protection(policy, facts, world.at), "{:?}", finding);

            let mut archived = facts.clone();
            archived.policies.bindings.retain(|binding| binding.policy != policy);
            prop_assert_eq!(accepted_sets(&world, &archived), accepted_sets(&world, facts), "{:?}", finding);
        }
    }
}
