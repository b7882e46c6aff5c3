//! Creates organizations and adds members. Shared by setup, bootstrap and the server administrator's command.

use crate::store::Tx;
use crate::store::identity::logins::Login;
use crate::store::organization::members::NewMemberRow;
use crate::store::organization::{members, organizations, teams};
use crate::{Error, System};
use governance::Settings;
use governance::ids::{MemberId, OrgRoleId, OrganizationId, TeamId};
use governance::organization::people::{OWNER, OrgRole, built_in_roles};
use governance::timing::zone::Tz;

/// A newly created organization, with its built-in roles and no members.
pub(super) struct CreatedOrganization {
    pub id: OrganizationId,
    pub owner_role: OrgRoleId,
}

/// Creates an organization with the built-in roles. The slug is derived from the name.
pub(super) async fn create_organization(
    tx: &Tx,
    system: &System,
    name: &str,
    timezone: Tz,
) -> Result<CreatedOrganization, Error> {
    let id = system.new_id();
    let slug = find_unused_slug(tx, name).await?;
    let settings = Settings { timezone, ..Settings::default() };
    organizations::insert(tx, id, &slug, name, &settings, system.now()).await?;
    let mut owner = None;
    for (name, permissions) in built_in_roles() {
        let role = OrgRole { id: system.new_id(), name: name.to_owned(), permissions, built_in: true };
        teams::insert_role(tx, id, &role).await?;
        if name == OWNER {
            owner = Some(role.id);
        }
    }
    Ok(CreatedOrganization {
        id,
        owner_role: owner.ok_or_else(|| Error::internal("the built-in owner role is missing"))?,
    })
}

/// Adds a login to an organization as a member with the given roles and teams.
pub(super) async fn add_member(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    login: &Login,
    name: &str,
    roles: impl IntoIterator<Item = OrgRoleId>,
    in_teams: impl IntoIterator<Item = TeamId>,
) -> Result<MemberId, Error> {
    let id = system.new_id();
    let joining = NewMemberRow { id, organization, login: login.id, name: name.to_owned(), email: login.email.clone() };
    members::insert(tx, &joining, system.now()).await?;
    members::grant_roles(tx, id, roles).await?;
    for team in in_teams {
        members::add_to_team(tx, team, [id]).await?;
    }
    Ok(id)
}

async fn find_unused_slug(tx: &Tx, name: &str) -> Result<String, Error> {
    let mut base: String = slug::slugify(name).chars().take(50).collect();
    if base.is_empty() {
        base = "organization".to_owned();
    }
    let mut slug = base.clone();
    for number in 2.. {
        if !organizations::is_slug_taken(tx, &slug).await? {
            break;
        }
        slug = format!("{base}-{number}");
    }
    Ok(slug)
}
