//! Delegations: "Bo approves for Ana until Friday" (docs/rules.md, section 5).

use super::Roster;
use crate::Timestamp;
use crate::fields::FieldErrors;
use crate::ids::{DelegationId, MemberId};
use crate::time::day_in_words;
use crate::zone::Tz;
use chrono::{NaiveDate, TimeDelta};

/// How many days one can last.
const LONGEST: TimeDelta = TimeDelta::days(90);

/// How far ahead it can be planned.
const AHEAD: TimeDelta = TimeDelta::days(365);

/// One member's approvals in the hands of another for some days.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delegation {
    pub id: DelegationId,
    /// Who is away: the delegator.
    pub from: MemberId,
    /// Who decides for them: the delegate.
    pub to: MemberId,
    /// Its first and last day in the organization's zone, both included.
    pub first: NaiveDate,
    pub last: NaiveDate,
    /// Why, or until when, for those who read it. Can be empty.
    pub note: String,
}

impl Delegation {
    /// Whether an instant is on one of its days.
    pub fn holds(&self, zone: Tz, at: Timestamp) -> bool {
        let today = today(zone, at);
        self.first <= today && today <= self.last
    }

    /// Whether its last day is over.
    pub fn is_over(&self, zone: Tz, at: Timestamp) -> bool {
        self.last < today(zone, at)
    }

    /// Whether a new one can be set up beside the `others` of its organization that haven't ended. It's between two people:
    /// service accounts have no approvals to give. No one decides for themselves this way, a member has one delegate at a
    /// time, and no one who is away on these days is one.
    ///
    /// # Errors
    /// For the fields `delegate`, `firstDay` and `lastDay`.
    pub fn check(&self, others: &[Self], roster: &Roster, zone: Tz, at: Timestamp) -> Result<(), FieldErrors> {
        let mut errors = FieldErrors::default();
        let today = today(zone, at);
        let away = |id| others.iter().find(|other| other.from == id && other.overlaps(self));
        let delegate = roster.member_name(self.to);
        let account = [self.from, self.to].into_iter().find_map(|id| roster.service_account(id));
        if let Some(account) = account {
            errors.add("delegate", t!(people.delegate_is_service_account, name = account.name));
        } else if self.to == self.from {
            errors.add("delegate", t!(people.delegate_is_self));
        } else if roster.active(self.to).is_none() {
            errors.add("delegate", t!(people.delegate_deactivated, delegate));
        } else if let Some(other) = away(self.to) {
            let until = day_in_words(other.last);
            errors.add("delegate", t!(people.delegate_away, delegate, until));
        }
        if self.first < today {
            errors.add("firstDay", t!(people.first_day_in_past, today));
        } else if self.first - today > AHEAD {
            errors.add("firstDay", t!(people.first_day_too_late, days = AHEAD.num_days()));
        } else if let Some(other) = away(self.from) {
            let (to, last) = (roster.member_name(other.to), day_in_words(other.last));
            errors.add("firstDay", t!(people.delegation_overlaps, delegate = to, until = last));
        }
        if self.last < self.first {
            errors.add("lastDay", t!(people.last_day_too_early));
        } else if self.last - self.first >= LONGEST {
            errors.add("lastDay", t!(people.last_day_too_late, days = LONGEST.num_days() - 1));
        }
        errors.or(())
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.first <= other.last && other.first <= self.last
    }
}

/// The day in the organization's zone.
fn today(zone: Tz, at: Timestamp) -> NaiveDate {
    at.with_timezone(&zone).date_naive()
}
