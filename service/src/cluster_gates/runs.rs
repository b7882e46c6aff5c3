//! Lets a change pass under a request that its member is running with `countersign run`, if the payload has its objects.

use super::denials::Hint;
use super::enforce::{Enforcement, is_frozen};
use super::manifests::{self, missing_policy, use_object};
use super::review::ask_policies;
use super::syncs;
use crate::Error;
use crate::store::Reader;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::passes;
use crate::store::cluster_gates::permits::{self, Permit, Stage};
use crate::store::requests;
use admission::{Coverage, Difference, Manifest, Release, Reuse, RunCoverage, TOOL_PERMIT_TTL, Terms};
use governance::event::Actor;
use governance::gate::GateDecision;
use governance::ids::RequestId;
use governance::payloads::comparison::{Comparison, Recipient};
use governance::support::visible::one_line;
use governance::{Digest, Request, Target, Timestamp};
use std::collections::BTreeSet;

/// The limit on the running requests of one member that a change is compared with.
const MAX_RUNS: u64 = 20;

/// The answer of a member's running requests, which apply a manifest or give access.
pub(super) enum RunVerdict {
    Passes,
    /// `hint` says why one that came close doesn't cover the change.
    Denied {
        hint: Option<Hint>,
    },
}

impl RunVerdict {
    pub const UNRELATED: Self = Self::Denied { hint: None };

    pub const fn denied(hint: String) -> Self {
        Self::Denied { hint: Some(Hint::Reason(hint)) }
    }
}

/// A running request whose payload is a manifest.
pub(super) struct Run<'a> {
    pub step: &'a Enforcement<'a>,
    pub id: RequestId,
    pub claimed_at: Timestamp,
    pub manifest: &'a Manifest,
}

/// Each object of a payload passes once, alone or in a Helm release.
pub(super) async fn try_runs(step: &Enforcement<'_>) -> Result<RunVerdict, Error> {
    let clusters = BTreeSet::from([step.blank.cluster]);
    let mapped = step.gate.settings.namespaces.values().copied().collect();
    let mut hint = None;
    for (id, claimed_at) in
        permits::find_runs(step.tx, &step.blank, clusters, mapped, step.earliest_run(), MAX_RUNS).await?
    {
        let Some(manifest) = manifests::load_manifest(step, id).await? else { continue };
        let run = Run { step, id, claimed_at, manifest: &manifest };
        let verdict = match step.asked.change.release() {
            Some(release) => run.try_release(release).await?,
            None => run.try_object().await?,
        };
        let RunVerdict::Denied { hint: own } = verdict else { return Ok(RunVerdict::Passes) };
        hint = own.or(hint);
    }
    Ok(RunVerdict::Denied { hint })
}

