//! Reads and lists policies.

use super::view::policy_view;
use crate::page::PageRequest;
use crate::store::organization::facts;
use crate::store::policies;
use crate::{Caller, Error, System};
use governance::ids::TemplateId;
use governance::wire::directory::TokenScope;
use governance::wire::policies::PolicyView;
use governance::wire::{Page, Ref};

/// Returns either the live or the archived policies, sorted by name. Every member can see them.
#[operation]
pub async fn list(
    system: &System,
    caller: &Caller,
    archived: bool,
    seek: &PageRequest,
) -> Result<Page<PolicyView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let after = seek.parse_cursor::<TemplateId>()?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let stored = policies::list(&tx, caller.organization, archived).await?;
    let start = after.and_then(|after| stored.iter().position(|policy| policy.id == after)).map_or(0, |at| at + 1);
    let mut items = Vec::new();
    for policy in stored.iter().skip(start).take(usize::try_from(seek.limit() + 1).unwrap_or(usize::MAX)) {
        items.push(policy_view(policy, &facts)?);
    }
    let next = seek.truncate_to_page(&mut items, |policy| policy.id.to_string());
    Ok(Page { items, next })
}

/// Returns the IDs and names of the live policies, in display order.
#[operation]
pub async fn names(system: &System, caller: &Caller) -> Result<Vec<Ref>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let set = facts::policy_set(&tx, caller.organization).await?;
    Ok(set.for_display().into_iter().map(|policy| Ref::new(policy.id.0, &policy.template.name)).collect())
}

/// Returns a live or archived policy.
#[operation]
pub async fn show(system: &System, caller: &Caller, id: TemplateId) -> Result<PolicyView, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    policy_view(&policies::find(&tx, caller.organization, id).await?, &facts)
}
