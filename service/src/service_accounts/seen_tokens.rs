//! Lists the tokens that keep working after the person who saw their secrets has left.

use crate::store::identity::secret_viewers::SecretEvents;
use crate::store::identity::tokens;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::MemberId;
use governance::wire::directory::TokenView;

/// Returns the usable tokens of service accounts with a working secret that this member created. Needs `members.manage`.
#[operation]
pub async fn tokens_seen_by(system: &System, caller: &Caller, member: MemberId) -> Result<Vec<TokenView>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let now = system.now();
    let mut found = tokens::list(&tx, caller.organization).await?;
    found.retain(|token| {
        roster.service_account(token.owner).is_some() && token.pipeline.is_none() && token.is_usable(now)
    });
    if !found.is_empty() {
        let events = SecretEvents::load(&tx, caller.organization).await?;
        found.retain(|token| events.has_seen(member, token, now));
    }
    Ok(found.into_iter().map(|token| token.into_view(&roster, now)).collect())
}
