//! Delegations: "Bo approves for Ana until Friday" (docs/reference/rules.md, section 5).

use super::Roster;
use crate::Timestamp;
use crate::ids::{DelegationId, MemberId};
use crate::support::fields::FieldErrors;
use crate::timing::time::day_in_words;
use crate::timing::zone::Tz;
use chrono::{NaiveDate, TimeDelta};

const MAX_DURATION: TimeDelta = TimeDelta::days(90);

/// The longest time between setting up a delegation and its first day.
const MAX_LEAD_TIME: TimeDelta = TimeDelta::days(365);

/// Lets one member approve on behalf of another for a range of days.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delegation {
    pub id: DelegationId,
    /// The delegator, who is away.
    pub from: MemberId,
    /// The delegate, who decides for them.
    pub to: MemberId,
    /// The first day in the organization's time zone. Both `first` and `last` are inclusive.
    pub first: NaiveDate,
    pub last: NaiveDate,
    /// An optional note for other members, such as the reason for the absence.
    pub note: String,
}

impl Delegation {
    /// Whether `at` falls on one of the delegation's days.
    pub fn is_active_at(&self, zone: Tz, at: Timestamp) -> bool {
        let today = today(zone, at);
        self.first <= today && today <= self.last
    }

    /// Whether the delegation's last day has passed.
    pub fn is_over(&self, zone: Tz, at: Timestamp) -> bool {
        self.last < today(zone, at)
    }

    /// Validates a new delegation against `others`, the organization's delegations that haven't ended.
    ///
    /// Both parties must be people, because service accounts can't approve. Members can't delegate to themselves, have
    /// only one delegate at a time, and can't be away on days when they're a delegate. Errors are reported for the
    /// fields `delegate`, `firstDay` and `lastDay`.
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
        } else if self.first - today > MAX_LEAD_TIME {
            errors.add("firstDay", t!(people.first_day_too_late, days = MAX_LEAD_TIME.num_days()));
        } else if let Some(other) = away(self.from) {
            let (to, last) = (roster.member_name(other.to), day_in_words(other.last));
            errors.add("firstDay", t!(people.delegation_overlaps, delegate = to, until = last));
        } else if let Some(other) = others.iter().find(|other| other.to == self.from && other.overlaps(self)) {
            let [name, absent] = [self.from, other.from].map(|id| roster.member_name(id));
            errors.add("firstDay", t!(people.delegator_is_delegate, name, absent, until = day_in_words(other.last)));
        }
        if self.last < self.first {
            errors.add("lastDay", t!(people.last_day_too_early));
        } else if self.last - self.first >= MAX_DURATION {
            errors.add("lastDay", t!(people.last_day_too_late, days = MAX_DURATION.num_days() - 1));
        }
        errors.or(())
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.first <= other.last && other.first <= self.last
    }
}

/// Returns the date of `at` in the organization's time zone.
fn today(zone: Tz, at: Timestamp) -> NaiveDate {
    at.with_timezone(&zone).date_naive()
}
