//! Lets a protected change pass if an approval or break-glass covers it, and otherwise adds it to a draft. All of it is
//! one transaction under the organization's lock, so two calls can't use one approval.

use super::denials::{self, Hint};
use super::manifests::{self, ListedRelease};
use super::review::{allow, ask_policies};
use super::runs::{self, RunVerdict};
use super::{GateCaller, access, draft, permit, run_syncs, syncs, way_back};
use crate::memory::Reservation;
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::permits::{Permit, Stage};
use crate::store::cluster_gates::releases;
use crate::store::organization::facts;
use crate::store::requests::{self, LoadedRequest};
use crate::store::{Reader, Tx};
use crate::{Error, System};
use admission::{Answer, Change, Passed, Proposal, ReleaseHistory, TOOL_PERMIT_TTL, Usage};
use chrono::TimeDelta;
use governance::event::Actor;
use governance::gate::{Gate, GateDecision};
use governance::ids::MemberId;
use governance::payloads::change_summary::ChangeSummary;
use governance::{Facts, Permission, StateName, Timestamp, Violation};

/// The time after a rejection in which the same change opens no request. Argo CD retries a denied sync by itself.
pub(super) const REJECTION_PAUSE: TimeDelta = TimeDelta::minutes(5);

/// A change that a policy or a freeze protects, from a known user.
pub(super) struct ProtectedChange {
    pub change: Change,
    /// The history of the change's Helm release.
    pub history: ReleaseHistory,
    pub proposal: Proposal,
    pub summary: ChangeSummary,
    pub member: MemberId,
    pub holder: String,
    pub memory: Reservation,
}

impl ProtectedChange {
    pub fn passed(&self) -> Passed {
        self.change.passed(&self.summary)
    }
}

/// The state that the steps of one decision share.
pub(super) struct Enforcement<'a> {
    pub tx: &'a Tx,
    pub system: &'a System,
    pub gate: &'a GateCaller,
    pub facts: &'a Facts,
    pub asked: &'a ProtectedChange,
    /// The policies' answer for this change alone.
    pub decision: GateDecision,
    /// An empty draft for the change's user, which isn't stored.
    pub blank: Permit,
    pub now: Timestamp,
}

pub(super) async fn enforce(system: &System, gate: &GateCaller, asked: &ProtectedChange) -> Result<Answer, Error> {
    let ProtectedChange { proposal, summary, member, .. } = asked;
    let tx = system.store.write_as(&draft::as_caller(gate.organization(), *member, &gate.facts)).await?;
    let (facts, now) = (facts::load_and_pin_for_change(&tx, gate.organization()).await?, system.now());
    let decision =
        ask_policies(&facts, Actor::member(*member), &proposal.actions, &proposal.targets, summary.assessment(), now);
    let blank = Permit {
        id: system.new_id(),
        organization: gate.organization(),
        cluster: gate.cluster(),
        holder: asked.holder.clone(),
        member: *member,
        stage: Stage::Gathering,
        is_break_glass: false,
        size: 0,
        count: 0,
        due_at: now,
    };
    let accesses = permit::end_revoked(&tx, &blank, decision.bypass.is_some(), &facts, now).await?;
    let step = Enforcement { tx: &tx, system, gate, facts: &facts, asked, decision, blank, now };
    let answer = step.decide(&accesses).await?;
    tx.commit().await?;
    Ok(answer)
}

/// Whether a freeze by hand holds that the permit's request didn't bypass. A schedule that closes lets a running
/// command finish.
pub(super) fn is_frozen(decision: &GateDecision, is_break_glass: bool) -> bool {
    let bypassed = decision.bypass.iter().flat_map(|bypass| &bypass.skipped);
    !is_break_glass && bypassed.chain(&decision.violations).any(|violation| violation.schedule.is_none())
}

