//! The review of an ended break-glass session, and its follow-ups.

use super::{Session, SessionTransition};
use crate::Timestamp;
use crate::event::{Actor, EventDetail, MemberRef};
use crate::ids::{FollowUpId, MemberId};
use crate::organization::people::{Permission, Roster};
use crate::refusal::Refusal;
use crate::timing::zone::Tz;
use chrono::NaiveDate;

/// A reviewer's report on a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionReviewReport {
    /// The reviewer's description of the incident.
    pub account: String,
    /// Whether the session was justified.
    pub justified: bool,
    pub follow_ups: Vec<FollowUp>,
}

/// A task that results from a session's review.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FollowUp {
    pub id: FollowUpId,
    /// The description of the task.
    pub what: String,
    pub owner: MemberId,
    /// The due date, in the organization's time zone.
    pub due: NaiveDate,
    /// The completion time, and the member who marked the task as done.
    pub done: Option<(Timestamp, MemberId)>,
}

impl FollowUp {
    /// Whether the task is still open after its due date. `today` is the date in the organization's time zone.
    pub fn is_overdue(&self, today: NaiveDate) -> bool {
        self.done.is_none() && self.due < today
    }

    /// Checks that a new follow-up's due date isn't in the past in the organization's time zone. The error is a message
    /// for the form field.
    pub fn validate_due_date(due: NaiveDate, zone: Tz, at: Timestamp) -> Result<(), String> {
        let today = at.with_timezone(&zone).date_naive();
        if due < today { Err(t!(break_glass.due_in_past, today)) } else { Ok(()) }
    }

    /// Checks that a member can mark the task as done: its owner can, as can anyone with `break_glass.review`. Fails
    /// with [`Refusal::FollowUpDone`] if it's already done.
    pub fn check_can_complete(&self, by: MemberId, roster: &Roster) -> Result<(), Refusal> {
        let owns = by == self.owner && roster.active(by).is_some();
        if !owns && !roster.has_permission(by, Permission::BreakGlassReview) {
            return Err(Refusal::MayNot(Permission::BreakGlassReview));
        }
        if self.done.is_some() { Err(Refusal::FollowUpDone) } else { Ok(()) }
    }

    /// Returns the owner's id and current name, for recording in an event.
    fn owner_ref(&self, roster: &Roster) -> MemberRef {
        MemberRef { id: self.owner, name: roster.member_name(self.owner).to_owned() }
    }
}

impl Session {
    /// Returns whether a member is one of the `requesters` whose requests a session bypassed, and so can't review it.
    pub fn involves(member: MemberId, requesters: &[MemberId], roster: &Roster) -> bool {
        requesters.iter().any(|requester| roster.is_one_person(*requester, member))
    }

    /// Checks that a member can review the session. `reviewed` is true if it already has a review.
    ///
    /// Fails with [`Refusal::OwnSession`] for the holder regardless of their roles, and with [`Refusal::SessionRuns`]
    /// if the session hasn't ended.
    pub fn check_can_review(
        &self,
        by: MemberId,
        reviewed: bool,
        roster: &Roster,
        at: Timestamp,
    ) -> Result<(), Refusal> {
        if roster.counted_as(by) == roster.counted_as(self.holder) {
            return Err(Refusal::OwnSession);
        }
        if !roster.has_permission(by, Permission::BreakGlassReview) {
            return Err(Refusal::MayNot(Permission::BreakGlassReview));
        }
        if let Some(link) = roster.find_link(by, self.holder) {
            return Err(Refusal::SamePerson(roster.describe_one_person(link)));
        }
        if reviewed {
            return Err(Refusal::AlreadyReviewed);
        }
        if self.has_ended(at) { Ok(()) } else { Err(Refusal::SessionRuns) }
    }

    /// Records a review and its follow-ups, if [`Session::check_can_review`] allows it.
    pub fn review(
        self,
        by: MemberId,
        report: &SessionReviewReport,
        reviewed: bool,
        roster: &Roster,
        at: Timestamp,
    ) -> Result<SessionTransition, Refusal> {
        self.check_can_review(by, reviewed, roster, at)?;
        let detail = EventDetail::BreakGlassReviewed {
            account: report.account.clone(),
            justified: report.justified,
            follow_ups: report.follow_ups.iter().map(|follow_up| follow_up.what.clone()).collect(),
        };
        let holder = roster.member_name(self.holder).to_owned();
        let step = SessionTransition::new(self, &holder, Actor::member(by), at, detail);
        let add_follow_up = |step: SessionTransition, follow_up: &FollowUp| {
            let detail = EventDetail::FollowUpAsked {
                what: follow_up.what.clone(),
                owner: follow_up.owner_ref(roster),
                due: follow_up.due,
            };
            step.with_event(&holder, Actor::member(by), at, detail)
        };
        Ok(report.follow_ups.iter().fold(step, add_follow_up))
    }

    /// Records that a follow-up is overdue, or returns `None` if it isn't. `today` is the date in the organization's
    /// time zone.
    pub fn follow_up_overdue(
        self,
        follow_up: &FollowUp,
        roster: &Roster,
        today: NaiveDate,
        at: Timestamp,
    ) -> Option<SessionTransition> {
        if !follow_up.is_overdue(today) {
            return None;
        }
        let detail = EventDetail::FollowUpOverdue {
            what: follow_up.what.clone(),
            owner: follow_up.owner_ref(roster),
            due: follow_up.due,
        };
        let holder = roster.member_name(self.holder).to_owned();
        Some(SessionTransition::new(self, &holder, Actor::System, at, detail))
    }

    /// Marks a follow-up as done, if [`FollowUp::check_can_complete`] allows it.
    pub fn follow_up_done(
        self,
        follow_up: &mut FollowUp,
        by: MemberId,
        roster: &Roster,
        at: Timestamp,
    ) -> Result<SessionTransition, Refusal> {
        follow_up.check_can_complete(by, roster)?;
        follow_up.done = Some((at, by));
        let detail = EventDetail::FollowUpDone {
            what: follow_up.what.clone(),
            owner: Some(follow_up.owner_ref(roster)),
            due: Some(follow_up.due),
        };
        let holder = roster.member_name(self.holder).to_owned();
        Ok(SessionTransition::new(self, &holder, Actor::member(by), at, detail))
    }

    /// Records a reminder that the session's review is due soon or overdue.
    pub fn remind(self, detail: EventDetail, roster: &Roster, at: Timestamp) -> SessionTransition {
        let holder = roster.member_name(self.holder).to_owned();
        SessionTransition::new(self, &holder, Actor::System, at, detail)
    }
}
