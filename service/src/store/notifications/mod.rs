//! Stores notifications about requests, in one row per member, request and kind.
//!
//! Rows are written in the request's transaction, in bulk, because a request can have a whole organization as its
//! approvers. Writing a row again resets it to a new notification.

mod late;
mod read;
mod settings;
mod upkeep;

pub use late::{Late, due, of_request, write_some};
pub use read::{
    Position, Unread, any_unread_of, find, mark_all_read, mark_read, mark_read_of, of_member, unread, views, with_fates,
};
pub(super) use settings::read_muted;
pub use settings::{muted, muted_by, quiet_hours_of, set_muted, set_quiet_hours, set_unmailed, unmailed_by};
pub use upkeep::{
    Kept, Sweep, any_old, due_for_warning, forget, last_change_of_membership, old, open_waits, organizations, pending,
    save_sweep, sweep, warned,
};

use super::entities::{events, notifications};
use super::{CHUNK, Tx, mails};
use crate::blocking::blocking_if_many;
use crate::{Error, OrInternal};
use governance::audience::{Waiting, audience};
use governance::event::{EventKind, NotificationKind};
use governance::ids::{EventId, MemberId, OrganizationId, RequestId};
use governance::request::{Outcome, Request, StateName};
use governance::{Facts, Timestamp};
use sea_orm::sea_query::{Expr, Func, OnConflict};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect, Set};
use std::collections::BTreeSet;
use uuid::Uuid;

/// The maximum number of members whose "waiting" notifications are updated in the request's transaction. With more
/// members, a worker updates them shortly afterwards.
const AT_ONCE: usize = 100;

/// The kinds that ask a member to act. They become handled when the request is no longer pending.
const SETTLED: [NotificationKind; 3] =
    [NotificationKind::Waiting, NotificationKind::Escalated, NotificationKind::Expiring];

/// Writes the notifications for an outcome that is being recorded. `event_ids` are the ids of the outcome's events, in
/// order.
pub async fn tell(
    tx: &Tx,
    organization: OrganizationId,
    before: Option<&Request>,
    outcome: &Outcome,
    ids: &[EventId],
    acting: &Acting,
    facts: &Facts,
) -> Result<(), Error> {
    let request = outcome.request.id;
    let has = |kinds: &[EventKind]| outcome.events().iter().any(|event| kinds.contains(&event.happening.kind()));
    let comments = has(&[EventKind::RequestCommented]);
    let carried_out = has(&[EventKind::RequestSucceeded, EventKind::RequestFailed]);
    let talked = if comments { talked(tx, request).await? } else { BTreeSet::new() };
    let heard = {
        let knowing = if carried_out { &acting.in_person } else { &acting.members };
        let (before, outcome, acting, roster) =
            (before.cloned(), outcome.clone(), knowing.clone(), facts.roster.clone());
        let work = move || audience(before.as_ref(), &outcome, &acting, &talked, &roster);
        blocking_if_many(&facts.roster, work).await?
    };
    let told = |event: usize| outcome.events().get(event).map(|told| told.at).zip(ids.get(event).copied());
    let about = About { organization, request };
    let pending = |request: &Request| request.state.name() == StateName::Pending;
    let (was, is) = (before.is_some_and(pending), pending(&outcome.request));
    // A request that was already decided waits for no one. A worker might still have to record that, with the deciding
    // event.
    let waiting = heard.waiting.filter(|_| was || is);
    if let Some((waiting, (at, event))) = waiting.and_then(|waiting| told(waiting.event).map(|told| (waiting, told))) {
        let by = By { event: Some(event), at };
        let ended = was && !is;
        let known = if ended {
            // Participants get a separate notification with the result.
            let reviewers = outcome.request.reviews.iter().flat_map(|review| [review.by, review.name().of]);
            let part = reviewers.chain([outcome.request.requester]);
            acting.members.iter().copied().chain(part).collect()
        } else {
            acting.in_person.clone()
        };
        if before.is_none() && waiting.on.len() <= AT_ONCE {
            bring_up_to_date(tx, about, &waiting, BTreeSet::new(), &known, by, ended, None).await?;
        } else {
            settle(tx, about, &waiting, &known, by, ended).await?;
        }
    }
    for news in heard.news {
        let Some((at, event)) = told(news.event) else { continue };
        let muted = muted(tx, organization, news.kind).await?;
        let to = news.to.difference(&muted).map(|member| (*member, false));
        put(tx, about, news.kind, to, By { event: Some(event), at }).await?;
    }
    Ok(())
}

