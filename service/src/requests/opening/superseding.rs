//! Places a new request among those for the same thing. It supersedes the older ones, unless a later run has asked first.

use crate::Error;
use crate::store::audit::log;
use crate::store::requests::request_with_facts::{RequestWithFacts, with_newer_run};
use crate::store::requests::{self, LoadedRequest, same_run, superseding, waits};
use crate::store::{Reader, Tx};
use governance::ids::OrganizationId;
use governance::timing::superseding::Contender;
use governance::{Facts, Request, StateName, Superseding, Timestamp, Violation};

/// The place of a request that isn't stored yet.
pub(super) struct Arrival {
    own: Contender,
    /// The requests from later runs, the newest first.
    later: Vec<Contender>,
}

impl Arrival {
    /// The organization must be locked.
    pub async fn find(tx: &Tx, organization: OrganizationId, request: &Request, now: Timestamp) -> Result<Self, Error> {
        let mut own = request.contender(now);
        let mut later = superseding::from_later_runs(tx, organization, &own, now).await?;
        let mut own_success = None;
        if !later.is_empty() || (own.verified_run.rank.is_some() && request.resubmission_of.is_some()) {
            own_success = same_run::find_own_success(tx, organization, request, &own.verified_run).await?;
        }
        if let Some(number) = own_success {
            later.extend(superseding::started_on_other_branch(tx, organization, &own, number, now).await?);
        }

        later.sort_by_key(|other| std::cmp::Reverse(other.number));
        own.arrive(&later, own_success);
        Ok(Self { own, later })
    }

    /// Gives the request its place.
    pub fn apply_to(&self, request: &mut Request) {
        // If a later run has already shipped, no one is asked about a pending request.
        if self.own.state == StateName::Pending {
            let shipped = self.later.iter().find(|other| other.overtakes(&self.own));
            request.ran_since = shipped.map(|other| (other.id, other.number));
        }

        request.verified_run = self.own.verified_run.clone();
    }

    /// Records what the stored request supersedes, or what supersedes it.
    pub async fn record(
        &self,
        tx: &Tx,
        loaded: LoadedRequest,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<LoadedRequest, Error> {
        // The requesters of the plans that this one holds are notified now, and not when their waits end.
        if self.own.verified_run.plan.is_some() {
            waits::wake_in_project(tx, loaded.organization, loaded.request.target.project, now).await?;
        }

        let Some(newer) = self.later.iter().find(|other| other.supersedes(&self.own)) else {
            supersede(tx, &loaded, facts, now).await?;
            // A later plan holds this one even if it was given up.
            return if self.own.verified_run.is_late() { with_newer_run(tx, loaded, now).await } else { Ok(loaded) };
        };
        let newer = requests::load_for_update(tx, Reader::system(loaded.organization), newer.id, now).await?;
        // If it were cancelled as it opens, no one could ever let it through.
        let mut facts = facts.clone();
        facts.settings.superseding = Superseding::Mark;
        let loaded = record_superseded(tx, loaded, &newer, &facts, now).await?;
        with_newer_run(tx, loaded, now).await
    }
}

/// Whether a re-run should pass over this earlier request of its job, because a new one would be a rollback.
///
/// Someone retries the job of 8.1 while 8.2 waits, so that request opens as superseded. Then 8.2 ships, and is bad. The
/// next re-run of 8.1 finds the retry's request, but means to roll back.
pub(super) async fn gives_way_to_rollback(tx: &Tx, earlier: &RequestWithFacts, now: Timestamp) -> Result<bool, Error> {
    let RequestWithFacts { loaded, facts } = earlier;
    let LoadedRequest { request, organization, hints, .. } = loaded;
    let Some(origin) = hints.origin()? else { return Ok(false) };
    let is_set_aside = match request.state_at(now) {
        StateName::Pending => request.verified_run.is_late() && request.superseded_by.is_some(),
        StateName::Approved if request.verified_run.is_late() => {
            request.claim_violations(facts, now).iter().any(Violation::is_newer_released)
        }
        StateName::Cancelled => log::find_cancellation(tx, *organization, request.id).await?.is_automatic,
        _ => false,
    };
    if !is_set_aside {
        return Ok(false);
    }

    let anew = Request { verified_run: origin.verified_run(request.verified_run.leg.clone()), ..request.clone() };
    let arrival = Arrival::find(tx, *organization, &anew, now).await?;
    Ok(arrival.own.verified_run.rolls_back_to.is_some())
}

/// Marks older pending requests for the same action and target as superseded by `newer`, and cancels them if the
/// organization's settings say so. The organization must be locked.
pub(crate) async fn supersede(tx: &Tx, newer: &LoadedRequest, facts: &Facts, now: Timestamp) -> Result<(), Error> {
    let setting = facts.settings.superseding;
    for older in superseding::load_superseded(tx, newer, setting, now).await? {
        record_superseded(tx, older, newer, facts, now).await?;
    }
    Ok(())
}

/// Cancels the pending request that its requester has resubmitted in person, so that no one approves the faulty one.
pub(super) async fn cancel_resubmitted(
    tx: &Tx,
    newer: &LoadedRequest,
    facts: &Facts,
    now: Timestamp,
) -> Result<(), Error> {
    let Some((id, _)) = newer.request.resubmission_of.filter(|_| newer.request.token.is_none()) else { return Ok(()) };
    let older = requests::load_for_update(tx, Reader::system(newer.organization), id, now).await?;
    if let Some(outcome) = older.request.clone().cancel_as_resubmitted(&newer.request, now) {
        requests::record(tx, &older, &outcome, facts).await?;
    }
    Ok(())
}

/// Changes only a pending request.
async fn record_superseded(
    tx: &Tx,
    older: LoadedRequest,
    newer: &LoadedRequest,
    facts: &Facts,
    now: Timestamp,
) -> Result<LoadedRequest, Error> {
    match older.request.clone().supersede_by(&newer.request, facts, now) {
        Some(outcome) => requests::record(tx, &older, &outcome, facts).await,
        None => Ok(older),
    }
}
