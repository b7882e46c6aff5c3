//! Approved access. Its claim starts a permit that lists no change, and passes any of the named actions.

use super::denials::Hint;
use super::enforce::Enforcement;
use super::manifests;
use super::review::ask_policies;
use super::runs::RunVerdict;
use crate::store::cluster_gates::passes;
use crate::store::cluster_gates::permits::{self, ACCESS_HOLDER, Permit, Stage};
use crate::store::cluster_gates::records::{self, MAX_RECORDS};
use crate::store::{Reader, Tx, requests};
use crate::{Caller, Error};
use admission::{Proposal, Release};
use chrono::TimeDelta;
use governance::event::Actor;
use governance::gate::Gate;
use governance::ids::RequestId;
use governance::request::Access;
use governance::{Action, Request, StateName, Target, Timestamp};
use std::collections::BTreeSet;

/// A denial looks this far back for a request for access.
const MAX_HINT_AGE: TimeDelta = TimeDelta::days(1);
/// It mentions the end of an access for this long.
const ENDED_HINT_TIME: TimeDelta = TimeDelta::minutes(15);

pub(crate) async fn load(tx: &Tx, id: RequestId) -> Result<Access, Error> {
    let access = requests::payload(tx, id).await?.and_then(|payload| Access::from_payload(&payload)?.ok());
    access.ok_or_else(|| Error::internal("a request for access has no valid payload"))
}

/// Starts the access of a request that the caller has just claimed.
pub(crate) async fn start(tx: &Tx, caller: &Caller, request: &Request, now: Timestamp) -> Result<(), Error> {
    let permit = Permit {
        id: request.id,
        organization: caller.organization,
        cluster: request.target.cluster.ok_or_else(|| Error::internal("a request for access has no cluster"))?,
        holder: ACCESS_HOLDER.to_owned(),
        member: caller.member,
        stage: Stage::Claimed,
        is_break_glass: request.session.is_some(),
        size: 0,
        count: 0,
        due_at: now + TimeDelta::minutes(load(tx, request.id).await?.minutes.into()),
    };
    permits::insert(tx, &permit).await
}

/// Says so if the member's access has yet to start, or has just ended, and would cover the change.
pub(super) async fn idle_hint(step: &Enforcement<'_>) -> Result<Option<String>, Error> {
    let Some(id) = permits::find_last_access(step.tx, &step.blank, step.now - MAX_HINT_AGE).await? else {
        return Ok(None);
    };
    let request = requests::read(step.tx, Reader::system(step.blank.organization), id, step.now).await?;
    let Proposal { actions, targets, .. } = &step.asked.proposal;
    if !actions.iter().all(|action| request.actions().contains(action))
        || !targets.iter().any(|target| request.has_target(target))
    {
        return Ok(None);
    }
    let is_recent = step.now - request.state_since(step.now) < ENDED_HINT_TIME;
    let number = request.number;
    Ok(match request.state_at(step.now) {
        StateName::Approved => Some(t!(cluster_gate.access_not_started, number)),
        StateName::Succeeded | StateName::Failed if is_recent => Some(t!(cluster_gate.access_has_ended, number)),
        _ => None,
    })
}

/// Returns the command for access under which a Helm release finishes, if repeating it can't help. `actions` are its own.
pub(super) fn command_for(step: &Enforcement<'_>, release: &Release, actions: &[Action]) -> String {
    let (cluster, resources) = (step.blank.cluster, &step.facts.resources);
    // After a failed try, any release can scale and delete.
    let further = actions.iter().chain(&[Action::ClusterScale, Action::ResourceDelete]);
    let further = BTreeSet::from_iter(further.filter(|action| **action != Action::ManifestApply));
    let allow = Vec::from_iter(further.into_iter().map(Action::key)).join(",");
    let whole_cluster = Target { cluster: Some(cluster), ..Target::ORGANIZATION };
    let target = match Vec::from_iter(release.targets(cluster, resources))[..] {
        [only] if only.environment.is_some() => {
            let environment = Target { cluster: None, ..only };
            let flag = format!("--environment {}", resources.name(&environment).replace(" / ", "/"));
            let is_ambiguous = Access::locate(environment, resources).is_err();
            if is_ambiguous { format!("{flag} --cluster {}", resources.name(&whole_cluster)) } else { flag }
        }
        _ => format!("--cluster {}", resources.name(&whole_cluster)),
    };
    format!("countersign run --access 30m --action manifest.apply --allow {allow} {target} -- helm …")
}

/// Lets the change pass and records it, if one of its member's running accesses covers it.
pub(super) async fn try_accesses(step: &Enforcement<'_>, accesses: &[Permit]) -> Result<RunVerdict, Error> {
    let (change, proposal, mut hint) = (&step.asked.change, &step.asked.proposal, None);
    // Freezes and closed schedules hold, and break-glass keeps its own record.
    for permit in accesses.iter().filter(|_| matches!(step.decision.gate, Gate::Pending | Gate::Allowed)) {
        let request = requests::read(step.tx, Reader::system(permit.organization), permit.id, step.now).await?;
        let (access, number) = (load(step.tx, permit.id).await?, request.number);
        let is_outside = |target: &&Target| {
            let (targets, assessment) = (BTreeSet::from([**target]), step.asked.summary.assessment());
            !request.has_target(target)
                && ask_policies(step.facts, Actor::System, &proposal.actions, &targets, assessment, step.now).gate
                    != Gate::Allowed
        };
        hint = Some(if let Some(outside) = proposal.targets.iter().find(is_outside) {
            t!(cluster_gate.access_elsewhere, number, target = step.facts.resources.name(outside))
        } else if let Some(action) = proposal.actions.iter().find(|action| !access.actions.contains(action)) {
            t!(cluster_gate.access_lacks_action, number, action)
        } else if let Some(policy) =
            manifests::missing_policy(&request, &step.decision, &step.asked.proposal.targets, step.facts)
        {
            t!(cluster_gate.access_lacks_policy, number, policy)
        } else if records::append(step.tx, permit.id, step.asked.passed(), step.now).await? {
            passes::record(step.tx, permit.organization, permit.id, &proposal.targets, step.now).await?;
            if change.release().is_some() || super::syncs::revision(change).is_some() {
                manifests::start_tool(step, permit.id, change.digest(), change.release()).await?;
            }
            return Ok(RunVerdict::Passes);
        } else {
            t!(cluster_gate.access_full, number, max = MAX_RECORDS)
        });
    }
    Ok(RunVerdict::Denied { hint: hint.map(Hint::Reason) })
}