/// The members who caused an outcome, and so don't need to be notified of it.
#[derive(Clone, Debug, Default)]
pub struct Acting {
    /// The members who acted in person or through one of their tokens.
    members: BTreeSet<MemberId>,
    /// The members who acted in person. Only they already know that a request also waits for them, or how a run ended.
    /// A token can't approve for its owner, and its owner doesn't see the result.
    in_person: BTreeSet<MemberId>,
}

impl Acting {
    /// Adds the actors of an outcome's events.
    #[must_use]
    pub fn and(mut self, outcome: &Outcome) -> Self {
        for event in outcome.events() {
            self.members.extend(event.actor.member_id());
            self.in_person.extend(event.actor.member_id().filter(|_| event.actor.token_id().is_none()));
            // A pipeline also acts for the member who started its job.
            let by_pipeline = event.actor.token_id().is_some() && event.actor == outcome.request.opener();
            self.members.extend(by_pipeline.then_some(outcome.request.requester));
        }
        self
    }
}

/// Identifies the request that a notification is about.
#[derive(Clone, Copy, Debug)]
pub struct About {
    pub organization: OrganizationId,
    pub request: RequestId,
}

/// The event that caused a notification, and its time.
#[derive(Clone, Copy, Debug)]
pub struct By {
    /// `None` if the cause is a timer or a membership change.
    pub event: Option<EventId>,
    pub at: Timestamp,
}

/// Updates a request's "waiting" notifications. Notifies new approvers, and marks the notifications of former approvers
/// as handled. Members in `already_aware` get theirs marked as read. If the request has `ended`, meaning it's no longer
/// pending, its expiry and escalation notifications become handled too.
pub async fn settle(
    tx: &Tx,
    about: About,
    waiting: &Waiting,
    know: &BTreeSet<MemberId>,
    by: By,
    ended: bool,
) -> Result<(), Error> {
    tx.changed(about.organization);
    let limit = u64::try_from(AT_ONCE + 1).or_internal()?;
    let open = match waiting.on.len() {
        ..=AT_ONCE => open_of(tx, about.request, None, limit).await?,
        _ => BTreeSet::new(),
    };
    if waiting.on.len().max(open.len()) > AT_ONCE {
        // Don't defer the actors' own notifications, so they see the change immediately.
        let done: Vec<MemberId> = know.difference(&waiting.on).copied().collect();
        let kinds: &[NotificationKind] = if ended { &SETTLED } else { &[NotificationKind::Waiting] };
        handle(tx, about.request, kinds, Some(&done), by).await?;
        return late::put(tx, about, Late { by, knowing: know.clone(), again: waiting.again, ended }).await;
    }
    bring_up_to_date(tx, about, waiting, open, know, by, ended, None).await.map(drop)
}

/// Does the work of [`sync_waiting`] without deferring it. `open` holds the members who already have an unhandled
/// "waiting" notification. Notifies at most `limit` members, and returns `false` if more remain.
async fn bring_up_to_date(
    tx: &Tx,
    about: About,
    waiting: &Waiting,
    open: BTreeSet<MemberId>,
    know: &BTreeSet<MemberId>,
    by: By,
    ended: bool,
    limit: Option<usize>,
) -> Result<bool, Error> {
    let muted = muted(tx, about.organization, NotificationKind::Waiting).await?;
    // When notifying everyone again, skip the members that an earlier batch has reached.
    let told = match (waiting.again, limit) {
        (false, _) => open.clone(),
        (true, None) => BTreeSet::new(),
        (true, Some(_)) => open_of(tx, about.request, Some(by.at), u64::MAX).await?,
    };
    let wanted = waiting.on.difference(&muted).filter(|member| !told.contains(member));
    let mut fresh: Vec<(MemberId, bool)> = wanted.map(|member| (*member, know.contains(member))).collect();
    let all = limit.is_none_or(|limit| fresh.len() <= limit);
    fresh.truncate(limit.unwrap_or(usize::MAX));
    put(tx, about, NotificationKind::Waiting, fresh, by).await?;
    if ended {
        // Everyone who got a "waiting" email gets the result by email, even if their approval was no longer needed.
        mails::enqueue_handled(tx, about, know, by).await?;
        handle(tx, about.request, &SETTLED, None, by).await?;
        return Ok(all);
    }
    let gone: Vec<MemberId> = open.difference(&waiting.on).copied().collect();
    handle(tx, about.request, &[NotificationKind::Waiting], Some(&gone), by).await?;
    Ok(all)
}

