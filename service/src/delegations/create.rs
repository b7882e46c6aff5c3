//! Creates a delegation for the caller.

use super::tell;
use crate::store::idempotency::{once, recall, remember};
use crate::store::{Tx, delegations, facts};
use crate::{Caller, Error, Idempotency, System};
use governance::event::{DelegationRef, Happening};
use governance::fields::optional_text;
use governance::ids::{DelegationId, MemberId};
use governance::people::{Delegation, Roster};
use governance::wire::delegations::{DelegationBody, DelegationView};
use governance::{FieldErrors, Timestamp};

const NOTE_MOST: usize = 200;

/// Lets another member approve for the caller. The delegation starts immediately if today is its first day. Tokens
/// can't delegate.
#[tracing::instrument(skip_all)]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: DelegationBody,
    key: Option<&Idempotency>,
) -> Result<DelegationView, Error> {
    caller.in_person(t!(errors.set_up_delegations))?;
    let body = &body;
    once(key, || async {
        let tx = system.store.write_as(caller).await?;
        let facts = facts::load_for_change(&tx, caller.organization).await?;
        let (roster, zone, now) = (&facts.roster, facts.settings.timezone, system.now());
        let others = delegations::unended(&tx, caller.organization).await?;
        let others: Vec<Delegation> = others.into_iter().map(|other| other.delegation).collect();
        if let Some(id) = recall(&tx, caller, key).await? {
            let made = others.iter().find(|other| other.id.0 == id).ok_or(Error::NotFound(t!(errors.delegation)))?;
            return Ok(DelegationView::of(made, roster));
        }
        let delegation = read(body, system.new_id(), caller.member, roster)?;
        delegation.check(&others, roster, zone, now)?;
        save(&tx, system, caller, &delegation, roster, delegation.holds(zone, now), now).await?;
        remember(&tx, caller, key, delegation.id.0, now).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        tx.commit().await?;
        Ok(DelegationView::of(&delegation, &roster))
    })
    .await
}

fn read(body: &DelegationBody, id: DelegationId, from: MemberId, roster: &Roster) -> Result<Delegation, Error> {
    let mut errors = FieldErrors::default();
    let note = optional_text(&mut errors, "note", &body.note, NOTE_MOST);
    let to = roster.find_member(&body.delegate).map(|member| member.id);
    if body.delegate.trim().is_empty() {
        errors.add("delegate", t!(errors.required));
    } else if to.is_none() {
        errors.add("delegate", roster.no_member(&body.delegate));
    }
    let (to, first, last) = (to.unwrap_or(from), body.first_day, body.last_day);
    Ok(errors.or(Delegation { id, from, to, first, last, note })?)
}

async fn save(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    delegation: &Delegation,
    roster: &Roster,
    starts: bool,
    now: Timestamp,
) -> Result<(), Error> {
    delegations::insert(tx, caller.organization, delegation, starts, now).await?;
    let note = delegation.note.clone();
    let created = |about| Happening::DelegationCreated { delegation: DelegationRef { note, ..about } };
    tell(tx, system, caller.organization, caller.actor(), delegation, roster, created).await
}
