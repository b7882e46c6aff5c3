//! Turns SCIM on and off. Only owners can, because a SCIM token can deactivate owners.

use super::url;
use crate::accounts::providers::rules::{provider_name, resolve_grantable_role, resolve_issuer};
use crate::directory::grants;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::database::idempotency::{find_created, record_created};
use crate::store::identity::scim::connections::{self, ScimConnection};
use crate::store::identity::scim::groups::{self, GroupUserSelection};
use crate::store::identity::scim::{Lookup, users};
use crate::store::organization::facts;
use crate::{Caller, Error, Idempotency, System, secret, tokens};
use governance::event::EventDetail;
use governance::ids::OrganizationId;
use governance::support::names::sort_key;
use governance::wire::Ref;
use governance::wire::single_sign_on::{ScimBody, ScimToken, ScimView};
use governance::{FieldErrors, Permission, Roster};
use std::iter;

/// Creates a provider's SCIM token. Its previous token stops working, but the users and groups that it sent are kept.
///
/// Fails with [`Error::Conflict`] if the idempotency key has already created a token.
#[operation]
pub async fn connect(
    system: &System,
    caller: &Caller,
    body: &ScimBody,
    key: Option<&Idempotency>,
) -> Result<ScimToken, Error> {
    let (tx, roster) = begin_as_owner(system, caller).await?;
    if find_created(&tx, caller, key).await?.is_some() {
        return Err(Error::Conflict(t!(single_sign_on.token_already_created).to_owned()));
    }
    let mut errors = FieldErrors::default();
    let issuer = resolve_issuer(&mut errors, "provider", body.provider.as_deref(), system, iter::empty());
    let role = resolve_grantable_role(&mut errors, "orgRole", &body.org_role, &roster);
    let (issuer, role) = issuer.zip(role).ok_or(errors)?;

    let organization = caller.organization;
    let (provider, role_name) = (provider_name(system, &issuer), roster.role_name(role));
    let (id, change) = match connections::find(&tx, organization, &issuer).await? {
        Some(before) if before.role == role => (before.id, t!(single_sign_on.replaced_scim_token, provider)),
        Some(before) => {
            let old = roster.role_name(before.role);
            (before.id, t!(single_sign_on.replaced_scim_token_and_role, provider, old, new = role_name))
        }
        None => (system.new_id(), t!(single_sign_on.turned_on_scim, provider, role = role_name)),
    };
    let secret = tokens::new_secret();
    let secret_hash = secret::fingerprint(&secret);
    let made_by = Some(caller.member);
    let connection = ScimConnection { id, organization, issuer, role, secret_hash, last_used_at: None, made_by };
    connections::save(&tx, connection).await?;
    record_created(&tx, caller, key, id, system.now()).await?;
    record_and_commit(tx, system, caller, change).await?;
    Ok(ScimToken { url: url(system), secret })
}

/// Revokes a provider's SCIM token, and deletes the users and groups that it sent. Members don't change.
#[operation]
pub async fn disconnect(system: &System, caller: &Caller, provider: Option<&str>) -> Result<(), Error> {
    let (tx, _) = begin_as_owner(system, caller).await?;
    let all = connections::for_organization(&tx, caller.organization).await?;
    let mut errors = FieldErrors::default();
    let issuer = resolve_issuer(&mut errors, "provider", provider, system, all.iter().map(|one| one.issuer.as_str()));
    let issuer = issuer.ok_or(errors)?;
    let connection = all.iter().find(|one| one.issuer == issuer).ok_or(Error::NotFound(t!(errors.scim_token)))?;
    connections::delete(&tx, connection.id).await?;
    record_and_commit(tx, system, caller, t!(single_sign_on.turned_off_scim, provider = provider_name(system, &issuer)))
        .await
}

async fn begin_as_owner(system: &System, caller: &Caller) -> Result<(Tx, Roster), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    caller.require_in_person(t!(errors.set_up_scim))?;
    let roster = facts::load_for_change(&tx, caller.organization).await?.roster;
    if grants::is_owner(&roster, caller.member) { Ok((tx, roster)) } else { Err(Error::OwnersOnly) }
}

async fn record_and_commit(tx: Tx, system: &System, caller: &Caller, change: String) -> Result<(), Error> {
    let detail = EventDetail::OrganizationChanged { change };
    events::record(&tx, system, caller, t!(subjects.single_sign_on).to_owned(), detail).await?;
    tx.commit().await
}

/// Lists the organization's SCIM connections, for display.
pub(in crate::accounts::providers) async fn connection_views(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    roster: &Roster,
) -> Result<Vec<ScimView>, Error> {
    let mut views = Vec::new();
    for connection in connections::for_organization(tx, organization).await? {
        let scim_groups = groups::find(tx, connection.id, Lookup::All, GroupUserSelection::None).await?;
        let mut groups: Vec<_> = scim_groups.into_iter().map(|group| group.attributes.display_name).collect();
        groups.sort_by_cached_key(|name| sort_key(name));
        views.push(ScimView {
            provider: provider_name(system, &connection.issuer).to_owned(),
            url: url(system),
            org_role: roster.role(connection.role).map(|role| Ref::new(role.id.0, &role.name)),
            users: users::count_active(tx, connection.id).await?,
            groups,
            last_used_at: connection.last_used_at,
        });
    }
    Ok(views)
}
