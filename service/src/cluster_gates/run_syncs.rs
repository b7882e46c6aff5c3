//! Lets one sync of Argo CD pass under a running request whose bound command names its Application and commit.
//!
//! The gate can't render a commit. So it believes the payload only of a service account that an admin has allowed.

use super::denials::Hint;
use super::enforce::Enforcement;
use super::manifests::{self, missing_policy};
use super::review::ask_policies;
use super::runs::{Run, RunVerdict};
use super::{draft, syncs};
use crate::Error;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::permits;
use crate::store::requests::bound_inputs;
use crate::store::requests::comparisons;
use crate::store::{Reader, requests};
use admission::{SyncCommand, SyncPlan, Tool};
use governance::event::Actor;
use governance::gate::Gate;
use governance::ids::RequestId;
use governance::payloads::comparison::Comparison;
use governance::payloads::danger::{Assessment, Danger, Dangers, Doubt};
use governance::{Request, Target};
use std::collections::BTreeSet;

/// The limit on the running requests of one account whose commands are read. One matrix can sync many Applications.
const MAX_RUNS: u64 = 500;

pub(super) async fn try_runs(step: &Enforcement<'_>) -> Result<RunVerdict, Error> {
    if syncs::revision(&step.asked.change).is_none() {
        return Ok(RunVerdict::UNRELATED);
    }
    // The Application's destination can be another cluster than the gate's.
    let targets = &step.asked.proposal.targets;
    let clusters = targets.iter().filter_map(|target| target.cluster).collect();
    let environments = targets.iter().filter_map(|target| target.environment).collect();
    let runs = permits::find_runs(step.tx, &step.blank, clusters, environments, step.earliest_run(), MAX_RUNS).await?;
    let mut hint = None;
    let mut without_command = None;
    for (id, claimed_at) in runs {
        let Some(command) = SyncCommand::parse(&bound_inputs::read(step.tx, id).await?.command) else {
            without_command.get_or_insert(id);
            continue;
        };
        if !command.names(&step.asked.change, &step.gate.settings.argocd_namespace) {
            continue;
        }
        let request = read_request(step, id).await?;
        let verdict = if let Some(refusal) = find_refusal(step, &request, &command) {
            RunVerdict::Denied { hint: Some(refusal) }
        } else if let Some(manifest) = manifests::load_manifest(step, id).await? {
            try_sync(&Run { step, id, claimed_at, manifest: &manifest }, &request).await?
        } else {
            RunVerdict::denied(t!(cluster_gate.sync_lacks_manifests, number = request.number))
        };
        let RunVerdict::Denied { hint: own } = verdict else { return Ok(RunVerdict::Passes) };
        hint = hint.or(own);
    }
    if let (None, Some(id)) = (&hint, without_command) {
        let number = read_request(step, id).await?.number;
        return Ok(RunVerdict::denied(t!(cluster_gate.sync_not_named, number)));
    }
    Ok(RunVerdict::Denied { hint })
}

async fn read_request(step: &Enforcement<'_>, id: RequestId) -> Result<Request, Error> {
    requests::read(step.tx, Reader::system(step.blank.organization), id, step.now).await
}

/// Says why the request can't cover the sync, whatever its payload has.
fn find_refusal(step: &Enforcement<'_>, request: &Request, command: &SyncCommand) -> Option<Hint> {
    let number = request.number;
    let account = step.asked.member;
    // An account can also claim a member's request, whose payload that member wrote.
    let author = request.opened_by.unwrap_or(request.requester);
    if author != account || step.facts.roster.service_account(account).is_none() {
        return Some(Hint::Reason(t!(cluster_gate.sync_of_member, number)));
    }
    let change = &step.asked.change;
    let lacks_approval = request.gate == Gate::Allowed && step.decision.gate != Gate::Allowed;
    let was_compared = matches!(&change.tool, Some(Tool::ArgoCd(sync)) if sync.was_compared);
    // No one has read the payload, so it can't vouch for where an uncompared commit lands.
    if lacks_approval && !was_compared && !is_protected_at_own_target(step, request) {
        return Some(Hint::Complete(match command.flags_for_compared(change) {
            Some(flags) => t!(cluster_gate.sync_not_newest, number, flags),
            None => t!(cluster_gate.sync_not_compared, number),
        }));
    }
    if !step.gate.settings.sync_accounts.contains(&account) {
        let name = step.facts.roster.member_name(account);
        return Some(Hint::Reason(t!(cluster_gate.sync_not_allowed, number, name)));
    }
    if lacks_approval {
        return Some(Hint::Reason(t!(cluster_gate.sync_not_approved, number)));
    }
    command.difference(change).map(|path| Hint::Reason(t!(cluster_gate.sync_differs, number, path)))
}

