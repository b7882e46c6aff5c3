//! Permits whose request holds a manifest instead of the changes: a Helm release, or the payload of `countersign run`.
//!
//! A manifest covers a change only if its request has every policy that the change would need. Otherwise an
//! unprotected action would open the door.

use super::denials::{self, Hint};
use super::enforce::Enforcement;
use super::review::ask_policies;
use super::{access, draft, way_back};
use crate::blocking::blocking;
use crate::memory::MAX_UNCOUNTED_BYTES;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::permits::{self, Permit};
use crate::store::cluster_gates::{records, releases};
use crate::store::{Reader, Tx, requests};
use crate::{Error, System};
use admission::{Manifest, Release, Terms, Usage};
use governance::Action;
use governance::Facts;
use governance::event::Actor;
use governance::gate::GateDecision;
use governance::gate::current_access_scope;
use governance::ids::RequestId;
use governance::payloads::danger::Dangers;
use governance::support::visible::one_line;
use governance::{Digest, Request, Target};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The limit on the approved requests of one member that a denial compares a change with.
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
pub(super) async fn load_manifest(step: &Enforcement<'_>, id: RequestId) -> Result<Option<Arc<Manifest>>, Error> {
    let parse = async {
        let Some(payload) = requests::payload(step.tx, id).await? else { return Ok(None) };
        parse_manifest(step, payload.text()).await
    };
    step.system.store.caches.manifests.get(format!("{id} {}", step.blank.cluster), parse).await
}

/// Returns the objects, and the memory that they take.
pub(super) async fn parse_manifest(step: &Enforcement<'_>, text: String) -> Result<Option<(Manifest, usize)>, Error> {
    let (budget, key) = (step.system.memory(), step.gate.secret_key()?);
    let (needed, max_bytes) = (admission::yaml_bytes(&text) + 2 * text.len(), budget.capacity());
    let memory = budget.reserve_more(&step.asked.memory, needed, Duration::ZERO).await?;
    let parse = move || {
        let manifest = Manifest::parse(&text, &key, max_bytes).ok()?;
        let bytes = manifest.bytes();
        Some((manifest, bytes))
    };
    memory.run(parse).await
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

/// Says why a release that Helm is deploying doesn't cover the change, and what helps.
pub(super) async fn release_hint(step: &Enforcement<'_>, releases: &[ListedRelease]) -> Result<Option<Hint>, Error> {
    let change = &step.asked.change;
    let object = one_line(&format!("{} {}", change.kind, change.object.name), 200);
    for ListedRelease { permit, release, .. } in releases.iter().filter(|found| found.is_running) {
        if release.loses_hook_data(change) {
            return Ok(Some(Hint::Advice(t!(cluster_gate.release_loses_hook_data, object))));
        }
        if release.deletes_unseen(change) {
            return Ok(Some(Hint::Advice(t!(cluster_gate.release_deletes_unseen, object))));
        }
        let Some(path) = release.difference(change, &step.gate.settings.free_paths) else { continue };
        let (is_image, path) = (path.ends_with(".image"), one_line(&path, 200));
        if is_image {
            return Ok(Some(Hint::Advice(t!(cluster_gate.release_image_differs, object, path))));
        }
        let request = requests::read(step.tx, Reader::system(permit.organization), permit.id, step.now).await?;
        let actions = [terms(release, &request).actions, step.asked.proposal.actions.clone()].concat();
        let command = access::command_for(step, release, &actions);
        return Ok(Some(Hint::Advice(t!(cluster_gate.release_differs, object, path, command))));
    }
    Ok(None)
}

/// Says what helps if a chart renders something else at each try.
pub(super) fn with_access_command(step: &Enforcement<'_>, hint: String) -> Hint {
    let Some(release) = step.asked.change.release() else { return Hint::Reason(hint) };
    let command = access::command_for(step, release, &step.asked.proposal.actions);
    Hint::PossibleCause(t!(cluster_gate.release_is_generated, hint, command))
}

/// Returns the actions and dangers for which the release was approved.
pub(super) fn terms(release: &Release, request: &Request) -> Terms {
    // The gate decides on what the cluster gets, so a doubt about the payload concerns every danger.
    let assessment = request.assessment.ruling_out(Dangers::NONE);
    release.terms.clone().unwrap_or_else(|| Terms { actions: request.actions(), assessment })
}

/// Says where the change differs from an approved request of its user for the same release or object.
pub(super) async fn approval_hint(step: &Enforcement<'_>, releases: &[ListedRelease]) -> Result<Option<Hint>, Error> {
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
            let can_be_generated = difference.path.is_some();
            let hint = denials::differs(number, difference);
            return Ok(Some(if can_be_generated { with_access_command(step, hint) } else { Hint::Reason(hint) }));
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
        let terms = terms(release, &request);
        let Some(actions) = release.required_actions(change, &terms.actions) else { continue };
        // The approvers saw the dangers of the whole release. The object's own include what differs from Helm's records.
        let needed = ask_policies(step.facts, Actor::System, &actions, targets, terms.assessment, step.now);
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
        let is_listed = !paths.is_empty() || (permit.is_access() && !release.retires_record(change));
        if is_listed {
            let mut passed = step.asked.passed();
            if !paths.is_empty() {
                passed.text = t!(cluster_gate.passed_with_additions, change = passed.text, paths);
            }
            if !records::append(step.tx, permit.id, passed, step.now).await? {
                continue;
            }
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
    let scope = current_access_scope(Action::ManifestApply, &Vec::from_iter(targets.iter().copied()), &facts.resources);
    let mut needed = needed.enforced().map(|matched| &matched.policy);
    let missing = needed.find(|policy| !request.has_policy_within(policy.id, &scope, &facts.roster));
    missing.map(|policy| policy.template.name.as_str())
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
