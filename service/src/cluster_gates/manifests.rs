//! Permits whose request holds a manifest instead of the changes: a Helm release, or the payload of `countersign run`.
//!
//! A manifest covers a change only if its request has every policy that the change would need. Otherwise an
//! unprotected action would open the door.

use super::enforce::Enforcement;
use super::review::ask_policies;
use super::{denials, draft, way_back};
use crate::blocking::blocking;
use crate::memory::MAX_UNCOUNTED_BYTES;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::permits::{self, Permit, Stage};
use crate::store::cluster_gates::{records, releases};
use crate::store::{Reader, Tx, requests};
use crate::{Error, System};
use admission::{Coverage, Manifest, Release, TOOL_PERMIT_TTL, Usage};
use governance::Action;
use governance::Facts;
use governance::event::Actor;
use governance::gate::GateDecision;
use governance::gate::current_access_scope;
use governance::ids::RequestId;
use governance::visible::one_line;
use governance::{Digest, Request, Target};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The limit on the running requests of one member that a change is compared with.
const MAX_RUNS: u64 = 20;
/// The same for the approved requests that a denial compares it with.
const MAX_APPROVED: u64 = 3;

pub(super) struct ListedRelease {
    pub permit: Permit,
    pub listed: ListedChange,
    pub release: Arc<Release>,
    /// Whether the release covers the change that is being decided.
    pub covers: bool,
    pub is_running: bool,
    pub has_failed: bool,
    /// The paths at which the change differs from it harmlessly.
    tolerated: Vec<String>,
}

pub(super) async fn load_release(
    tx: &Tx,
    system: &System,
    permit: RequestId,
    listed: &ListedChange,
) -> Result<Option<Arc<Release>>, Error> {
    let parse = async {
        let Some(text) = changes::release(tx, permit, &listed.key).await? else { return Ok(None) };
        blocking(move || Some((serde_json::from_str(&text).ok()?, admission::parsed_bytes(text.as_bytes())))).await
    };
    // A release's generated values change when it passes.
    system.store.caches.releases.get(format!("{permit} {} {:?}", listed.key, listed.used_at), parse).await
}

/// Returns the objects of a request's payload. `None` if it isn't a manifest, or is too large.
async fn load_manifest(step: &Enforcement<'_>, id: RequestId) -> Result<Option<Arc<Manifest>>, Error> {
    let parse = async {
        let Some(text) = requests::payload(step.tx, id).await?.map(|payload| payload.text()) else { return Ok(None) };
        let (budget, key) = (step.system.memory(), step.gate.secret_key()?);
        let (needed, max_bytes) = (admission::yaml_bytes(&text) + 2 * text.len(), budget.capacity());
        let memory = budget.reserve_more(&step.asked.memory, needed, Duration::ZERO).await?;
        let parse = move || {
            let manifest = Manifest::parse(&text, &key, max_bytes).ok()?;
            let bytes = manifest.bytes();
            Some((manifest, bytes))
        };
        memory.run(parse).await
    };
    step.system.store.caches.manifests.get(format!("{id} {}", step.blank.cluster), parse).await
}

/// Returns the user's unfinished releases, whether or not they're approved.
pub(super) async fn find_releases(step: &Enforcement<'_>) -> Result<Vec<ListedRelease>, Error> {
    let mut found = Vec::new();
    for (permit, listed) in changes::find_releases(step.tx, &step.blank).await? {
        let is_live = listed.used_at.is_some() && step.is_live(&permit);
        let (is_running, has_failed) = (is_live && listed.succeeded.is_none(), is_live && listed.succeeded.is_some());
        if let Some(release) = load_release(step.tx, step.system, permit.id, &listed).await? {
            let tolerated = release.tolerated_paths(&step.asked.change, &step.gate.settings.free_paths);
            let (covers, tolerated) = (tolerated.is_some(), tolerated.unwrap_or_default());
            found.push(ListedRelease { permit, listed, release, covers, is_running, has_failed, tolerated });
        }
    }
    Ok(found)
}

