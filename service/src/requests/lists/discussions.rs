//! Counts the comments on requests, for lists that don't load their timelines.

use crate::store::Tx;
use crate::store::audit::log;
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::{MemberId, OrganizationId, RequestId};
use governance::wire::directory::TokenScope;
use std::collections::BTreeMap;

/// The comments on a request, apart from those of reviews.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Discussion {
    pub comments: usize,
    /// The last request for changes of each member who hasn't reviewed since, as Markdown.
    pub open_change_requests: BTreeMap<MemberId, String>,
}

/// Returns the discussions of those requests that have a comment.
#[operation]
pub async fn discussions(
    system: &System,
    caller: &Caller,
    ids: &[RequestId],
) -> Result<BTreeMap<RequestId, Discussion>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let ids = &caller.reader().readable(&tx, ids.to_vec(), system.now()).await?;
    load_discussions(&tx, caller.organization, ids).await
}

pub(crate) async fn load_discussions(
    tx: &Tx,
    organization: OrganizationId,
    ids: &[RequestId],
) -> Result<BTreeMap<RequestId, Discussion>, Error> {
    let mut all: BTreeMap<RequestId, Discussion> = BTreeMap::new();
    for (request, author, detail) in log::comments(tx, organization, ids).await? {
        if let EventDetail::RequestCommented { comment, changes_requested } = detail {
            let discussion = all.entry(request).or_default();
            discussion.comments += 1;
            discussion.open_change_requests.extend(changes_requested.then_some((author, comment)));
        } else if let Some(discussion) = all.get_mut(&request) {
            discussion.open_change_requests.remove(&author);
        }
    }
    Ok(all)
}
