//! Lets an approved Helm release that has failed go back, as `helm upgrade --atomic` does.

use super::enforce::Enforcement;
use super::manifests::{self, ListedRelease};
use super::{GateCaller, permit};
use crate::store::Tx;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::records;
use crate::store::organization::facts;
use crate::{Error, System};
use admission::{Change, PERMIT_TTL, Reuse};
use governance::ids::RequestId;
use governance::{Action, Digest};

/// Notes that the change which takes this one back can pass, once its release has failed.
pub(super) async fn prepare(tx: &Tx, permit: RequestId, change: &Change) -> Result<(), Error> {
    let key = change.undo_key();
    if change.effect_key().is_some() && changes::find(tx, permit, key).await?.is_none() {
        let undo = ListedChange { namespace: Some(String::new()), ..ListedChange::new(key, Reuse::Briefly) };
        changes::insert(tx, permit, &undo, None, None).await?;
    }
    Ok(())
}

/// The same for an unprotected change of a running release, because taking it back can be protected.
pub(super) async fn prepare_unprotected(
    system: &System,
    gate: &GateCaller,
    holder: &str,
    change: &Change,
) -> Result<(), Error> {
    let find = async |tx: &Tx| {
        let mut running = changes::find_running_releases(tx, gate.cluster()).await?;
        running.retain(|(permit, _)| permit.holder == holder);
        Ok::<_, Error>(running)
    };
    if change.is_dry_run
        || change.hotfix_key().is_none()
        || find(&system.store.read_autocommit().await?).await?.is_empty()
    {
        return Ok(());
    }
    let tx = system.store.write_in(gate.organization()).await?;
    facts::load_for_change(&tx, gate.organization()).await?;
    for (permit, listed) in find(&tx).await? {
        let release = manifests::load_release(&tx, system, permit.id, &listed).await?;
        if release.is_some_and(|release| !release.is_way_back && release.covers(change, &gate.settings.free_paths)) {
            prepare(&tx, permit.id, change).await?;
        }
    }
    tx.commit().await
}

/// Lets the change pass if it starts the way back of a failed release, or takes back one of that release's changes.
pub(super) async fn passes(step: &Enforcement<'_>, releases: &[ListedRelease]) -> Result<bool, Error> {
    let change = &step.asked.change;
    // Helm uninstalls a failed first revision without marking it as failed.
    let uninstalls = change.release().is_some_and(|next| next.is_uninstall);
    let is_going_back = |failed: &ListedRelease| {
        let mut running = releases.iter().filter(|found| found.permit.id == failed.permit.id && found.is_running);
        running.any(|found| found.release.is_way_back && found.release.key() == failed.release.key())
    };
    let can_go_back = |found: &&ListedRelease| {
        let is_recent = found.listed.used_at.is_some_and(|failed_at| step.now < failed_at + PERMIT_TTL);
        (found.has_failed && (is_recent || is_going_back(found))) || (found.is_running && uninstalls)
    };
    for found @ ListedRelease { permit, listed, release, .. } in releases.iter().filter(can_go_back) {
        if !step.gate.settings.has_tolerances {
            break;
        }
        let is_rollback = change.actions.contains(&Action::ClusterRollback);
        let back = change.release().and_then(|next| release.way_back(next, is_rollback, &step.asked.history));
        if let Some(back) = back {
            if manifests::start_tool(step, permit.id, change.object.key(), Some(&back)).await? {
                changes::update(step.tx, permit.id, &ListedChange { succeeded: Some(false), ..listed.clone() }).await?;
                records::append(step.tx, permit.id, step.asked.passed(), step.now).await?;
                permit::settle(step.tx, permit.clone(), None, step.facts, step.now).await?;
                return Ok(true);
            }
            // The API server can repeat the call, but a way back that has ended doesn't start again.
            return Ok(is_going_back(found));
        }
        let Some(effect) = change.effect_key() else { continue };
        if changes::find(step.tx, permit.id, effect).await?.is_some()
            && manifests::use_object(step, permit.id, Digest::compute(format!("used {effect}"))).await?
            && records::append(step.tx, permit.id, step.asked.passed(), step.now).await?
        {
            return Ok(true);
        }
    }
    Ok(false)
}