/// Lists the change under a permit whose payload lacks it, as a release or a sync that has started and will report its
/// end. Returns `false` if one with this identity has started already.
pub(super) async fn start_tool(
    step: &Enforcement<'_>,
    permit: RequestId,
    identity: Digest,
    release: Option<&Release>,
) -> Result<bool, Error> {
    let change = &step.asked.change;
    let key = Digest::compute(format!("started {identity}"));
    let is_new = changes::find(step.tx, permit, key).await?.is_none();
    if is_new {
        let (used_at, reported_by) = (Some(step.now), draft::reporter(change));
        let listed = ListedChange { used_at, reported_by, ..ListedChange::new(key, change.reuse) };
        changes::insert(step.tx, permit, &listed, None, release).await?;
    }
    Ok(is_new)
}

/// Says where the change differs from a release that Helm is deploying.
pub(super) fn release_hint(step: &Enforcement<'_>, releases: &[ListedRelease]) -> Option<String> {
    let (change, mut running) = (&step.asked.change, releases.iter().filter(|found| found.is_running));
    let path = running.find_map(|found| found.release.difference(change, &step.gate.settings.free_paths))?;
    let object = one_line(&format!("{} {}", change.kind, change.object.name), 200);
    Some(t!(cluster_gate.release_differs, object, path = one_line(&path, 200)))
}

/// Says where the change differs from an approved request of its user for the same release or object.
pub(super) async fn approval_hint(step: &Enforcement<'_>, releases: &[ListedRelease]) -> Result<Option<String>, Error> {
    for (id, number) in permits::find_approved(step.tx, &step.blank, MAX_APPROVED).await? {
        let difference = if let Some(tried) = step.asked.change.release() {
            let mut approved = releases.iter().filter(|found| found.permit.id == id);
            approved.find_map(|found| found.release.difference_from(tried))
        } else if releases.iter().any(|found| found.permit.id == id) {
            None
        } else {
            let (text, key) = (step.asked.proposal.payload().text(), step.gate.secret_key()?);
            let tried = Manifest::parse(&text, &key, MAX_UNCOUNTED_BYTES).ok();
            // A hint isn't worth a denial for lack of memory.
            let approved = match load_manifest(step, id).await {
                Err(Error::Busy) => None,
                loaded => loaded?,
            };
            approved.zip(tried).and_then(|(approved, tried)| approved.difference_from(&tried))
        };
        if let Some(difference) = difference {
            return Ok(Some(denials::differs(number, difference)));
        }
    }
    Ok(None)
}

pub(super) async fn passes_in_release(step: &Enforcement<'_>, releases: &[ListedRelease]) -> Result<bool, Error> {
    let (change, targets) = (&step.asked.change, &step.asked.proposal.targets);
    for ListedRelease { permit, release, tolerated, .. } in
        releases.iter().filter(|found| found.covers && found.is_running)
    {
        let request = requests::read(step.tx, Reader::system(permit.organization), permit.id, step.now).await?;
        let Some(actions) = release.required_actions(change, &request.actions()) else { continue };
        // The approvers saw the dangers of the whole release. The object's own include what differs from Helm's records.
        let needed = ask_policies(step.facts, Actor::System, &actions, targets, request.assessment, step.now);
        if missing_policy(&request, &needed, targets, step.facts).is_some() {
            continue;
        }
        let keys = release.usage_keys(change);
        let mut passes = keys.is_empty();
        for key in keys {
            passes = passes || use_object(step, permit.id, key).await?;
        }
        if !passes {
            continue;
        }
        releases::forget_hotfix(step.tx, &step.gate.row, change).await?;
        if !release.is_way_back && !release.retires_record(change) {
            way_back::prepare(step.tx, permit.id, change).await?;
        }
        let paths =
            one_line(&Vec::from_iter(BTreeSet::from_iter(tolerated.iter().map(String::as_str))).join(", "), 1000);
        let text = match paths.is_empty() {
            true => permit.is_access().then(|| change.passed_text()),
            false => Some(t!(cluster_gate.passed_with_additions, change = change.title(), paths)),
        };
        if let Some(text) = text
            && !records::append(step.tx, permit.id, text, step.now).await?
        {
            continue;
        }
        return Ok(true);
    }
    Ok(false)
}

/// Returns the name of a policy that a change needs, and that the request didn't have to satisfy.
pub(super) fn missing_policy<'a>(
    request: &Request,
    needed: &'a GateDecision,
    targets: &BTreeSet<Target>,
    facts: &Facts,
) -> Option<&'a str> {
    let scope = current_access_scope(Action::ManifestApply, &Vec::from_iter(targets.iter().copied()), &facts.directory);
    let mut needed = needed.enforced().map(|matched| &matched.policy);
    let missing = needed.find(|policy| !request.has_policy_within(policy.id, &scope, &facts.roster));
    missing.map(|policy| policy.template.name.as_str())
}

