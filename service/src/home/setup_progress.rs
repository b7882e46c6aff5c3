//! A new organization's progress towards its first approval.

use crate::store::{facts, first_approval};
use crate::{Caller, Error, System};
use governance::evaluation::feasibility;
use governance::ids::MemberId;
use governance::impact::rosters_at;
use governance::policy::approvers::eligible;
use governance::policy::{Binding, Mode};
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::{Facts, Permission, Place, Policy, Roster, Target, names};

/// The setup steps that lead to the first approval, and whether each is done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SetupProgress {
    /// An environment or a cluster exists that a policy can protect.
    pub has_target: bool,
    /// An enforced policy covers an environment or a cluster that exists.
    pub is_protected: bool,
    /// Enough others can approve the caller's requests under all such policies.
    pub has_approvers: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetupStatus {
    pub progress: SetupProgress,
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
const SETUP_PERMISSIONS: [Permission; 3] =
    [Permission::ResourcesManage, Permission::PoliciesManage, Permission::MembersManage];

/// Like [`setup_status`], without the details.
#[operation]
pub async fn setup_progress(system: &System, caller: &Caller) -> Result<Option<SetupProgress>, Error> {
    Ok(setup_status(system, caller).await?.map(|status| status.progress))
}

/// Returns `None` if the caller can't complete any step, or once a person has approved a request.
#[operation]
pub async fn setup_status(system: &System, caller: &Caller) -> Result<Option<SetupStatus>, Error> {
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
        targets.peek().is_some().then(|| (policy, rosters_at(policy, targets, &facts)))
    });
    let in_effect: Vec<(&Policy, Vec<Roster>)> = in_effect.collect();
    let shortages = in_effect
        .iter()
        .flat_map(|(policy, rosters)| rosters.iter().filter_map(|roster| find_shortage(policy, caller.member, roster)));
    let shortage = shortages.max_by_key(|shortage| shortage.missing);
    let progress = SetupProgress {
        has_target: possible_targets(&facts).next().is_some(),
        is_protected: !in_effect.is_empty(),
        has_approvers: !in_effect.is_empty() && shortage.is_none(),
    };
    Ok(Some(SetupStatus { progress, shortage }))
}

fn possible_targets(facts: &Facts) -> impl Iterator<Item = Place> {
    let environments = facts.directory.environments().map(|environment| Place::Environment(environment.id));
    environments.chain(facts.directory.clusters().map(|cluster| Place::Cluster(cluster.id)))
}

fn covered_targets(binding: &Binding, policy: &Policy, facts: &Facts) -> impl Iterator<Item = Target> {
    let (directory, environments) = (&facts.directory, &policy.template.conditions.environments);
    possible_targets(facts).filter_map(move |place| {
        let target = place.target(directory);
        let is_named = |name: &String| {
            directory.is_named(place, name)
                || directory.environment_name(&target).is_some_and(|own| names::same(own, name))
        };
        let is_covered = binding.place.contains_target(&target, directory)
            && (environments.is_empty() || environments.iter().any(is_named));
        is_covered.then_some(target)
    })
}

fn find_shortage(policy: &Policy, requester: MemberId, roster: &Roster) -> Option<ApproverShortage> {
    let reasons = Some(feasibility(policy, Some(requester), roster).reasons).filter(|reasons| !reasons.is_empty())?;
    let approvers: Vec<_> = eligible(policy, Some(requester), roster).map(|(member, _)| member).collect();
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