/// Whether the sync would be protected even if it stayed in the request's environment. Another commit doesn't help then.
fn is_protected_at_own_target(step: &Enforcement<'_>, request: &Request) -> bool {
    let Enforcement { asked, facts, now, .. } = step;
    let mut targets = asked.proposal.targets.clone();
    targets.retain(|target| target.environment == request.target.environment);
    let actor = Actor::member(asked.member);
    ask_policies(facts, actor, &asked.proposal.actions, &targets, asked.summary.assessment(), *now).gate
        != Gate::Allowed
}

async fn try_sync(run: &Run<'_>, request: &Request) -> Result<RunVerdict, Error> {
    let Enforcement { asked, facts, blank, now, .. } = run.step;
    let number = request.number;
    let plan = SyncPlan::new(&asked.change, run.manifest, request.assessment.doubt.is_none());
    let Some(targets) = plan.targets(blank.cluster, &facts.resources) else { return Ok(RunVerdict::UNRELATED) };
    let actor = Actor::member(asked.member);
    let actions = Vec::from_iter(asked.proposal.actions.iter().copied().filter(SyncCommand::covers));
    let ask = |assessment| ask_policies(facts, actor, &actions, &targets, assessment, *now);

    // The Application fixes where its objects go, so it only has to deploy to the request's environment.
    let named = request.target.environment;
    let is_other = |target: &&Target| named.is_some() && target.environment.is_some() && target.environment != named;
    if let Some(other) = targets.iter().find(is_other) {
        let other = facts.resources.name(other);
        return Ok(RunVerdict::denied(t!(cluster_gate.sync_elsewhere, number, target = request.target_name, other)));
    }
    let is_own_application = named.is_none() || targets.iter().any(|target| target.environment == named);
    let for_payload = ask(Assessment::certain(request.assessment.dangers));
    if let Some(refusal) = run.refuse(request, &targets, &for_payload, is_own_application) {
        return Ok(refusal);
    }

    let comparison = run.read_comparison().await?;
    let mut assessment = assess_with_removals(request.assessment, comparison.as_ref());
    assessment.dangers |= Dangers::when(plan.prunes(), Danger::Destroy);
    let needed = ask(assessment);
    if let Some(policy) = missing_policy(request, &needed, &targets, facts) {
        return Ok(RunVerdict::denied(t!(cluster_gate.sync_lacks_policy, number, policy)));
    }

    let rests_on_approvals = request.session.is_none() && request.gate != Gate::Allowed;
    if rests_on_approvals && plan.prunes() {
        // A base that succeeded after an approval isn't the one that its approver saw. Nor is one that an overtaken
        // release got only then.
        let caught_up_at = comparisons::caught_up_at(run.step.tx, request.id).await?;
        let was_seen = |one: &&Comparison| {
            let shown_since = one.base.deployed_at.max(caught_up_at.unwrap_or_default());
            request.reviews.iter().all(|review| shown_since < review.at)
        };
        let before = run.load_before(request, comparison.as_ref().filter(was_seen)).await?;
        if let Some(object) = plan.find_unseen_removal(&before) {
            return Ok(RunVerdict::denied(t!(cluster_gate.sync_removes_unseen, object, number)));
        }
    }
    let starts = start(run, request, targets).await?;
    Ok(if starts { RunVerdict::Passes } else { RunVerdict::denied(t!(cluster_gate.sync_used, number)) })
}

/// Adds the dangers of what the release removes, such as a network policy. Without a base, they can be any.
fn assess_with_removals(own: Assessment, comparison: Option<&Comparison>) -> Assessment {
    match comparison {
        // The gate decides on what the cluster gets, so a doubt about the payload concerns every danger.
        _ if own.doubt != Some(Doubt::NoBefore) => own.ruling_out(Dangers::NONE),
        Some(comparison) => {
            let changes = comparison.summary.assessment();
            Assessment::new(own.dangers | changes.dangers, changes.doubt)
        }
        None => Assessment::NOT_READ,
    }
}

/// Uses up the request. Returns `false` if something has passed under it already.
async fn start(run: &Run<'_>, request: &Request, targets: BTreeSet<Target>) -> Result<bool, Error> {
    let Enforcement { tx, asked, now, .. } = run.step;
    run.start_permit(request).await?;
    if !changes::list(tx, run.id).await?.is_empty() {
        return Ok(false);
    }
    run.spend_objects(&Vec::from_iter(0..run.manifest.count())).await?;
    // Under its own digest, the sync can repeat after a conflict. Its hooks are checked against these targets.
    let change = &asked.change;
    let blank = ListedChange::new(change.digest(), change.reuse);
    let listed = ListedChange { used_at: Some(*now), reported_by: draft::reporter(change), ..blank };
    let mut proposal = asked.proposal.clone();
    proposal.targets = targets;
    changes::insert(tx, run.id, &listed, Some(&proposal), None).await?;
    Ok(true)
}
