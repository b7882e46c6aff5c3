//! Creates and finds organizations, for the server administrator's command line.

use super::provisioning::{CreatedOrganization, add_member, create_organization};
use super::{invitations, is_verified};
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::logins;
use crate::store::organization::organizations;
use crate::{Error, System, input};
use governance::FieldErrors;
use governance::event::{Actor, EventDetail};
use governance::ids::OrganizationId;
use governance::support::names;
use governance::timing::zone::Tz;
use governance::wire::accounts::OrganizationRef;

/// Creates an organization, and returns a message that describes the result. If `owner_email` is the verified address
/// of a login, that login becomes the owner immediately. Otherwise the message contains an invitation link for the
/// owner.
#[operation]
pub async fn create(system: &System, name: &str, owner_email: &str) -> Result<String, Error> {
    let mut errors = FieldErrors::default();
    let name = input::name(&mut errors, "name", name);
    let email = input::email(&mut errors, "email", owner_email);
    errors.or(())?;

    let tx = system.store.write().await?;
    let CreatedOrganization { id, owner_role: owner } = create_organization(&tx, system, &name, Tz::UTC).await?;
    let existing = logins::by_email(&tx, &email).await?;
    // Don't trust an unverified login: someone else could have joined another organization with this address.
    let verified = match &existing {
        Some(login) => is_verified(&tx, login.id).await?,
        None => false,
    };
    let (actor, sentence) = if let Some(login) = existing.filter(|_| verified) {
        let member = add_member(&tx, system, id, &login, &login.name, [owner], []).await?;
        (Actor::member(member), t!(accounts.organization_created, name, email))
    } else {
        let url = invitations::invite_first_owner(&tx, system, id, &email, owner).await?;
        (Actor::System, t!(accounts.organization_created_with_link, name, url))
    };
    events::record_as(&tx, system, id, actor, t!(subjects.organization, name), EventDetail::OrganizationCreated)
        .await?;
    tx.commit().await?;
    Ok(sentence)
}

/// Finds an organization by slug or name. Without a name, returns the only organization.
pub(crate) async fn resolve(tx: &Tx, text: Option<&str>) -> Result<OrganizationId, Error> {
    let mut all: Vec<OrganizationRef> = Vec::new();
    for id in organizations::list_ids(tx).await? {
        all.push(organizations::reference(tx, id).await?);
    }
    let found = match text {
        Some(text) => names::find(all.iter(), text, |one| [one.slug.as_str(), one.name.as_str()]),
        None => all.iter().collect(),
    };
    if let Some(one) = names::only(&found) {
        return Ok(one.id);
    }
    if all.is_empty() {
        return Err(Error::NotFound(t!(errors.organization)));
    }
    let slugs: Vec<&str> = all.iter().map(|one| one.slug.as_str()).collect();
    Err(Error::Conflict(t!(policies.name_organization, organizations = slugs.join(", "))))
}
