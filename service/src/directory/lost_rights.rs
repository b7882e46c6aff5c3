//! Ends what a member holds, once they lose the right to it. It stays ended if they get that right back.

use crate::break_glass::ending::end_unauthorized_sessions;
use crate::store::identity::{account_links, logins, sessions};
use crate::store::organization::{facts, members};
use crate::store::requests::{self, issued_credentials};
use crate::store::{Reader, Tx};
use crate::{Error, System};
use governance::event::Actor;
use governance::ids::{MemberId, OrganizationId};

/// Ends the break-glass sessions and the access whose holders can no longer have them. Call this after writing a change
/// to members, service accounts or roles. The organization must be locked.
pub(crate) async fn end_sessions_and_access(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    by: Actor,
) -> Result<(), Error> {
    end_unauthorized_sessions(tx, system, organization, by).await?;
    let mut running = issued_credentials::running_accesses(tx).await?;
    running.retain(|(owner, _)| *owner == organization);
    if running.is_empty() {
        return Ok(());
    }
    let facts = facts::load(tx, organization).await?;
    let now = system.now();
    for (_, id) in running {
        let loaded = requests::load_for_update(tx, Reader::system(organization), id, now).await?;
        if let Some(ended) = loaded.request.clone().end_access_if_holder_lost_right(&facts, by, now) {
            requests::record(tx, &loaded, &ended, &facts).await?;
        }
    }
    Ok(())
}

/// Keeps a member's browsers out of the organization for good. Call this after deactivating or reactivating them.
///
/// A browser's session serves all of a login's organizations. So it lasts while it can only open others, and ends before
/// it could open this one again.
pub(crate) async fn end_logins(tx: &Tx, member: MemberId) -> Result<(), Error> {
    let login = logins::for_member(tx, member).await?.id;
    let memberships = members::memberships(tx, login).await?;
    if memberships.is_empty() {
        account_links::delete_for_login(tx, login).await?;
    }
    if memberships.is_empty() || memberships.iter().any(|one| one.member == member) {
        sessions::delete_all_for_login(tx, login, None).await?;
    }
    Ok(())
}
