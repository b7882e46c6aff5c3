//! Turns SCIM on and off. Only owners can, because a SCIM token can deactivate owners.

use super::url;
use crate::accounts::providers::rules::{issuer_named, name_of, role_named};
use crate::directory::grants;
use crate::store::idempotency::{recall, remember};
use crate::store::scim::connections::{self, Connection};
use crate::store::scim::groups::{self, WithUsers};
use crate::store::scim::{Lookup, users};
use crate::store::{Tx, events, facts};
use crate::{Caller, Error, Idempotency, System, secret, tokens};
use governance::event::Happening;
use governance::ids::OrganizationId;
use governance::names::sort_key;
use governance::wire::Ref;
use governance::wire::single_sign_on::{ScimBody, ScimToken, ScimView};
use governance::{FieldErrors, Permission, Roster};
use std::iter;

/// Creates a provider's SCIM token. Its previous token stops working, but the users and groups that it sent are kept.
///
/// Fails with [`Error::Conflict`] if the idempotency key has already created a token.
#[tracing::instrument(skip_all)]
pub async fn connect(
    system: &System,
    caller: &Caller,
    body: &ScimBody,
    key: Option<&Idempotency>,
) -> Result<ScimToken, Error> {
    let (tx, roster) = as_owner(system, caller).await?;
    if recall(&tx, caller, key).await?.is_some() {
        return Err(Error::Conflict(t!(single_sign_on.token_already_created).to_owned()));
    }
    let mut errors = FieldErrors::default();
    let issuer = issuer_named(&mut errors, "provider", body.provider.as_deref(), system, iter::empty());
    let role = role_named(&mut errors, "orgRole", &body.org_role, &roster);
    let (issuer, role) = issuer.zip(role).ok_or(errors)?;

    let organization = caller.organization;
    let (provider, role_name) = (name_of(system, &issuer), roster.role_name(role));
    let (id, change) = match connections::find(&tx, organization, &issuer).await? {
        Some(before) => (before.id, t!(single_sign_on.replaced_scim_token, provider, role = role_name)),
        None => (system.new_id(), t!(single_sign_on.turned_on_scim, provider, role = role_name)),
    };
    let secret = tokens::new_secret();
    let secret_hash = secret::fingerprint(&secret);
    connections::save(&tx, Connection { id, organization, issuer, role, secret_hash, last_used_at: None }).await?;
    remember(&tx, caller, key, id, system.now()).await?;
    finish(tx, system, caller, change).await?;
    Ok(ScimToken { url: url(system), secret })
}

/// Revokes a provider's SCIM token, and deletes the users and groups that it sent. Members don't change.
#[tracing::instrument(skip_all)]
pub async fn disconnect(system: &System, caller: &Caller, provider: Option<&str>) -> Result<(), Error> {
    let (tx, _) = as_owner(system, caller).await?;
    let all = connections::of_organization(&tx, caller.organization).await?;
    let mut errors = FieldErrors::default();
    let issuer = issuer_named(&mut errors, "provider", provider, system, all.iter().map(|one| one.issuer.as_str()));
    let issuer = issuer.ok_or(errors)?;
    let connection = all.iter().find(|one| one.issuer == issuer).ok_or(Error::NotFound(t!(errors.scim_token)))?;
    connections::delete(&tx, connection.id).await?;
    finish(tx, system, caller, t!(single_sign_on.turned_off_scim, provider = name_of(system, &issuer))).await
}

async fn as_owner(system: &System, caller: &Caller) -> Result<(Tx, Roster), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    caller.in_person(t!(errors.set_up_scim))?;
    let roster = facts::load_for_change(&tx, caller.organization).await?.roster;
    if grants::is_owner(&roster, caller.member) { Ok((tx, roster)) } else { Err(Error::OwnersOnly) }
}

async fn finish(tx: Tx, system: &System, caller: &Caller, change: String) -> Result<(), Error> {
    let happening = Happening::OrganizationChanged { change };
    events::tell(&tx, system, caller, t!(subjects.single_sign_on).to_owned(), happening).await?;
    tx.commit().await
}

/// Lists the organization's SCIM connections, for display.
pub(in crate::accounts::providers) async fn views(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    roster: &Roster,
) -> Result<Vec<ScimView>, Error> {
    let mut views = Vec::new();
    for connection in connections::of_organization(tx, organization).await? {
        let sent = groups::find(tx, connection.id, Lookup::All, WithUsers::None).await?;
        let mut groups: Vec<_> = sent.into_iter().map(|group| group.attributes.display_name).collect();
        groups.sort_by_cached_key(|name| sort_key(name));
        views.push(ScimView {
            provider: name_of(system, &connection.issuer).to_owned(),
            url: url(system),
            org_role: roster.role(connection.role).map(|role| Ref::new(role.id.0, &role.name)),
            users: users::count_active(tx, connection.id).await?,
            groups,
            last_used_at: connection.last_used_at,
        });
    }
    Ok(views)
}
