//! Confirms accounts, secrets and trusted pipelines, which until then count as their maker
//! ([`governance::organization::people::Unconfirmed`]).

use crate::directory::begin_read;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::tokens::Token;
use crate::store::identity::{makers, tokens};
use crate::store::organization::{facts, members};
use crate::{Caller, Error, System};
use governance::event::{Actor, EventDetail};
use governance::ids::{MemberId, OrganizationId};
use governance::organization::people::Unconfirmed;
use governance::wire::unconfirmed::UnconfirmedView;
use governance::{Permission, Refusal, Request, Roster};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use uuid::Uuid;

/// Lists the active accounts that wait for a confirmation, by name, and then the secrets that work.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<UnconfirmedView>, Error> {
    let tx = begin_read(system, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    if !roster.has_permission(caller.member, Permission::RequestsReview) {
        tx.authorize(caller, Permission::MembersManage).await?;
    }

    // Finding the confirmers reads every approver, and their list depends only on the maker.
    let mut by_maker = BTreeMap::new();
    let view = |(unconfirmed, name): (Unconfirmed, String)| match by_maker.entry(unconfirmed.makers()) {
        Entry::Vacant(entry) => entry.insert(UnconfirmedView::new(unconfirmed, name, caller.member, &roster)).clone(),
        Entry::Occupied(entry) => UnconfirmedView { id: unconfirmed.id, name, ..entry.get().clone() },
    };
    Ok(load_waiting(&tx, system, caller.organization, &roster).await?.into_iter().map(view).collect())
}

/// Confirms all of these or none, and skips those that need no confirmation. Only people can, not tokens.
///
/// Fails with [`governance::Refusal::SamePerson`] if the caller counts as the maker of one.
#[operation]
pub async fn confirm(system: &System, caller: &Caller, ids: &[Uuid]) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::RequestsReview).await?;
    if ids.is_empty() {
        return Err(Error::field("ids", t!(accounts.nothing_to_confirm)));
    }

    let roster = facts::roster(&tx, caller.organization).await?;
    let chosen = BTreeMap::from_iter(ids.iter().filter_map(|id| Some((*id, roster.unconfirmed(*id)?))));
    for unconfirmed in chosen.into_values() {
        if !roster.can_confirm(caller.member, unconfirmed) {
            return Err(Refusal::SamePerson(roster.describe_one_person(unconfirmed)).into());
        }
        record(&tx, system, caller.organization, caller.actor(), unconfirmed, &roster).await?;
    }
    tx.commit().await
}

/// Lists what waits for a confirmation, with its ID, for the server's administrator.
#[operation]
pub async fn list_for_administrator(system: &System, organization: Option<&str>) -> Result<Vec<String>, Error> {
    let tx = system.store.read().await?;
    let organization = super::organizations::resolve(&tx, organization).await?;
    let roster = facts::roster(&tx, organization).await?;
    let line = |(unconfirmed, name): (Unconfirmed, String)| {
        t!(accounts.unconfirmed_line, id = unconfirmed.id, name, maker = roster.member_name(unconfirmed.maker))
    };
    Ok(load_waiting(&tx, system, organization, &roster).await?.into_iter().map(line).collect())
}

/// Confirms an account by its email address or ID, or a secret by its ID. Returns its name.
#[operation]
pub async fn confirm_as_administrator(
    system: &System,
    organization: Option<&str>,
    text: &str,
) -> Result<String, Error> {
    let tx = system.store.write().await?;
    let organization = super::organizations::resolve(&tx, organization).await?;
    let roster = facts::load_for_change(&tx, organization).await?.roster;
    let id = roster.find_member(text).map(|member| member.id.0).or_else(|| text.trim().parse().ok());
    let unconfirmed = id.and_then(|id| roster.unconfirmed(id));
    let unconfirmed = unconfirmed.ok_or_else(|| Error::Conflict(t!(accounts.not_unconfirmed, text)))?;

    record(&tx, system, organization, Actor::System, unconfirmed, &roster).await?;
    let name = load_name(&tx, organization, unconfirmed, &roster).await?;
    tx.commit().await?;
    Ok(name)
}

/// Returns what keeps the caller or everyone from approving a pending request.
pub(crate) async fn find_blocking(
    tx: &Tx,
    caller: &Caller,
    request: &Request,
    roster: &Roster,
) -> Result<Option<UnconfirmedView>, Error> {
    let Some(unconfirmed) = request.find_blocking_unconfirmed(caller.member, roster) else { return Ok(None) };
    let name = load_name(tx, caller.organization, unconfirmed, roster).await?;
    Ok(Some(UnconfirmedView::new(unconfirmed, name, caller.member, roster)))
}

async fn load_waiting(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    roster: &Roster,
) -> Result<Vec<(Unconfirmed, String)>, Error> {
    let mut waiting = Vec::new();
    if !roster.has_unconfirmed() {
        return Ok(waiting);
    }

    for member in members::sorted_by_name(tx, organization).await?.iter().filter_map(|id| roster.active(*id)) {
        let unconfirmed = roster.unconfirmed(member.id.0).filter(|one| !one.awaits_provider);
        waiting.extend(unconfirmed.map(|one| (one, member.name_with_email())));
    }
    for token in tokens::list(tx, organization).await?.iter().filter(|token| roster.can_act(token.owner)) {
        let secrets = token.usable_secrets(system.now()).filter_map(|secret| roster.unconfirmed(secret.0));
        waiting.extend(secrets.map(|secret| (secret, secret_name(secret, token, roster))));
    }
    Ok(waiting)
}

async fn record(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    actor: Actor,
    unconfirmed: Unconfirmed,
    roster: &Roster,
) -> Result<(), Error> {
    makers::confirm(tx, unconfirmed.id).await?;
    let (subject, detail) = match roster.member(MemberId(unconfirmed.id)) {
        Some(member) => (t!(subjects.member, name = member.name), EventDetail::MemberConfirmed),
        None => {
            let token = load_token(tx, organization, unconfirmed).await?;
            (t!(subjects.token, name = token.name), EventDetail::TokenConfirmed)
        }
    };
    events::record_as(tx, system, organization, actor, subject, detail).await
}

async fn load_token(tx: &Tx, organization: OrganizationId, secret: Unconfirmed) -> Result<Token, Error> {
    let id = makers::token_with_secret(tx, secret.id).await?;
    tokens::find(tx, organization, id.ok_or_else(|| Error::internal("a secret has no token"))?).await
}

async fn load_name(
    tx: &Tx,
    organization: OrganizationId,
    unconfirmed: Unconfirmed,
    roster: &Roster,
) -> Result<String, Error> {
    match roster.member(MemberId(unconfirmed.id)) {
        Some(member) => Ok(member.name_with_email()),
        None => Ok(secret_name(unconfirmed, &load_token(tx, organization, unconfirmed).await?, roster)),
    }
}

fn secret_name(secret: Unconfirmed, token: &Token, roster: &Roster) -> String {
    let account = roster.member_name(token.owner);
    if token.pipeline.is_some() {
        t!(accounts.unconfirmed_pipeline, pipeline = token.name, account)
    } else if token.secret_id.is_some_and(|current| current.0 == secret.id) {
        t!(accounts.unconfirmed_token, token = token.name, account)
    } else {
        t!(accounts.unconfirmed_earlier_secret, token = token.name, account)
    }
}
