//! API types for delegations.

use crate::ids::{DelegationId, MemberId};
use crate::organization::people::{Delegation, Requesters, Roster};
use crate::policy::{Approval, Policy};
use crate::request::Review;
use crate::timing::time::day_in_words;
use crate::wire::Ref;
use chrono::NaiveDate;
use serde::{Deserialize, Serialize};

/// `POST /delegations`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DelegationBody {
    /// The member who approves for you, by id, email address or name.
    pub delegate: String,
    /// The first day, in the organization's time zone, such as `2026-06-08`.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    #[serde(deserialize_with = "crate::timing::written::deserialize_day")]
    pub first_day: NaiveDate,
    /// The last day. A delegation can last at most 90 days.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    #[serde(deserialize_with = "crate::timing::written::deserialize_day")]
    pub last_day: NaiveDate,
    /// A note for the delegate.
    #[serde(default)]
    pub note: String,
}

/// A delegation that hasn't ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct DelegationView {
    pub id: DelegationId,
    /// The member who is away.
    pub delegator: Ref,
    /// The member who can approve for the delegator.
    pub delegate: Ref,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub first_day: NaiveDate,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub last_day: NaiveDate,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub note: String,
    /// Whether the delegation has begun.
    pub active: bool,
}

impl DelegationView {
    /// Builds the view with current member names. The roster holds only active delegations, which sets `active`.
    pub fn from_delegation(delegation: &Delegation, roster: &Roster) -> Self {
        let named = |id: MemberId| Ref::new(id.0, roster.member_name(id));
        Self {
            id: delegation.id,
            delegator: named(delegation.from),
            delegate: named(delegation.to),
            first_day: delegation.first,
            last_day: delegation.last,
            note: delegation.note.clone(),
            active: roster.delegations().iter().any(|active| active.id == delegation.id),
        }
    }

    /// Formats the date range, such as "8 June 2026 to 12 June 2026", or the single day.
    pub fn days(&self) -> String {
        let (first, last) = (day_in_words(self.first_day), day_in_words(self.last_day));
        if first == last { first } else { t!(people.delegation_days, first, last) }
    }
}

/// An approver who is away.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Absence {
    pub member: Ref,
    /// The last day of the absence.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = Date))]
    pub until: NaiveDate,
    /// The member who can approve instead, if the policy accepts delegates.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delegate: Option<Ref>,
}

impl Absence {
    /// Returns the absences of the policy's eligible approvers who haven't reviewed `requester`'s request yet.
    pub fn for_policy(
        policy: &Policy,
        requester: impl Into<Requesters>,
        reviews: &[Review],
        roster: &Roster,
    ) -> Vec<Self> {
        let requester = requester.into();
        let is_eligible = |approval: Approval| approval.eligibility(policy, requester, roster).is_eligible();
        let named = |id: MemberId| Ref::new(id.0, roster.member_name(id));
        let away = roster.delegations().iter().filter(|delegation| {
            is_eligible(delegation.from.into())
                && !reviews.iter().any(|review| review.attribution().of == delegation.from)
        });
        let absence = |delegation: &Delegation| {
            let delegate = Approval { of: delegation.from, by: delegation.to };
            let can_approve = is_eligible(delegate) && !reviews.iter().any(|review| review.by == delegate.by);
            let (member, until) = (named(delegation.from), delegation.last);
            Self { member, until, delegate: can_approve.then(|| named(delegate.by)) }
        };
        away.map(absence).collect()
    }

    /// Describes the absence, such as "Ana is away until 12 June 2026. Bo can approve for Ana."
    pub fn describe(&self) -> String {
        let name = &self.member.name;
        let away = t!(people.away, name, day = day_in_words(self.until));
        match &self.delegate {
            Some(delegate) => t!(people.away_with_delegate, away, delegate = delegate.name, name),
            None => away,
        }
    }
}
