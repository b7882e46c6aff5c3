//! Lists delegations that haven't ended.

use crate::store::Tx;
use crate::store::organization::{delegations, facts};
use crate::{Caller, Error, System};
use governance::ids::MemberId;
use governance::organization::people::Roster;
use governance::support::names::sort_key;
use governance::wire::Ref;
use governance::wire::delegations::DelegationView;
use governance::wire::directory::TokenScope;
use governance::{Member, Permission};

/// Returns the delegations from or to the caller, sorted by date. Callers with `members.manage` get everyone's.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<DelegationView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    let all = tx.permissions(caller).await?.contains(&Permission::MembersManage);
    let roster = facts::roster(&tx, caller.organization).await?;
    visible_delegations(&tx, caller, &roster, all).await
}

/// Returns the delegations from or to a member, sorted by date.
#[operation]
pub async fn list_for_member(system: &System, caller: &Caller, member: MemberId) -> Result<Vec<DelegationView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let unended = delegations::list_unended_for_member(&tx, caller.organization, member).await?;
    Ok(unended.iter().map(|unended| DelegationView::from_delegation(&unended.delegation, &roster)).collect())
}

/// The data for the page on which members manage their own delegations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnDelegations {
    /// The delegations from or to the caller.
    pub delegations: Vec<DelegationView>,
    /// The other active members, sorted by name. Each name has the address, because two people can share a name.
    pub people: Vec<Ref>,
    /// The names of the policies that accept delegates.
    pub policies: Vec<String>,
}

/// Returns the caller's delegations, and the choices for creating another.
#[operation]
pub async fn list_own(system: &System, caller: &Caller) -> Result<OwnDelegations, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut others: Vec<&Member> =
        roster.members().filter(|member| member.active && member.id != caller.member).collect();
    others.sort_by_cached_key(|member| (sort_key(&member.name), member.id));
    let policies = facts::policy_set(&tx, caller.organization).await?;
    let accepting = policies.for_display().into_iter().filter(|policy| policy.template.allow_delegates);
    Ok(OwnDelegations {
        delegations: visible_delegations(&tx, caller, &roster, false).await?,
        people: others.into_iter().map(|member| Ref::new(member.id.0, member.name_with_email())).collect(),
        policies: accepting.map(|policy| policy.template.name.clone()).collect(),
    })
}

async fn visible_delegations(
    tx: &Tx,
    caller: &Caller,
    roster: &Roster,
    include_all: bool,
) -> Result<Vec<DelegationView>, Error> {
    let unended =
        delegations::list_unended(tx, caller.organization).await?.into_iter().map(|unended| unended.delegation);
    let visible = unended.filter(|delegation| include_all || [delegation.from, delegation.to].contains(&caller.member));
    Ok(visible.map(|delegation| DelegationView::from_delegation(&delegation, roster)).collect())
}
