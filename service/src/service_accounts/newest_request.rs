//! Finds a pipeline's newest request, which shows that its set-up works.

use crate::store::identity::tokens;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::TokenId;

/// Returns the number of the last request that was opened with a token, if that was recent. Needs `tokens.manage`.
#[operation]
pub async fn newest_request(system: &System, caller: &Caller, token: TokenId) -> Result<Option<u64>, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::TokensManage).await?;
    tokens::newest_request(&tx, caller.organization, token).await
}
