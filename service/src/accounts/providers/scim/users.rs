//! Finds, creates, updates and deletes SCIM users.

use super::{Client, Lookup, Resource, ScimTransaction, member, removal};
use crate::directory::grants;
use crate::store::identity::scim::users::{self, StoredScimUser};
use crate::{Error, System, input};
use governance::organization::scim::User;
use uuid::Uuid;

/// Returns the matching users, oldest first.
#[operation]
pub async fn find(system: &System, client: &Client, lookup: Lookup<'_>) -> Result<Vec<Resource<User>>, Error> {
    let found = users::find(&system.store.read().await?, client.connection.id, lookup).await?;
    Ok(found.into_iter().map(|user| user.resource).collect())
}

/// Creates a user, and links it to the member with its email address or to a new member.
///
/// Fails with [`Error::Conflict`] if another user has the name or address, and with [`Error::Invalid`] if the last
/// owner would be deactivated.
#[operation]
pub async fn create(system: &System, client: &Client, user: &User) -> Result<Resource<User>, Error> {
    let change = ScimTransaction::begin(system, client).await?;
    let active = user.active.unwrap_or(true);
    let resource = change.new_resource(User { active: Some(active), ..user.clone() });
    save(change, None, StoredScimUser { resource, active, member: None }).await
}

/// Updates a user. `edit` receives the current attributes and returns the new ones. Validates like [`create`].
#[operation]
pub async fn update(
    system: &System,
    client: &Client,
    id: Uuid,
    edit: &(dyn Fn(&User) -> Result<User, Error> + Sync),
) -> Result<Resource<User>, Error> {
    let change = ScimTransaction::begin(system, client).await?;
    let before = load(&change, id).await?;
    let attributes = edit(&before.resource.attributes)?;
    let active = attributes.active.unwrap_or(before.active);
    let resource = Resource { attributes, changed_at: system.now(), ..before.resource };
    save(change, Some(&before), StoredScimUser { resource, active, member: before.member }).await
}

/// Deletes a user. Its member is deactivated, but kept for the history. Fails with [`Error::Invalid`] for the last
/// owner.
#[operation]
pub async fn delete(system: &System, client: &Client, id: Uuid) -> Result<(), Error> {
    let change = ScimTransaction::begin(system, client).await?;
    let mut user = StoredScimUser { active: false, ..load(&change, id).await? };
    let change = sync_member(change, &mut user).await?;
    if let Some(member) = user.member.and_then(|id| change.roster.member(id)) {
        removal::leave_groups(change.member_sync(), member).await?;
    }
    users::delete(&change.tx, id).await?;
    change.commit().await
}

async fn load(change: &ScimTransaction<'_>, id: Uuid) -> Result<StoredScimUser, Error> {
    users::find(&change.tx, change.client.connection.id, Lookup::Id(id))
        .await?
        .pop()
        .ok_or(Error::NotFound(t!(errors.user)))
}

async fn save(
    change: ScimTransaction<'_>,
    before: Option<&StoredScimUser>,
    mut user: StoredScimUser,
) -> Result<Resource<User>, Error> {
    let validation = validate_user(&change, &user).await;
    // Providers often change names and addresses when they deactivate a user. Keep the old attributes if the new ones
    // would block the deactivation, or would let someone join who is known only by their old address.
    let is_refused = matches!(validation, Err(Error::Invalid(_) | Error::Conflict(_)));
    let keeps_old_attributes =
        |before: &&StoredScimUser| if before.member.is_some() { is_refused } else { before.active };
    match before.filter(|_| !user.active).filter(keeps_old_attributes) {
        Some(before) => user.resource.attributes = User { active: Some(false), ..before.resource.attributes.clone() },
        None => validation?,
    }
    let change = sync_member(change, &mut user).await?;
    change.commit().await?;
    Ok(user.resource)
}

/// Syncs a user's member. Deactivating the last owner fails, but their sessions and tokens are still ended, in a
/// separate transaction.
async fn sync_member<'a>(change: ScimTransaction<'a>, user: &mut StoredScimUser) -> Result<ScimTransaction<'a>, Error> {
    let (system, client) = (change.system, change.client);
    let result = Box::pin(member::sync_user(change.member_sync(), &client.connection, user)).await;
    let Err(error) = result else { return Ok(change) };
    let is_refused = !user.active && matches!(error, Error::Invalid(_));
    let owner = user.member.filter(|id| is_refused && grants::is_last_owner(&change.roster, *id));
    drop(change);
    if let Some(owner) = owner {
        let change = ScimTransaction::begin(system, client).await?;
        Box::pin(removal::log_out_last_owner(change.member_sync(), owner)).await?;
        change.commit().await?;
    }
    Err(error)
}

async fn validate_user(change: &ScimTransaction<'_>, user: &StoredScimUser) -> Result<(), Error> {
    let Client { connection, provider } = change.client;
    let Resource { id, attributes, .. } = &user.resource;
    let (mut errors, email) = (attributes.errors(), attributes.email());
    if !input::is_email(&email) {
        errors.add("emails", t!(single_sign_on.needs_email));
    } else if let Some(domain) = provider.refused_domain(&email).filter(|_| user.active) {
        errors.add("emails", t!(single_sign_on.email_at_other_domain, domain, provider = provider.name));
    }
    errors.or(())?;
    let is_other = |other: StoredScimUser| other.resource.id != *id;
    let name = &attributes.user_name;
    if users::find(&change.tx, connection.id, Lookup::Name(name)).await?.pop().is_some_and(is_other) {
        return Err(Error::Conflict(t!(single_sign_on.user_name_taken, name)));
    }
    if users::by_email(&change.tx, connection.id, &email).await?.is_some_and(is_other) {
        return Err(Error::Conflict(t!(single_sign_on.user_email_taken, email)));
    }
    Ok(())
}
