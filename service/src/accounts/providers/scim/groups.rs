//! SCIM groups. The organization's [rules](crate::accounts::providers::rules) map them to teams and org roles.

use super::{Client, Lookup, Resource, ScimTransaction};
use crate::accounts::providers::groups::MemberSync;
use crate::store::audit::events;
use crate::store::identity::providers;
use crate::store::identity::scim::groups::{self, GroupUserSelection};
use crate::store::identity::scim::{removals, users};
use crate::{Error, System};
use governance::event::{Actor, EventDetail};
use governance::organization::scim::Group;
use uuid::Uuid;

/// Returns the matching groups, oldest first.
#[operation]
pub async fn find(
    system: &System,
    client: &Client,
    lookup: Lookup<'_>,
    with_users: bool,
) -> Result<Vec<Resource<Group>>, Error> {
    let with = if with_users { GroupUserSelection::All } else { GroupUserSelection::None };
    groups::find(&system.store.read().await?, client.connection.id, lookup, with).await
}

/// Creates a group. Unknown users are ignored, so that a recently deleted user doesn't block changes for the others.
///
/// Fails with [`Error::Conflict`] if another group has the name.
#[operation]
pub async fn create(system: &System, client: &Client, group: &Group) -> Result<Resource<Group>, Error> {
    let change = ScimTransaction::begin(system, client).await?;
    let group = change.new_resource(group.clone());
    save(change, &Group::default(), group).await
}

/// Updates a group. `edit` receives the current attributes and returns the new ones. Validates like [`create`].
#[operation]
pub async fn update(
    system: &System,
    client: &Client,
    id: Uuid,
    edit: &(dyn Fn(&Group) -> Result<Group, Error> + Sync),
) -> Result<Resource<Group>, Error> {
    let change = ScimTransaction::begin(system, client).await?;
    let before = load(&change, id).await?;
    let group = Resource { attributes: edit(&before.attributes)?, changed_at: system.now(), ..before };
    save(change, &before.attributes, group).await
}

/// Deletes a group. Its members lose the teams and org roles that it granted.
#[operation]
pub async fn delete(system: &System, client: &Client, id: Uuid) -> Result<(), Error> {
    let change = ScimTransaction::begin(system, client).await?;
    let before = load(&change, id).await?;
    groups::delete(&change.tx, id).await?;
    sync_members_and_commit(change, &before.attributes, &Group::default()).await
}

async fn load(change: &ScimTransaction<'_>, id: Uuid) -> Result<Resource<Group>, Error> {
    let mut found =
        groups::find(&change.tx, change.client.connection.id, Lookup::Id(id), GroupUserSelection::All).await?;
    found.pop().ok_or(Error::NotFound(t!(errors.group)))
}

async fn save(
    change: ScimTransaction<'_>,
    before: &Group,
    mut group: Resource<Group>,
) -> Result<Resource<Group>, Error> {
    let (tx, connection) = (&change.tx, change.client.connection.id);
    group.attributes.errors().or(())?;
    let Group { display_name: name, users: user_ids, .. } = &mut group.attributes;
    if groups::find(tx, connection, Lookup::Name(name), GroupUserSelection::None)
        .await?
        .iter()
        .any(|other| other.id != group.id)
    {
        return Err(Error::Conflict(t!(single_sign_on.group_name_taken, name)));
    }
    let joining = users::by_ids(tx, connection, &(&*user_ids - &before.users)).await?;
    user_ids.retain(|user| before.users.contains(user));
    user_ids.extend(joining.iter().map(|user| user.resource.id));
    groups::save(tx, connection, &group, &before.users).await?;
    rename_in_rules(&change, before.display_name.trim(), group.attributes.display_name.trim()).await?;
    sync_members_and_commit(change, before, &group.attributes).await?;
    Ok(group)
}

/// Renames a group in the rules, so that it keeps granting the same teams and org roles.
async fn rename_in_rules(change: &ScimTransaction<'_>, from: &str, to: &str) -> Result<(), Error> {
    let MemberSync { tx, system, organization, provider, .. } = change.member_sync();
    let mut rules = providers::rules(tx, organization).await?;
    if !rules.rename_group(&provider.issuer, from, to) {
        return Ok(());
    }
    providers::set_rules(tx, organization, &rules).await?;
    let change = t!(single_sign_on.renamed_group, provider = provider.name, from, to);
    let (subject, detail) = (t!(subjects.single_sign_on).to_owned(), EventDetail::OrganizationChanged { change });
    events::record_as(tx, system, organization, Actor::System, subject, detail).await
}

/// Records which members left the group, which overrides the groups from their last login. Then syncs teams and org
/// roles, and commits.
async fn sync_members_and_commit(change: ScimTransaction<'_>, before: &Group, after: &Group) -> Result<(), Error> {
    let connection = &change.client.connection;
    let leaving = if before.names().eq(after.names()) { &before.users - &after.users } else { before.users.clone() };
    for member in users::by_ids(&change.tx, connection.id, &leaving).await?.into_iter().filter_map(|user| user.member) {
        removals::edit(&change.tx, member, &connection.issuer, |removal| removal.left_groups.extend(before.names()))
            .await?;
    }
    if before != after {
        change.member_sync().sync_all_groups().await?;
    }
    change.commit().await
}
