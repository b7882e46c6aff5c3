//! Lists the issuers whose jobs Countersign can re-run.

use crate::service_accounts::authorize;
use crate::store::Tx;
use crate::store::identity::{code_host_tokens, tokens};
use crate::{Caller, Error, System};
use governance::ids::OrganizationId;
use governance::wire::service_accounts::CodeHostTokenView;

/// Returns each issuer that has a token or a trusted pipeline, sorted by its URL.
#[operation]
pub async fn list_tokens(system: &System, caller: &Caller) -> Result<Vec<CodeHostTokenView>, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    load(&tx, caller.organization).await
}

pub(super) async fn load(tx: &Tx, organization: OrganizationId) -> Result<Vec<CodeHostTokenView>, Error> {
    let mut all = code_host_tokens::list(tx, organization).await?;
    let unrevoked = tokens::list(tx, organization).await?.into_iter().filter(|token| token.revoked_at.is_none());
    for pipeline in unrevoked.filter_map(|token| token.pipeline) {
        if all.iter().all(|listed| listed.issuer != pipeline.issuer) {
            all.push(CodeHostTokenView::new(pipeline.host, pipeline.issuer));
        }
    }
    all.sort_by(|one, other| one.issuer.cmp(&other.issuer));
    Ok(all)
}

pub(super) async fn find(
    tx: &Tx,
    organization: OrganizationId,
    issuer: &str,
) -> Result<Option<CodeHostTokenView>, Error> {
    let issuer = issuer.trim().trim_end_matches('/');
    Ok(load(tx, organization).await?.into_iter().find(|listed| listed.issuer == issuer))
}
