//! Creates a delegation for the caller.

use super::record_event;
use crate::store::Tx;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::organization::{delegations, facts};
use crate::{Caller, Error, Idempotency, System};
use governance::event::{DelegationRef, EventDetail};
use governance::ids::{DelegationId, MemberId};
use governance::organization::people::{Delegation, Roster};
use governance::support::fields::optional_text;
use governance::wire::delegations::{DelegationBody, DelegationView};
use governance::{FieldErrors, Timestamp};

const MAX_NOTE_CHARS: usize = 200;

/// Lets another member approve for the caller. The delegation starts immediately if today is its first day. Tokens
/// can't delegate.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: DelegationBody,
    key: Option<&Idempotency>,
) -> Result<DelegationView, Error> {
    caller.require_in_person(t!(errors.set_up_delegations))?;
    let body = &body;
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        let facts = facts::load_for_change(&tx, caller.organization).await?;
        let (roster, zone, now) = (&facts.roster, facts.settings.timezone, system.now());
        let others = delegations::list_unended(&tx, caller.organization).await?;
        let others: Vec<Delegation> = others.into_iter().map(|other| other.delegation).collect();
        if let Some(id) = find_created(&tx, caller, key).await? {
            let existing =
                others.iter().find(|other| other.id.0 == id).ok_or(Error::NotFound(t!(errors.delegation)))?;
            return Ok(DelegationView::from_delegation(existing, roster));
        }
        let delegation = parse_body(body, system.new_id(), caller.member, roster)?;
        delegation.check(&others, roster, zone, now)?;
        save(&tx, system, caller, &delegation, roster, delegation.is_active_at(zone, now), now).await?;
        record_created(&tx, caller, key, delegation.id.0, now).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        tx.commit().await?;
        Ok(DelegationView::from_delegation(&delegation, &roster))
    })
    .await
}

fn parse_body(body: &DelegationBody, id: DelegationId, from: MemberId, roster: &Roster) -> Result<Delegation, Error> {
    let mut errors = FieldErrors::default();
    let note = optional_text(&mut errors, "note", &body.note, MAX_NOTE_CHARS);
    let to = roster.find_member(&body.delegate).map(|member| member.id);
    if body.delegate.trim().is_empty() {
        errors.add("delegate", t!(errors.required));
    } else if to.is_none() {
        errors.add("delegate", roster.member_lookup_error(&body.delegate));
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
    starts_now: bool,
    now: Timestamp,
) -> Result<(), Error> {
    delegations::insert(tx, caller.organization, delegation, starts_now, now).await?;
    let note = delegation.note.clone();
    let created = |about| EventDetail::DelegationCreated { delegation: DelegationRef { note, ..about } };
    record_event(tx, system, caller.organization, caller.actor(), delegation, roster, created).await
}
