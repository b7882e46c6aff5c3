//! Counts the comments on requests, for lists that don't load their timelines.

use crate::store::log;
use crate::{Caller, Error, System};
use governance::event::Happening;
use governance::ids::{MemberId, RequestId};
use governance::wire::directory::TokenScope;
use governance::wire::requests::ReviewView;
use std::collections::BTreeMap;

/// The comments on a request, apart from those of reviews.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Discussion {
    pub comments: usize,
    /// The author of each comment that requests changes.
    pub changes_requested_by: Vec<MemberId>,
}

impl Discussion {
    /// Whether someone requested changes and hasn't reviewed since.
    pub fn has_open_change_request(&self, reviews: &[ReviewView]) -> bool {
        self.changes_requested_by.iter().any(|member| reviews.iter().all(|review| review.by.id != member.0))
    }
}

/// Returns the discussions of those requests that have a comment.
#[tracing::instrument(skip_all)]
pub async fn discussions(
    system: &System,
    caller: &Caller,
    ids: &[RequestId],
) -> Result<BTreeMap<RequestId, Discussion>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let mut all: BTreeMap<RequestId, Discussion> = BTreeMap::new();
    for (request, author, comment) in log::comments(&tx, caller.organization, ids).await? {
        let discussion = all.entry(request).or_default();
        discussion.comments += 1;
        let requests_changes = matches!(comment, Happening::RequestCommented { changes_requested: true, .. });
        discussion.changes_requested_by.extend(requests_changes.then_some(author));
    }
    Ok(all)
}