/// The answer of a member's running requests, which apply a manifest or give access.
pub(super) enum RunVerdict {
    Passes,
    /// `hint` says why one that came close doesn't cover the change.
    Denied {
        hint: Option<String>,
    },
}

/// Lets the change pass if it applies an object of a request that its member is running. Each object passes once.
pub(super) async fn try_runs(step: &Enforcement<'_>) -> Result<RunVerdict, Error> {
    let (tx, change, cluster) = (step.tx, &step.asked.change, step.blank.cluster);
    let (mapped, since) = (step.gate.settings.namespaces.values().copied(), step.now - TOOL_PERMIT_TTL);
    let since = step.facts.directory.restore().map_or(since, |restore| since.max(restore.at));
    let mut hint = None;
    for (id, claimed_at) in permits::find_runs(tx, &step.blank, mapped.collect(), since, MAX_RUNS).await? {
        let Some(manifest) = load_manifest(step, id).await? else { continue };
        let coverage = manifest.coverage(change, &change.object.namespace, &step.gate.settings.free_paths);
        if coverage == Coverage::Unlisted {
            continue;
        }
        let request = requests::read(tx, Reader::system(step.blank.organization), id, step.now).await?;
        let number = request.number;
        hint = Some(
            match (coverage, missing_policy(&request, &step.decision, &step.asked.proposal.targets, step.facts)) {
                _ if step.is_frozen_for(request.session.is_some()) => continue,
                _ if !reaches(step, &request, &manifest) => {
                    t!(cluster_gate.run_elsewhere, number, target = request.target_name)
                }
                (_, Some(policy)) => t!(cluster_gate.run_lacks_policy, number, policy),
                (Coverage::Differs(path), None) => t!(cluster_gate.run_differs, number, path = one_line(&path, 200)),
                (Coverage::Covered(position), None) => {
                    if permits::find(tx, step.blank.organization, id).await?.is_none() {
                        let due_at = claimed_at + TOOL_PERMIT_TTL;
                        permits::insert(tx, &Permit { id, stage: Stage::Run, due_at, ..step.blank.clone() }).await?;
                    }
                    if use_object(step, id, Digest::compute(format!("{cluster} {position}"))).await? {
                        return Ok(RunVerdict::Passes);
                    }
                    t!(cluster_gate.run_used, number)
                }
                (Coverage::Unlisted, None) => continue,
            },
        );
    }
    Ok(RunVerdict::Denied { hint })
}

/// Whether a running request reaches the change's namespace. Outside the request's environment, the manifest must name
/// that namespace, because approvers can't see `kubectl --namespace`. A break-glass session must cover it.
fn reaches(step: &Enforcement<'_>, request: &Request, manifest: &Manifest) -> bool {
    let (facts, targets) = (step.facts, Vec::from_iter(step.asked.proposal.targets.iter().copied()));
    let named = request.target.environment;
    let is_reached = |target: &Target| match (target.environment, named) {
        (Some(environment), Some(named)) => environment == named,
        _ => manifest.lists(&step.asked.change, "default"),
    };
    let is_in_session = |id| {
        let session = facts.sessions.find_usable(id, &facts.roster, step.now);
        session.is_some_and(|session| session.grant.covers(request.action, &targets, &facts.directory))
    };
    targets.iter().all(is_reached) && request.session.is_none_or(is_in_session)
}

/// Records the use of a manifest's object. Returns `false` if it's spent, or was applied to another namespace.
pub(super) async fn use_object(step: &Enforcement<'_>, permit: RequestId, key: Digest) -> Result<bool, Error> {
    let change = &step.asked.change;
    let namespace = Some(one_line(&change.object.namespace, 253));
    if let Some(used) = changes::find(step.tx, permit, key).await? {
        return Ok(used.reuse.usage(used.used_at, step.now) == Usage::Repeatable && used.namespace == namespace);
    }
    let used = ListedChange { used_at: Some(step.now), namespace, ..ListedChange::new(key, change.reuse) };
    changes::insert(step.tx, permit, &used, None, None).await?;
    Ok(true)
}
