//! Changes that the hooks of an approved Helm release or Argo CD sync make. Neither comes from the request's user.

use super::review::allow;
use super::{GateCaller, access, manifests};
use crate::store::cluster_gates::permits::Stage;
use crate::store::cluster_gates::{changes, records};
use crate::store::organization::facts;
use crate::store::{Reader, requests};
use crate::{Error, System};
use admission::{Answer, ArgoCdAccounts, Change, Proposal};
use governance::gate::GateDecision;
use governance::payloads::change_summary::ChangeSummary;
use governance::{StateName, Target};
use std::collections::BTreeSet;

/// Lets a hook into a protected target only if the Application's running sync was approved for that target. The
/// Application can be in any cluster.
pub(super) async fn decide_sync_hook(
    system: &System,
    gate: &GateCaller,
    user: &str,
    application: &str,
    change: &Change,
    targets: &BTreeSet<Target>,
) -> Result<Answer, Error> {
    let (tx, now) = (system.store.read().await?, system.now());
    for (cluster, settings) in gate.facts.resources.sync_gates() {
        let application = ArgoCdAccounts::for_gate(settings).application_key(application);
        for (permit, _) in changes::find_unreported(&tx, cluster, application).await? {
            let request = requests::read(&tx, Reader::system(permit.organization), permit.id, now).await?;
            let is_running = now < permit.due_at && request.state_at(now) == StateName::Executing;
            // A pipeline's request names only its environment. Its sync was checked for further targets.
            let is_covered = match permit.stage {
                Stage::Run => {
                    changes::proposal(&tx, permit.id).await?.is_some_and(|sync| targets.is_subset(&sync.targets))
                }
                _ => targets.iter().all(|target| request.has_target(target)),
            };
            if is_running && is_covered {
                return Ok(allow());
            }
        }
    }
    let is_remote = user != gate.settings.argocd_account("argocd-application-controller");
    let message = match change.obstacle {
        Some(obstacle) => obstacle.message().to_owned(),
        None if is_remote => t!(cluster_gate.remote_hook_elsewhere, change = change.title()),
        None => t!(cluster_gate.hook_elsewhere, change = change.title()),
    };
    Ok(Answer::Deny { message })
}

/// Lets a change pass, and records it, if a hook of a running release makes it. The release's request must have had the
/// change's targets and policies.
pub(super) async fn passes_as_release_hook(
    system: &System,
    gate: &GateCaller,
    user: &str,
    change: &Change,
    proposal: &Proposal,
    summary: &ChangeSummary,
    decision: &GateDecision,
) -> Result<bool, Error> {
    let is_possible =
        gate.settings.has_tolerances && user.starts_with("system:serviceaccount:") && change.tool.is_none();
    if !is_possible
        || changes::find_running_releases(&system.store.read_autocommit().await?, gate.cluster()).await?.is_empty()
    {
        return Ok(false);
    }
    let (tx, now) = (system.store.write_in(gate.organization()).await?, system.now());
    let facts = facts::load_for_change(&tx, gate.organization()).await?;
    for (permit, listed) in changes::find_running_releases(&tx, gate.cluster()).await? {
        let Some(release) = manifests::load_release(&tx, system, permit.id, &listed).await? else { continue };
        if now >= permit.due_at || !release.hook_users().contains(user) {
            continue;
        }
        let request = requests::read(&tx, Reader::system(permit.organization), permit.id, now).await?;
        let is_unfrozen = match request.session {
            Some(session) => facts.sessions.find_usable(session, &facts.roster, now).is_some(),
            None => decision.violations.iter().all(|violation| violation.schedule.is_some()),
        };
        let is_within_access =
            !permit.is_access() || change.actions.is_subset(&access::load(&tx, permit.id).await?.actions);
        // A pipeline's request names only its environment. Its release was checked for further targets.
        let is_reached = |target: &Target| match permit.stage {
            Stage::Run => release.targets(gate.cluster(), &facts.resources).contains(target),
            _ => request.has_target(target),
        };
        let is_covered = is_unfrozen
            && (!permit.has_caller() || request.state_at(now) == StateName::Executing)
            && is_within_access
            && proposal.targets.iter().all(is_reached)
            && manifests::missing_policy(&request, decision, &proposal.targets, &gate.facts).is_none();
        let mut passed = change.passed(summary);
        passed.text = t!(cluster_gate.passed_as_hook, change = passed.text, user);
        if is_covered && records::append(&tx, permit.id, passed, now).await? {
            return tx.commit().await.map(|()| true);
        }
    }
    Ok(false)
}