impl Enforcement<'_> {
    async fn decide(&self, accesses: &[Permit]) -> Result<Answer, Error> {
        let mut listed = Vec::new();
        for key in self.asked.change.keys() {
            listed.extend(changes::find_by_key(self.tx, &self.blank, key).await?);
        }
        let answer = match self.find_claimed(&listed, &[Usage::Unused, Usage::Repeatable]) {
            Some((permit, change)) => self.pass(permit.clone(), change.clone(), None).await.map(|()| allow())?,
            None => {
                let releases = manifests::find_releases(self).await?;
                if manifests::passes_in_release(self, &releases).await? || way_back::passes(self, &releases).await? {
                    return Ok(allow());
                }
                self.decide_unpermitted(&listed, &releases, accesses).await?
            }
        };
        if let Answer::Allow { .. } = answer {
            releases::record_hotfix(self.tx, &self.gate.row, &self.asked.change).await?;
        }
        Ok(answer)
    }

    /// Decides a change that no claimed request of the gate covers.
    async fn decide_unpermitted(
        &self,
        listed: &[(Permit, ListedChange)],
        releases: &[ListedRelease],
        accesses: &[Permit],
    ) -> Result<Answer, Error> {
        let RunVerdict::Denied { hint: sync_hint } = run_syncs::try_runs(self).await? else { return Ok(allow()) };
        let RunVerdict::Denied { hint: run_hint } = runs::try_runs(self).await? else { return Ok(allow()) };
        let mut requested = Vec::new();
        for (permit, change) in listed.iter().filter(|(permit, _)| permit.stage == Stage::Requested) {
            let loaded =
                requests::load_for_gate(self.tx, Reader::system(permit.organization), permit.id, self.now).await?;
            let is_approved = loaded.request.state_at(self.now) == StateName::Approved;
            if is_approved && loaded.request.claim_violations(self.facts, self.now).is_empty() {
                self.claim_and_pass(permit.clone(), change.clone(), loaded).await?;
                return Ok(allow());
            }
            requested.push(loaded);
        }

        let RunVerdict::Denied { hint: access_hint } = access::try_accesses(self, accesses).await? else {
            return Ok(allow());
        };

        if let Some(Hint::Complete(message)) = sync_hint {
            return Ok(Answer::Deny { message });
        }
        let hint = manifests::release_hint(self, releases).await?.or(sync_hint).or(run_hint).or(access_hint);
        if let Some(denial) = self.refuse_request(hint.as_ref().map(Hint::text)) {
            // A release that needs no approval only goes without its permit.
            return Ok(if self.decision.gate == Gate::Allowed { allow() } else { denial });
        }
        if self.decision.gate != Gate::Pending {
            return self.pass_without_approval().await;
        }
        if let Some((permit, _)) = self.find_claimed(listed, &[Usage::JustUsed]) {
            return Ok(denials::with_link(self.system, permit.id, t!(cluster_gate.already_used)));
        }
        // `helm uninstall` goes on to delete the objects after its release was denied.
        let uninstalls =
            releases.iter().filter(|found| found.covers && found.release.is_uninstall).map(|found| &found.permit);
        for permit in uninstalls.clone().filter(|permit| permit.stage == Stage::Requested) {
            requested.push(
                requests::load_for_gate(self.tx, Reader::system(permit.organization), permit.id, self.now).await?,
            );
        }
        let drafted = listed.iter().map(|(permit, _)| permit).chain(uninstalls).find(|permit| permit.stage.is_draft());
        if let Some(permit) = drafted {
            let message = denials::draft(&self.decision, self.facts, permit.stage == Stage::Blocked);
            return Ok(denials::with_link(self.system, permit.id, &message));
        }
        self.deny_with_request(requested, releases, hint).await
    }

    pub(super) fn is_frozen_for(&self, is_break_glass: bool) -> bool {
        is_frozen(&self.decision, is_break_glass)
    }

    /// Returns the earliest claim whose request can still cover a change.
    pub(super) fn earliest_run(&self) -> Timestamp {
        let since = self.now - TOOL_PERMIT_TTL;
        self.facts.resources.restore().map_or(since, |restore| since.max(restore.at))
    }

    pub(super) fn is_live(&self, permit: &Permit) -> bool {
        matches!(permit.stage, Stage::Claimed | Stage::Run)
            && self.now < permit.due_at
            && !self.is_frozen_for(permit.is_break_glass)
    }

    fn find_claimed<'l>(
        &self,
        listed: &'l [(Permit, ListedChange)],
        usages: &[Usage],
    ) -> Option<&'l (Permit, ListedChange)> {
        listed.iter().find(|(permit, change)| {
            self.is_live(permit)
                && change.succeeded.is_none()
                && usages.contains(&change.reuse.usage(change.used_at, self.now))
        })
    }

    /// Returns a denial if no request could be opened for the change. `hint` says why an approved one doesn't cover it.
    fn refuse_request(&self, hint: Option<&str>) -> Option<Answer> {
        let member = self.asked.member;
        let name = self.facts.roster.member_name(member);
        let unattended = self.decision.unattended_violations(member, self.facts);
        let message = if !self.decision.violations.is_empty() {
            return Some(denials::frozen(&self.decision.violations, syncs::refresh_hint(&self.asked.change)));
        } else if !self.facts.roster.has_permission(member, Permission::RequestsOpen) {
            t!(cluster_gate.cannot_request, name)
        } else if let Some(violation) = unattended.first() {
            // A pipeline with a hint has its request already, and doesn't need one from the gate.
            let advice = || t!(cluster_gate.unattended, name, policy = violation.policy.as_deref().unwrap_or_default());
            hint.map_or_else(advice, |hint| hint.trim_end().to_owned())
        } else if !self.asked.proposal.fits_after(0) {
            t!(cluster_gate.too_large).to_owned()
        } else {
            return None;
        };
        Some(Answer::Deny { message })
    }

    /// Opens and claims a request for the change alone, under break-glass or for a release that needs no approval.
    async fn pass_without_approval(&self) -> Result<Answer, Error> {
        let ProtectedChange { proposal, summary, .. } = self.asked;
        let reason = self.decision.bypass.as_ref().map_or("", |bypass| &bypass.session.reason);
        syncs::discard_drafts(self, &syncs::find_waiting(self).await?).await?;
        let (permit, change) = draft::add(self, self.blank.clone()).await?;
        let permit = draft::open(self.tx, self.system, permit, proposal, summary, reason, self.facts).await?;
        let loaded =
            requests::load_for_update(self.tx, Reader::system(permit.organization), permit.id, self.now).await?;
        self.claim_and_pass(permit, change, loaded).await?;
        Ok(allow())
    }

    /// Claims an approved request. If the claim is refused, the refusal is recorded and the second value is `false`.
    async fn claim(&self, loaded: &LoadedRequest) -> Result<(LoadedRequest, bool), Error> {
        let (request, actor) = (loaded.request.clone(), Actor::member(self.asked.member));
        let decision = request.claim(self.facts, actor, self.system.new_id(), loaded.request.digest, self.now)?;
        Ok((requests::record(self.tx, loaded, &decision.outcome, self.facts).await?, decision.answer.is_ok()))
    }

    async fn claim_and_pass(&self, permit: Permit, change: ListedChange, loaded: LoadedRequest) -> Result<(), Error> {
        let (claimed, true) = self.claim(&loaded).await? else {
            return Err(Error::internal("a claim without violations was refused"));
        };
        let permit = permit::start(self.tx, permit, &claimed.request, self.now).await?;
        self.pass(permit, change, Some(claimed)).await
    }

    async fn pass(&self, permit: Permit, change: ListedChange, loaded: Option<LoadedRequest>) -> Result<(), Error> {
        if change.used_at.is_some() {
            return Ok(());
        }
        changes::update(self.tx, permit.id, &ListedChange { used_at: Some(self.now), ..change }).await?;
        if let Some(release) = self.asked.change.release() {
            changes::update_release(self.tx, permit.id, &self.asked.change.digest().to_string(), release).await?;
        }
        if let Some(attach) = self.asked.change.follow_up() {
            changes::insert(self.tx, permit.id, &ListedChange::new(attach, admission::Reuse::Once), None, None).await?;
        }
        permit::settle(self.tx, permit, loaded, self.facts, self.now).await
    }

    /// Denies with the link of the request that holds the change, or else of the draft that it joins. `requested` has
    /// the open requests that list the change and can't be claimed.
    async fn deny_with_request(
        &self,
        requested: Vec<LoadedRequest>,
        releases: &[ListedRelease],
        mut hint: Option<Hint>,
    ) -> Result<Answer, Error> {
        let in_state = |state| requested.iter().find(|loaded| loaded.request.state_at(self.now) == state);
        if let Some(LoadedRequest { request, .. }) = in_state(StateName::Pending) {
            return Ok(denials::pending(self.system, request, self.facts));
        }
        if let Some(denial) = syncs::find_rejection(self).await? {
            return Ok(denial);
        }
        if let Some(LoadedRequest { request, .. }) = in_state(StateName::Rejected) {
            let wait = request.state_since(self.now) + REJECTION_PAUSE - self.now;
            if wait > TimeDelta::zero() {
                return Ok(denials::rejected(self.system, request, self.facts, wait));
            }
        }
        if let Some(LoadedRequest { request, .. }) = in_state(StateName::Approved) {
            let violations = request.claim_violations(self.facts, self.now);
            if !violations.is_empty() && violations.iter().all(Violation::is_wait) {
                let message = t!(
                    cluster_gate.must_wait,
                    number = request.number,
                    reasons = denials::join_violations(&violations)
                );
                return Ok(denials::with_link(self.system, request.id, &message));
            }
        }
        let waiting_syncs = syncs::find_waiting(self).await?;
        if let Some(denial) = syncs::find_twin(self, &waiting_syncs).await? {
            return Ok(denial);
        }
        let gathering = draft::find_gathering(self).await?;
        // A command's first change records the refused claim for all of them.
        if let Some(approved) = in_state(StateName::Approved).filter(|_| gathering.is_none()) {
            let violations = approved.request.claim_violations(self.facts, self.now);
            if !violations.is_empty() {
                let (refused, _) = self.claim(approved).await?;
                if refused.request.state_at(self.now) == StateName::Pending {
                    return Ok(denials::pending(self.system, &refused.request, self.facts));
                }
                let violations = denials::join_violations(&violations);
                hint = Some(Hint::Reason(t!(cluster_gate.cannot_claim, number = approved.request.number, violations)));
            }
        }
        if let Some(message) = draft::refuse_addition(self, gathering.as_ref()).await? {
            return Ok(Answer::Deny { message });
        }
        if hint.is_none() {
            hint = manifests::approval_hint(self, releases).await?;
        }
        // A command's first denial is enough for this one.
        if hint.is_none() && gathering.is_none() {
            hint = access::idle_hint(self).await?.map(Hint::Reason);
        }
        let hint = hint.unwrap_or_else(|| Hint::Reason(syncs::refresh_hint(&self.asked.change).to_owned()));
        syncs::discard_drafts(self, &waiting_syncs).await?;
        let (permit, _) = draft::add(self, gathering.unwrap_or_else(|| self.blank.clone())).await?;
        Ok(denials::with_link(self.system, permit.id, &denials::new_draft(&hint, &self.decision, self.facts)))
    }
}