/// Inserts or resets a notification for each recipient. If a recipient's flag is `true`, they already know, so the
/// notification is stored as read and isn't emailed.
pub async fn put(
    tx: &Tx,
    about: About,
    kind: NotificationKind,
    to: impl IntoIterator<Item = (MemberId, bool)>,
    by: By,
) -> Result<(), Error> {
    let row = |(member, known): (MemberId, bool)| notifications::ActiveModel {
        id: Set(Uuid::now_v7()),
        organization_id: Set(about.organization.0),
        member_id: Set(member.0),
        request_id: Set(about.request.0),
        kind: Set(kind.key().to_owned()),
        at: Set(by.at),
        event_id: Set(by.event.map(|id| id.0)),
        read_at: Set(known.then_some(by.at)),
        handled_at: Set(None),
        handled_by: Set(None),
    };
    let to: Vec<(MemberId, bool)> = to.into_iter().collect();
    let fresh = to.iter().filter(|(_, known)| !known).map(|(member, _)| *member).collect();
    mails::enqueue_news(tx, about, kind, fresh, by).await?;
    let rows: Vec<_> = to.into_iter().map(row).collect();
    tx.changed(about.organization);
    for rows in rows.chunks(CHUNK) {
        use notifications::Column as C;
        let as_new = OnConflict::columns([C::RequestId, C::MemberId, C::Kind])
            .update_columns([C::At, C::EventId, C::ReadAt, C::HandledAt, C::HandledBy])
            .to_owned();
        notifications::Entity::insert_many(rows.to_vec()).on_conflict(as_new).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Marks a request's notifications of these kinds as handled and read, for `members` or, if `None`, for everyone.
async fn handle(
    tx: &Tx,
    request: RequestId,
    kinds: &[NotificationKind],
    of: Option<&[MemberId]>,
    by: By,
) -> Result<(), Error> {
    use notifications::Column as C;
    let read = Func::coalesce([Expr::col(C::ReadAt), Expr::value(by.at)]);
    let update = notifications::Entity::update_many()
        .col_expr(C::HandledAt, Expr::value(by.at))
        .col_expr(C::HandledBy, Expr::value(by.event.map(|id| id.0)))
        .col_expr(C::ReadAt, Expr::expr(read))
        .filter(C::RequestId.eq(request.0))
        .filter(C::Kind.is_in(kinds.iter().map(|kind| kind.key())))
        .filter(C::HandledAt.is_null());
    let Some(of) = of else {
        update.exec(&**tx).await?;
        return Ok(());
    };
    for of in of.chunks(CHUNK) {
        update.clone().filter(C::MemberId.is_in(of.iter().map(|id| id.0))).exec(&**tx).await?;
    }
    Ok(())
}

/// Returns up to `limit` members with an unhandled "waiting" notification for the request, optionally only those
/// notified since `since`.
async fn open_of(
    tx: &Tx,
    request: RequestId,
    since: Option<Timestamp>,
    limit: u64,
) -> Result<BTreeSet<MemberId>, Error> {
    use notifications::Column as C;
    let mut open = notifications::Entity::find()
        .select_only()
        .column(C::MemberId)
        .filter(C::RequestId.eq(request.0))
        .filter(C::Kind.eq(NotificationKind::Waiting.key()))
        .filter(C::HandledAt.is_null());
    if let Some(since) = since {
        open = open.filter(C::At.gte(since));
    }
    if limit < u64::MAX {
        open = open.limit(limit);
    }
    let rows: Vec<Uuid> = open.into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(MemberId).collect())
}

/// Returns the members who commented on a request or reviewed it.
async fn talked(tx: &Tx, request: RequestId) -> Result<BTreeSet<MemberId>, Error> {
    let kinds = [EventKind::RequestCommented, EventKind::RequestReviewed];
    let rows: Vec<Option<Uuid>> = events::Entity::find()
        .select_only()
        .column(events::Column::ActorId)
        .filter(events::Column::RequestId.eq(request.0))
        .filter(events::Column::Kind.is_in(kinds.map(EventKind::key)))
        .distinct()
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().flatten().map(MemberId).collect())
}
