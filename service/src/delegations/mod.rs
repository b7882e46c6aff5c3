//! Delegations let one member approve for another who is away (docs/reference/rules.md, section 5). People create their own,
//! never through an API token. Either party can end a delegation, and so can members with `members.manage`.

mod create;
mod effect;
mod end;
mod list;
pub(crate) mod upkeep;

pub use create::create;
pub use effect::effective_delegators;
pub use end::end;
pub(crate) use end::end_all_for_member;
pub use list::{OwnDelegations, list, list_for_member, list_own};

use crate::store::Tx;
use crate::store::audit::events;
use crate::store::organization::delegations;
use crate::{Error, System};
use governance::Roster;
use governance::event::{Actor, DelegationRef, EventDetail, MemberRef};
use governance::ids::{MemberId, OrganizationId};
use governance::organization::people::Delegation;

/// Records an event about a delegation, leaving out the delegator's note.
async fn record_event(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    actor: Actor,
    delegation: &Delegation,
    roster: &Roster,
    make_event: impl FnOnce(DelegationRef) -> EventDetail,
) -> Result<(), Error> {
    let member = |id: MemberId| MemberRef { id, name: roster.member_name(id).to_owned() };
    let (delegator, delegate) = (member(delegation.from), member(delegation.to));
    let subject = t!(subjects.delegation, delegator = delegator.name, delegate = delegate.name);
    let (first_day, last_day, note) = (delegation.first, delegation.last, String::new());
    let event = make_event(DelegationRef { delegator, delegate, first_day, last_day, note });
    events::record_as(tx, system, organization, actor, subject, event).await
}

/// Ends a delegation and records the event. `early` is false if the delegation ended because its last day is over.
async fn close(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    actor: Actor,
    delegation: &Delegation,
    roster: &Roster,
    early: bool,
) -> Result<(), Error> {
    delegations::end(tx, delegation.id, system.now()).await?;
    let ended = |delegation| EventDetail::DelegationEnded { delegation, early };
    record_event(tx, system, organization, actor, delegation, roster, ended).await
}