impl Run<'_> {
    async fn try_object(&self) -> Result<RunVerdict, Error> {
        let (step, change) = (self.step, &self.step.asked.change);
        let position = match self.manifest.coverage(change, &change.object.namespace, &step.gate.settings.free_paths) {
            Coverage::Unlisted => return Ok(RunVerdict::UNRELATED),
            Coverage::Differs(path) => Err(one_line(&path, 200)),
            Coverage::Covered(position) => Ok(position),
        };
        let request = self.read_request().await?;
        let names_namespace = self.manifest.lists(change, "default");
        if let Some(refusal) = self.refuse(&request, &step.asked.proposal.targets, &step.decision, names_namespace) {
            return Ok(refusal);
        }
        let number = request.number;
        Ok(match position {
            Err(path) => RunVerdict::denied(t!(cluster_gate.run_differs, number, path)),
            Ok(position) => {
                self.start_permit(&request).await?;
                let passes = use_object(step, self.id, self.usage_key(position)).await?;
                if passes { RunVerdict::Passes } else { RunVerdict::denied(t!(cluster_gate.run_used, number)) }
            }
        })
    }

    /// Starts the release under the run's permit. Its objects then pass as those of any approved release.
    async fn try_release(&self, release: &Release) -> Result<RunVerdict, Error> {
        let (step, asked, resources) = (self.step, self.step.asked, &self.step.facts.resources);
        let positions = match release.coverage_by(self.manifest) {
            RunCoverage::Unlisted => return Ok(RunVerdict::UNRELATED),
            RunCoverage::Differs(difference) => Err(difference),
            RunCoverage::Covered(positions) => Ok(positions),
        };
        let request = self.read_request().await?;
        let number = request.number;
        let positions = match positions {
            _ if !step.gate.settings.has_release_tolerances => {
                return Ok(RunVerdict::denied(t!(cluster_gate.run_needs_tolerances, number)));
            }
            Ok(positions) => positions,
            Err(Difference { object, path }) => {
                let hint = match path {
                    Some(path) => t!(cluster_gate.run_release_differs, object, number, path),
                    None => t!(cluster_gate.run_lacks_object, object, number),
                };
                return Ok(RunVerdict::Denied { hint: Some(manifests::with_access_command(step, hint)) });
            }
        };
        if let Some(object) = release.find_object_turned_hook(self.manifest) {
            return Ok(RunVerdict::denied(t!(cluster_gate.run_turns_into_hook, object, number)));
        }
        // The caller chooses `before`, so the dangers are those that the gate has found itself.
        let terms = Terms { actions: asked.proposal.actions.clone(), assessment: asked.summary.assessment() };
        // With `same_as`, this cluster can be past the base already. A base that was chosen after the request opened
        // can have become the base after an approval.
        let is_settled = |comparison: &Comparison| {
            comparison.same_as.is_none() && !comparison.is_updated && comparison.base.deployed_at < request.opened_at
        };
        let comparison = self.read_comparison().await?;
        let before = self.load_before(&request, comparison.as_ref().filter(|one| is_settled(one))).await?;
        let tolerates_dropped_hooks = step.gate.settings.has_sync_tolerances;
        let release = match release.under_run(self.manifest, &before, terms, tolerates_dropped_hooks) {
            Ok(release) => release,
            Err(object) => return Ok(RunVerdict::denied(t!(cluster_gate.run_removes_unseen, object, number))),
        };
        let (terms, targets) = (manifests::terms(&release, &request), release.targets(step.blank.cluster, resources));
        let actor = Actor::member(asked.member);
        let needed = ask_policies(step.facts, actor, &terms.actions, &targets, terms.assessment, step.now);
        let own = resources.namespace_target(step.blank.cluster, &release.namespace).environment;
        let names_namespace = (own.is_some() && own == request.target.environment) || release.names_namespaces();
        if let Some(refusal) = self.refuse(&request, &targets, &needed, names_namespace) {
            return Ok(match refusal {
                RunVerdict::Denied { hint: Some(Hint::Reason(hint)) }
                    if !tolerates_dropped_hooks && before.has_hook_dropped_by(self.manifest) =>
                {
                    RunVerdict::denied(t!(cluster_gate.run_drops_hook, hint))
                }
                refusal => refusal,
            });
        }
        if self.start_permit(&request).await?.cluster != step.blank.cluster {
            return Ok(RunVerdict::denied(t!(cluster_gate.run_in_other_cluster, number)));
        }
        let starts = self.spend_objects(&positions).await?
            && manifests::start_tool(step, self.id, release.key(), Some(&release)).await?;
        Ok(if starts { RunVerdict::Passes } else { RunVerdict::denied(t!(cluster_gate.run_used, number)) })
    }

    async fn read_request(&self) -> Result<Request, Error> {
        requests::read(self.step.tx, Reader::system(self.step.blank.organization), self.id, self.step.now).await
    }

    pub async fn read_comparison(&self) -> Result<Option<Comparison>, Error> {
        let Enforcement { tx, blank, now, .. } = self.step;
        requests::read_loaded(tx, Reader::system(blank.organization), self.id, *now).await?.hints.comparison()
    }

    /// Returns the objects that the payload replaces, as approvers saw them: `before`, or else the comparison's base.
    pub async fn load_before(&self, request: &Request, comparison: Option<&Comparison>) -> Result<Manifest, Error> {
        let tx = self.step.tx;
        let mut text = requests::payload(tx, self.id).await?.and_then(|payload| payload.before());
        if text.is_none()
            && let Some(comparison) = comparison
            && self.was_visible(comparison, request).await?
        {
            text = requests::payload(tx, comparison.base.id).await?.map(|payload| payload.text());
        }
        let Some(text) = text else { return Ok(Manifest::default()) };
        Ok(manifests::parse_manifest(self.step, text).await?.map(|(before, _)| before).unwrap_or_default())
    }

    /// Whether each approver could see the comparison.
    async fn was_visible(&self, comparison: &Comparison, request: &Request) -> Result<bool, Error> {
        let Enforcement { tx, asked, blank, facts, now, .. } = self.step;
        let base = requests::read(tx, Reader::system(blank.organization), comparison.base.id, *now).await?;
        let approvers = request.approvals().map(|approval| Recipient::member(approval.by));
        // An approver can also have decided from a message in a channel. A Helm release always assumes that. A sync
        // does so only if a review came from a chat app.
        let needs_channel =
            syncs::revision(&asked.change).is_none() || request.reviews.iter().any(|review| review.via.is_some());
        let mut readers = approvers.chain(needs_channel.then_some(Recipient::CHANNEL));
        Ok(readers.all(|reader| comparison.is_visible_to(reader, request, &base, &facts.roster)))
    }

    /// Returns a verdict if the request doesn't reach the targets, or lacks one of the `needed` policies.
    ///
    /// Outside the request's environment, the manifest must name the namespace, because approvers can't see
    /// `kubectl --namespace`. A break-glass session must cover it.
    pub fn refuse(
        &self,
        request: &Request,
        targets: &BTreeSet<Target>,
        needed: &GateDecision,
        names_namespace: bool,
    ) -> Option<RunVerdict> {
        let (facts, number) = (self.step.facts, request.number);
        if is_frozen(needed, request.session.is_some()) {
            return Some(RunVerdict::UNRELATED);
        }
        let is_reached = |target: &Target| match (target.environment, request.target.environment) {
            (Some(environment), Some(named)) => environment == named,
            _ => names_namespace,
        };
        let is_in_session = |id| {
            let (session, targets) =
                (facts.sessions.find_usable(id, &facts.roster, self.step.now), Vec::from_iter(targets.clone()));
            session.is_some_and(|session| session.grant.covers(request.action, &targets, &facts.resources))
        };
        if !targets.iter().all(is_reached) || !request.session.is_none_or(is_in_session) {
            return Some(RunVerdict::denied(t!(cluster_gate.run_elsewhere, number, target = request.target_name)));
        }
        let policy = missing_policy(request, needed, targets, facts)?;
        Some(RunVerdict::denied(t!(cluster_gate.run_lacks_policy, number, policy)))
    }

    /// Returns the run's permit, which its first change starts.
    pub async fn start_permit(&self, request: &Request) -> Result<Permit, Error> {
        let Enforcement { tx, blank, asked, now, .. } = self.step;
        if !request.is_release() {
            passes::record(tx, blank.organization, self.id, &asked.proposal.targets, *now).await?;
        }
        if let Some(permit) = permits::find(tx, blank.organization, self.id).await? {
            return Ok(permit);
        }
        let (due_at, is_break_glass) = (self.claimed_at + TOOL_PERMIT_TTL, request.session.is_some());
        let permit = Permit { id: self.id, stage: Stage::Run, is_break_glass, due_at, ..blank.clone() };
        permits::insert(tx, &permit).await?;
        Ok(permit)
    }

    fn usage_key(&self, position: usize) -> Digest {
        Digest::compute(format!("{} {position}", self.step.blank.cluster))
    }

    /// Gives the payload's objects at these positions to a release or a sync, so that nothing else can apply them. Returns `false`
    /// if one was used.
    pub async fn spend_objects(&self, positions: &[usize]) -> Result<bool, Error> {
        let keys = Vec::from_iter(BTreeSet::from_iter(positions).into_iter().map(|position| self.usage_key(*position)));
        let used =
            BTreeSet::from_iter(changes::list(self.step.tx, self.id).await?.into_iter().map(|change| change.key));
        if keys.iter().any(|key| used.contains(&key.to_string())) {
            return Ok(false);
        }
        for key in keys {
            let spent = ListedChange { used_at: Some(self.step.now), ..ListedChange::new(key, Reuse::Once) };
            changes::insert(self.step.tx, self.id, &spent, None, None).await?;
        }
        Ok(true)
    }
}
