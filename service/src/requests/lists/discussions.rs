//! Counts the comments on requests, for lists that don't load their timelines.

use crate::store::Tx;
use crate::store::audit::log;
use crate::{Caller, Error, System};
use governance::event::EventDetail;
use governance::ids::{MemberId, OrganizationId, RequestId};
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
        self.awaits_changes(|member| reviews.iter().any(|review| review.by.id == member.0))
    }

    /// Like [`Self::has_open_change_request`], for reviews in any form.
    pub(crate) fn awaits_changes(&self, has_reviewed: impl Fn(MemberId) -> bool) -> bool {
        self.changes_requested_by.iter().any(|member| !has_reviewed(*member))
    }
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
    for (request, author, comment) in log::comments(tx, organization, ids).await? {
        let discussion = all.entry(request).or_default();
        discussion.comments += 1;
        let requests_changes = matches!(comment, EventDetail::RequestCommented { changes_requested: true, .. });
        discussion.changes_requested_by.extend(requests_changes.then_some(author));
    }
    Ok(all)
}
