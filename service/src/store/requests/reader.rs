//! Hides the requests of private projects and clusters. Every function that loads requests takes a [`Reader`], and
//! `mod.rs` builds none that the reader can't read. Data that only refers to requests, such as events and
//! notifications, goes through [`Reader::retain`].

use super::from_rows;
use super::search::{correlated_exists, reviewed_by};
use crate::store::database::cache::open_requests::with_open_requests;
use crate::store::entities::requests;
use crate::store::organization::facts::{Snapshot, snapshot};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use crate::{Caller, Error};
use governance::Timestamp;
use governance::break_glass::Sessions;
use governance::ids::{MemberId, OrganizationId, RequestId};
use governance::request::ReadLimit;
use governance::wire::events::EventView;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QuerySelect};
use std::collections::HashMap;
use uuid::Uuid;

/// The party for which an organization's requests are loaded.
#[derive(Clone, Copy, Debug)]
pub struct Reader {
    pub(in crate::store) organization: OrganizationId,
    member: Option<MemberId>,
    is_in_person: bool,
}

impl Caller {
    pub(crate) const fn reader(&self) -> Reader {
        Reader { organization: self.organization, member: Some(self.member), is_in_person: self.token.is_none() }
    }
}

impl Reader {
    /// Reads every request, for Countersign's own work. Don't show the result to a member.
    pub const fn system(organization: OrganizationId) -> Self {
        Self { organization, member: None, is_in_person: false }
    }

    /// Returns `None` if the reader can read every request. Needs no query once the caller's permissions were checked.
    pub(crate) async fn limit(self, tx: &Tx) -> Result<Option<ReadLimit>, Error> {
        let Some(member) = self.member else { return Ok(None) };
        Ok(ReadLimit::for_member(member, &self.snapshot(tx).await?.facts.roster))
    }

    /// Like [`Self::limit`], with what the reader's break-glass session lets them read.
    pub(crate) async fn limit_at(self, tx: &Tx, now: Timestamp) -> Result<Option<ReadLimit>, Error> {
        let Some(member) = self.member else { return Ok(None) };
        let Snapshot { row, facts } = self.snapshot(tx).await?;
        let Some(limit) = ReadLimit::for_member(member, &facts.roster) else { return Ok(None) };
        let sessions = Sessions::new(facts.sessions.clone(), row.event_at);
        Ok(Some(match sessions.for_holder(member, now) {
            Some(session) if self.is_in_person => limit.with_session(session, &facts.resources),
            _ => limit,
        }))
    }

    async fn snapshot(self, tx: &Tx) -> Result<Snapshot, Error> {
        match tx.locked_snapshot(self.organization) {
            Some(locked) => Ok(locked.clone()),
            None => snapshot(tx, self.organization).await,
        }
    }

    /// Removes the items that refer to a request which the reader can't read.
    pub(crate) async fn retain<T>(
        self,
        tx: &Tx,
        items: &mut Vec<T>,
        request_of: impl Fn(&T) -> Option<RequestId>,
        now: Timestamp,
    ) -> Result<(), Error> {
        if let Some(limit) = self.limit_at(tx, now).await? {
            let ids = Vec::from_iter(items.iter().filter_map(&request_of));
            let answers = self.check(tx, &limit, ids, now).await?;
            items.retain(|item| request_of(item).is_none_or(|id| answers[&id.0] == Some(true)));
        }
        Ok(())
    }

    /// Like [`Self::retain`], for IDs.
    pub(crate) async fn readable(
        self,
        tx: &Tx,
        mut ids: Vec<RequestId>,
        now: Timestamp,
    ) -> Result<Vec<RequestId>, Error> {
        self.retain(tx, &mut ids, |id| Some(*id), now).await?;
        Ok(ids)
    }

    /// Removes the links to unreadable requests from events that everyone can see, such as freezes.
    pub(crate) async fn unlink(self, tx: &Tx, events: &mut [EventView], now: Timestamp) -> Result<(), Error> {
        let ids = events.iter().filter_map(|event| Some(event.request.as_ref()?.id)).collect();
        let readable = self.readable(tx, ids, now).await?;
        for event in events {
            event.request.take_if(|request| !readable.contains(&request.id));
        }
        Ok(())
    }

    /// Answers from the cache for pending requests, and loads the others unless they are the reader's own.
    #[boxed]
    async fn check(
        self,
        tx: &Tx,
        limit: &ReadLimit,
        ids: Vec<RequestId>,
        now: Timestamp,
    ) -> Result<HashMap<Uuid, Option<bool>>, Error> {
        let mut answers: HashMap<Uuid, Option<bool>> = ids.into_iter().map(|id| (id.0, None)).collect();
        if tx.is_read_only() && !answers.is_empty() && !limit.has_session() {
            with_open_requests(tx, self.organization, |all| all.answer_pending(limit, &mut answers)).await?;
        }
        for ids in unanswered(&answers).chunks(MAX_ROWS_PER_STATEMENT) {
            let own = requested_or_reviewed(tx, limit.member(), ids).await?;
            answers.extend(own.into_iter().map(|id| (id, Some(true))));
        }
        for ids in unanswered(&answers).chunks(MAX_ROWS_PER_STATEMENT) {
            let mut rows = requests::Entity::find().filter(requests::Column::Id.is_in(ids.to_vec())).all(&**tx).await?;
            rows.retain(|row| row.organization_id == self.organization.0);
            answers.extend(from_rows(tx, self, rows, now).await?.iter().map(|request| (request.id.0, Some(true))));
        }
        Ok(answers)
    }
}

fn unanswered(answers: &HashMap<Uuid, Option<bool>>) -> Vec<Uuid> {
    answers.iter().filter(|(_, answer)| answer.is_none()).map(|(id, _)| *id).collect()
}

/// A member can always read these. Most unread notifications are about them, and every page counts up to a hundred.
async fn requested_or_reviewed(tx: &Tx, member: MemberId, ids: &[Uuid]) -> Result<Vec<Uuid>, Error> {
    let own_review = reviewed_by(member.0);
    let is_own = Condition::any().add(requests::Column::RequesterId.eq(member.0)).add(correlated_exists(own_review));
    let query = requests::Entity::find()
        .select_only()
        .column(requests::Column::Id)
        .filter(requests::Column::Id.is_in(ids.to_vec()))
        .filter(is_own);
    Ok(query.into_tuple().all(&**tx).await?)
}
