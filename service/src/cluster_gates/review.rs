//! Answers an admission review. Only a protected change gets as far as a write.

use super::enforce::{ProtectedChange, enforce};
use super::read::{ReadReview, read_review};
use super::{GateCaller, denials, finish, hooks, way_back};
use crate::memory::{MAX_REVIEW_WAIT, Reservation};
use crate::store::cluster_gates::{releases, users};
use crate::store::organization::facts;
use crate::{Error, System};
use admission::{Answer, Change, Classified, Obstacle, Proposal, Review, Tool};
use chrono::TimeDelta;
use governance::event::Actor;
use governance::gate::{Gate, GateDecision, Proposed, is_guarded};
use governance::organization::resources::ClusterGateMode;
use governance::payloads::danger::Assessment;
use governance::support::visible::{cut, sanitize};
use governance::timing::options::RequestOptions;
use governance::wire::cluster_gates::MAX_USER_CHARS;
use governance::{Action, Digest, Facts, Target, Timestamp};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// A leader renews its lock every few seconds, so a user whom only an outage would stop is recorded this often.
const BYSTANDER_INTERVAL: TimeDelta = TimeDelta::minutes(10);

/// Returns the response to an `AdmissionReview`. If deciding fails, an enforcing gate denies.
///
/// Fails with [`Error::Invalid`] if `body` isn't a review.
#[operation]
pub async fn review(system: &System, gate: &GateCaller, body: Vec<u8>) -> Result<Value, Error> {
    let ReadReview { review, classified, memory } = read_review(system, gate, body).await?;
    let answer = match classified {
        _ if gate.settings.mode == ClusterGateMode::Off => Ok(allow()),
        Classified::Exempt => Ok(allow()),
        Classified::Finished { object, succeeded, release } => {
            let holder = holder(review.user(), None);
            finish::record_end(system, gate, &object, &holder, succeeded, release.as_deref()).await.map(|()| allow())
        }
        Classified::Change(change) => decide(system, gate, &review, *change, &memory).await,
    };
    Ok(review.respond(answer.unwrap_or_else(|error| {
        let id = error.log("failed to decide an admission review");
        match gate.settings.mode {
            ClusterGateMode::Enforce if matches!(error, Error::Busy) => {
                Answer::Deny { message: Obstacle::Busy.message().to_owned() }
            }
            ClusterGateMode::Enforce => Answer::Deny { message: t!(cluster_gate.failed, id) },
            ClusterGateMode::Observe | ClusterGateMode::Off => allow(),
        }
    })))
}

pub(super) const fn allow() -> Answer {
    Answer::Allow { warnings: Vec::new() }
}

/// Identifies whom a permit serves. Everyone in Argo CD shares a Kubernetes user.
fn holder(user: &str, started_by: Option<&str>) -> String {
    Digest::compute(json!([user, started_by]).to_string()).to_string()
}

/// Asks the policies about a change. kubectl can't send a reason or a ticket, so they're left to the draft.
pub(super) fn ask_policies(
    facts: &Facts,
    actor: Actor,
    actions: &[Action],
    targets: &BTreeSet<Target>,
    assessment: Assessment,
    now: Timestamp,
) -> GateDecision {
    let (targets, options) = (&Vec::from_iter(targets.iter().copied()), &RequestOptions::default());
    Proposed { by: &actor, actions, targets, assessment, reason: None, options }.decide_at_cluster(facts, now)
}

