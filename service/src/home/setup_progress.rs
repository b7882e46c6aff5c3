//! A new organization's progress towards its first approval.

use crate::store::organization::{facts, first_approval};
use crate::{Caller, Error, System};
use governance::evaluation::ApproverPool;
use governance::gate::BindingPools;
use governance::ids::MemberId;
use governance::policy::{Binding, Mode};
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::{Facts, Permission, Place, Policy, Target};

/// The setup steps that lead to the first approval, and whether each is done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetupProgress {
    /// An environment or a cluster exists that a policy can protect.
    pub has_target: bool,
    /// An enforced policy covers an environment or a cluster that exists.
    pub is_protected: bool,
    /// Enough others can approve the caller's requests under all such policies.
    pub has_approvers: bool,
    /// The policy that lacks the most approvers for the caller's requests, if any does.
    pub shortage: Option<ApproverShortage>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApproverShortage {
    pub policy: Ref,
    /// The number of approvals that the policy needs.
    pub required: usize,
    /// The number of further approvers needed to reach `required`. 0 if only a team, a role or a person is missing.
    pub missing: usize,
    /// The required teams that have no approver.
    pub teams: Vec<Ref>,
    /// Whether the policy lets everyone approve who can review, so that any invited member counts.
    pub is_open: bool,
    /// Phrases such as "needs 1 more member of SRE".
    pub reasons: Vec<String>,
}

/// Members with any of these permissions can complete a setup step.
pub(super) const SETUP_PERMISSIONS: [Permission; 3] =
    [Permission::ResourcesManage, Permission::PoliciesManage, Permission::MembersManage];

/// Returns `None` if the caller can't complete any step, or once a person has approved a request.
#[operation]
pub async fn setup_progress(system: &System, caller: &Caller) -> Result<Option<SetupProgress>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    let permissions = tx.permissions(caller).await?;
    let organization = caller.organization;
    if !SETUP_PERMISSIONS.iter().any(|needed| permissions.contains(needed))
        || first_approval::exists(&tx, organization).await?
    {
        return Ok(None);
    }
    let facts = facts::load(&tx, organization).await?;
    let enforced = facts.policies.bindings.iter().filter(|binding| binding.mode == Mode::Enforce);
    let in_effect = enforced.filter_map(|binding| {
        let policy = facts.policies.policy(binding.policy)?;
        let mut targets = covered_targets(binding, policy, &facts).peekable();
        targets
            .peek()
            .is_some()
            .then(|| (policy, BindingPools::at_targets(&policy.template, targets, &facts.roster, &facts.resources)))
    });
    let in_effect: Vec<(&Policy, BindingPools)> = in_effect.collect();
    let shortages = in_effect.iter().filter_map(|(policy, pools)| total_shortage(policy, pools, caller.member));
    let shortage = shortages.max_by_key(|shortage| shortage.missing);
    Ok(Some(SetupProgress {
        has_target: possible_targets(&facts).next().is_some(),
        is_protected: !in_effect.is_empty(),
        has_approvers: !in_effect.is_empty() && shortage.is_none(),
        shortage,
    }))
}

fn possible_targets(facts: &Facts) -> impl Iterator<Item = Place> {
    let environments = facts.resources.environments().map(|environment| Place::Environment(environment.id));
    environments.chain(facts.resources.clusters().map(|cluster| Place::Cluster(cluster.id)))
}

pub(super) fn covered_targets(binding: &Binding, policy: &Policy, facts: &Facts) -> impl Iterator<Item = Target> {
    let (resources, environments) = (&facts.resources, &policy.template.conditions.environments);
    possible_targets(facts).filter_map(move |place| {
        let target = place.target(resources);
        let is_named = |name: &String| resources.is_named(place, name) || resources.has_environment_name(&target, name);
        let is_covered = binding.place.contains_target(&target, resources)
            && (environments.is_empty() || environments.iter().any(is_named));
        is_covered.then_some(target)
    })
}

/// Adds up what the teams of a policy's projects lack.
fn total_shortage(policy: &Policy, pools: &BindingPools, requester: MemberId) -> Option<ApproverShortage> {
    let each = pools.pools().filter_map(|pool| find_shortage(policy, &pool.clone().requested_by(requester)));
    let each = Vec::from_iter(each);
    let of_teams: usize = each.iter().filter(|one| !one.is_open).map(|one| one.missing).sum();
    let largest = each.into_iter().max_by_key(|one| one.missing)?;
    Some(ApproverShortage { missing: largest.missing.max(of_teams), ..largest })
}

fn find_shortage(policy: &Policy, pool: &ApproverPool) -> Option<ApproverShortage> {
    let roster = pool.roster();
    let reasons = Some(pool.feasibility(policy).reasons).filter(|reasons| !reasons.is_empty())?;
    let approvers: Vec<_> = pool.eligible(policy).map(|(member, _)| member).collect();
    let quorum = &policy.template.quorum;
    let teams = quorum.required_team_ids.iter().filter(|team| approvers.iter().all(|one| !one.teams.contains(team)));
    let required = quorum.min_approvals as usize;
    Some(ApproverShortage {
        policy: Ref::new(policy.id.0, &policy.template.name),
        required,
        missing: required.saturating_sub(approvers.len()),
        teams: teams.map(|team| Ref::new(team.0, roster.team_name(*team))).collect(),
        is_open: policy.template.approvers.is_none() && !roster.is_narrowed(),
        reasons,
    })
}