async fn decide(
    system: &System,
    gate: &GateCaller,
    review: &Review,
    change: Change,
    memory: &Reservation,
) -> Result<Answer, Error> {
    let GateCaller { settings, facts, .. } = gate;
    let sync = if let Some(Tool::ArgoCd(sync)) = &change.tool { Some(sync) } else { None };
    let is_trusted = !matches!(change.tool, Some(Tool::ArgoCd(_) | Tool::SyncHook { .. } | Tool::DeletionHook))
        && settings.trusts(review.user(), review.groups());
    if is_trusted || settings.exempt_namespaces.contains(&change.object.namespace) {
        return Ok(allow());
    }
    let (now, (targets, obstacle)) = (system.now(), change.targets(gate.cluster(), &facts.resources));
    // Most changes end here, before anything reads their content.
    let at_worst = ask_policies(facts, Actor::System, &change.possible_actions(), &targets, Assessment::NOT_READ, now);
    if at_worst.gate == Gate::Allowed && at_worst.matched.is_empty() && at_worst.observed_closures.is_empty() {
        return record_unprotected(system, gate, review, &change, &targets).await.map(|()| allow());
    }
    let would_deny = settings.mode == ClusterGateMode::Enforce && at_worst.gate != Gate::Allowed;
    if let Some(Tool::SyncHook { application }) = &change.tool {
        return if would_deny {
            hooks::decide_sync_hook(system, gate, review.user(), application, &change, &targets).await
        } else {
            Ok(allow())
        };
    }
    if would_deny && !change.is_dry_run && sync.is_some_and(|sync| sync.is_premature) && obstacle.is_none() {
        return Ok(Answer::Deny { message: t!(cluster_gate.premature_sync).to_owned() });
    }

    let is_sync = sync.is_some();
    let started_by = sync.and_then(|sync| sync.started_by.clone());
    let user = started_by.as_deref().unwrap_or(review.user());
    // Argo CD names people without the API server's prefix.
    let with_prefix =
        || settings.requester(&format!("{}{}", settings.user_prefix, started_by.as_ref()?), &facts.roster);
    let requester = settings.requester(user, &facts.roster).or_else(with_prefix);
    let (mut history, mut hotfixes) = (None, Vec::new());
    if let Some(release) = change.release() {
        let tx = system.store.read_autocommit().await?;
        history = releases::stored_history(&tx, &gate.row, release).await?;
        hotfixes = releases::stored_hotfixes(&tx, &gate.row, release).await?;
    }
    // The release that this one replaces can be much larger.
    let stored = history.iter().chain(hotfixes.iter().map(|(_, text)| text));
    let needed = stored.map(|text| 2 * admission::parsed_bytes(text.as_bytes())).sum();
    let _history_memory = system.memory().reserve_more(memory, needed, MAX_REVIEW_WAIT).await?;
    let (cluster, known) = (gate.cluster(), facts.clone());
    let describe = move || {
        let history = releases::parse_history(history.as_deref())?;
        let change = change.with_history(&history, &releases::parse_hotfixes(hotfixes)?);
        // A release can delete objects in further namespaces.
        let targets = change.release().map_or(targets, |release| release.targets(cluster, &known.resources));
        let proposal = Proposal::new(&change, targets, &history);
        let summary = proposal.summary();
        Ok::<_, Error>((change, history, proposal, summary))
    };
    let (change, history, proposal, summary) = memory.run(describe).await??;
    let actor = requester.map_or(Actor::System, Actor::member);
    let decision = ask_policies(facts, actor, &proposal.actions, &proposal.targets, summary.assessment(), now);

    let is_protected = decision.gate != Gate::Allowed;
    // A release needs a permit even if it needs no approval, or a policy could deny one of its objects halfway. So
    // does a sync, for its hooks.
    let needs_permit = (change.release().is_some() || is_sync) && at_worst.gate != Gate::Allowed && requester.is_some();
    let is_enforced = settings.mode == ClusterGateMode::Enforce && (is_protected || needs_permit);
    if change.is_dry_run || !is_enforced {
        if !is_protected && decision.matched.is_empty() && decision.observed_closures.is_empty() {
            return record_unprotected(system, gate, review, &change, &proposal.targets).await.map(|()| allow());
        }
        if !change.is_dry_run {
            record_user(system, gate, user, &change, true).await?;
        }
        let effect = denials::describe_effect(&decision, facts, requester, user, obstacle);
        let warning = if is_enforced && is_protected {
            t!(cluster_gate.dry_run_warning, effect)
        } else {
            t!(cluster_gate.observe_warning, effect)
        };
        return Ok(Answer::Allow { warnings: vec![warning] });
    }
    let holder = holder(review.user(), started_by.as_deref());
    // A denial would leave an approved release pending, with all its objects applied.
    if let Some(succeeded) = change.claimed_outcome()
        && finish::awaits_report(system, gate, &change.object, &holder).await?
    {
        return finish::record_report(system, gate, &change.object, &holder, succeeded).await.map(|()| allow());
    }
    if let Some(obstacle) = obstacle.filter(|obstacle| decision.bypass.is_none() || !obstacle.yields_to_break_glass()) {
        return Ok(Answer::Deny { message: obstacle.message().to_owned() });
    }
    if hooks::passes_as_release_hook(system, gate, review.user(), &change, &proposal, &summary, &decision).await? {
        return Ok(allow());
    }
    let Some(member) = requester else {
        record_user(system, gate, user, &change, true).await?;
        return Ok(denials::unknown_user(system, gate.cluster(), user, super::syncs::revision(&change).is_some()));
    };
    let memory = memory.clone();
    enforce(system, gate, &ProtectedChange { change, history, proposal, summary, member, holder, memory }).await
}

/// In test mode, lists the user of an unprotected change if an outage would stop it once the gate enforces. An enforcing
/// gate only notes a change of a running Helm release.
async fn record_unprotected(
    system: &System,
    gate: &GateCaller,
    review: &Review,
    change: &Change,
    targets: &BTreeSet<Target>,
) -> Result<(), Error> {
    let GateCaller { settings, facts, .. } = gate;
    if settings.mode == ClusterGateMode::Enforce && settings.has_tolerances {
        return way_back::prepare_unprotected(system, gate, &holder(review.user(), None), change).await;
    }
    let fails_closed = || {
        !settings.has_tolerances || change.is_application() || targets.iter().any(|target| is_guarded(facts, target))
    };
    if settings.mode != ClusterGateMode::Observe
        || change.is_dry_run
        || settings.trusts(review.user(), review.groups())
        || !fails_closed()
    {
        return Ok(());
    }
    let seen = users::find(&system.store.read_autocommit().await?, &gate.row, &stored_name(review.user())).await?;
    if seen.is_some_and(|seen| seen.changes > 0 || system.now() - seen.last_seen_at < BYSTANDER_INTERVAL) {
        return Ok(());
    }
    record_user(system, gate, review.user(), change, false).await
}

fn stored_name(user: &str) -> String {
    cut(&sanitize(user), MAX_USER_CHARS)
}

/// Lists the user on the gate's page.
async fn record_user(
    system: &System,
    gate: &GateCaller,
    user: &str,
    change: &Change,
    is_protected: bool,
) -> Result<(), Error> {
    let tx = system.store.write_in(gate.organization()).await?;
    facts::load_for_change(&tx, gate.organization()).await?;
    users::record(&tx, &gate.row, &stored_name(user), &change.title(), is_protected, system.now()).await?;
    tx.commit().await
}
