//! The kinds of danger in a change, and the `changes` condition of policies (docs/guides/changes.md).

use crate::authoring::finding::{Finding, Rule};
use crate::organization::action::{Action, Executor};
use crate::support::list::join_with_conjunction;
use serde::{Deserialize, Serialize};
use std::ops::{BitAnd, BitOr, BitOrAssign};
use std::str::FromStr;

/// A kind of danger in a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Danger {
    /// Something is deleted, replaced, emptied or scaled to zero.
    Destroy,
    /// Access rights change, or a workload gets access to its host.
    Privilege,
    /// Something becomes reachable from more of the network.
    Exposure,
    /// A secret is added or changed.
    Secret,
}

impl Danger {
    /// All kinds, in the order in which summaries list them.
    pub const ALL: [Self; 4] = [Self::Destroy, Self::Privilege, Self::Exposure, Self::Secret];

    pub const fn title(self) -> &'static str {
        match self {
            Self::Destroy => t!(dangers.destroy_title),
            Self::Privilege => t!(dangers.privilege_title),
            Self::Exposure => t!(dangers.exposure_title),
            Self::Secret => t!(dangers.secret_title),
        }
    }

    /// Returns a sentence with examples.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Destroy => t!(dangers.destroy_text),
            Self::Privilege => t!(dangers.privilege_text),
            Self::Exposure => t!(dangers.exposure_text),
            Self::Secret => t!(dangers.secret_text),
        }
    }

    /// Returns a phrase that follows "the change": "destroys something".
    const fn phrase(self) -> &'static str {
        match self {
            Self::Destroy => t!(dangers.destroy_phrase),
            Self::Privilege => t!(dangers.privilege_phrase),
            Self::Exposure => t!(dangers.exposure_phrase),
            Self::Secret => t!(dangers.secret_phrase),
        }
    }
}

impl FromStr for Danger {
    /// A message that lists the valid names.
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|danger| danger.into_str().eq_ignore_ascii_case(text.trim()));
        found.ok_or_else(|| t!(dangers.unknown, text = crate::support::visible::one_line(text, 40)))
    }
}

/// A set of dangers, serialized as a list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(from = "Vec<Danger>", into = "Vec<Danger>")]
pub struct Dangers(u8);

impl Dangers {
    pub const NONE: Self = Self(0);
    pub const ALL: Self = Self(0b1111);

    /// Returns the set with only `danger` if `condition` holds, and the empty set otherwise.
    pub const fn when(condition: bool, danger: Danger) -> Self {
        Self((condition as u8) << danger as u8)
    }

    pub const fn is_empty(&self) -> bool {
        self.0 == 0
    }

    pub const fn contains(self, danger: Danger) -> bool {
        self.0 & Self::when(true, danger).0 != 0
    }

    pub fn iter(self) -> impl Iterator<Item = Danger> + Clone {
        Danger::ALL.into_iter().filter(move |danger| self.contains(*danger))
    }

    #[must_use]
    pub const fn without(self, others: Self) -> Self {
        Self(self.0 & !others.0)
    }

    pub fn first(self) -> Option<Danger> {
        self.iter().next()
    }

    /// Returns the serialized names.
    pub fn words(self) -> Vec<String> {
        self.iter().map(|danger| danger.into_str().to_owned()).collect()
    }

    /// Returns a phrase such as "destroys something or affects privileges".
    pub fn phrase_for_any(self) -> String {
        self.phrase(t!(dangers.or))
    }

    /// Returns a phrase such as "destroys something and affects privileges", or "has no danger".
    pub fn phrase_for_all(self) -> String {
        self.phrase(t!(dangers.and))
    }

    fn phrase(self, conjunction: &str) -> String {
        if self.is_empty() {
            return t!(dangers.none_phrase).to_owned();
        }
        join_with_conjunction(&self.iter().map(|danger| danger.phrase().to_owned()).collect::<Vec<_>>(), conjunction)
    }

    /// Treats both sets as `changes` conditions, and returns the dangers of a change that meets this one but not
    /// `other`. Returns `None` if there is no such change.
    pub(crate) fn change_outside(self, other: Self) -> Option<Self> {
        match (self.is_empty(), other.is_empty()) {
            (_, true) => None,
            (true, false) => Some(Self::NONE),
            (false, false) => self.iter().find(|danger| !other.contains(*danger)).map(Self::from),
        }
    }
}

impl From<Danger> for Dangers {
    fn from(danger: Danger) -> Self {
        Self::when(true, danger)
    }
}

impl FromIterator<Danger> for Dangers {
    fn from_iter<I: IntoIterator<Item = Danger>>(dangers: I) -> Self {
        dangers.into_iter().fold(Self::NONE, |all, danger| all | danger.into())
    }
}

impl From<Vec<Danger>> for Dangers {
    fn from(dangers: Vec<Danger>) -> Self {
        dangers.into_iter().collect()
    }
}

impl From<Dangers> for Vec<Danger> {
    fn from(dangers: Dangers) -> Self {
        dangers.iter().collect()
    }
}

impl BitOr for Dangers {
    type Output = Self;
    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for Dangers {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

impl BitAnd for Dangers {
    type Output = Self;
    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}

/// The reason why a change can have more dangers than were found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Doubt {
    /// The request has no payload.
    NoPayload,
    /// The payload wasn't read, because Countersign runs the action itself or an earlier release opened the request.
    NotRead,
    /// Some or all of the payload couldn't be read.
    Unreadable,
    /// The payload has no `before`, so removals are unknown.
    NoBefore,
}

impl Doubt {
    /// Returns the dangers that can't be ruled out.
    fn possible_dangers(self) -> Dangers {
        if self == Self::NoBefore { Danger::Destroy.into() } else { Dangers::ALL }
    }

    const fn explanation(self) -> &'static str {
        match self {
            Self::NoPayload => t!(dangers.no_payload),
            Self::NotRead => t!(dangers.not_read),
            Self::Unreadable => t!(dangers.unreadable),
            Self::NoBefore => t!(dangers.no_before),
        }
    }
}

/// The result of reading a request's payload, as far as policies need it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Assessment {
    pub dangers: Dangers,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<Doubt>,
    /// The dangers that the doubt can't concern. SQL that can't be parsed could destroy data, but can't expose a service.
    #[serde(default, skip_serializing_if = "rules_out_nothing")]
    pub ruled_out: Dangers,
}

fn rules_out_nothing(ruled_out: &Dangers) -> bool {
    ruled_out.is_empty()
}

impl Assessment {
    pub const NO_PAYLOAD: Self = Self::new(Dangers::NONE, Some(Doubt::NoPayload));
    pub const NOT_READ: Self = Self::new(Dangers::NONE, Some(Doubt::NotRead));

    pub const fn new(dangers: Dangers, doubt: Option<Doubt>) -> Self {
        Self { dangers, doubt, ruled_out: Dangers::NONE }
    }

    /// Returns the assessment of a payload that was read in full.
    pub const fn certain(dangers: Dangers) -> Self {
        Self::new(dangers, None)
    }

    /// Discards the assessment if Countersign runs the action itself. A harmless payload doesn't make deleting a
    /// project harmless.
    #[must_use]
    pub fn for_action(self, action: Action) -> Self {
        if action.executor() == Executor::Countersign && self != Self::NO_PAYLOAD { Self::NOT_READ } else { self }
    }

    /// Returns the dangers that were found or can't be ruled out.
    pub fn possible_dangers(self) -> Dangers {
        self.dangers | self.doubt.map_or(Dangers::NONE, Doubt::possible_dangers).without(self.ruled_out)
    }

    /// Whether the change meets a `changes` condition. It does if one of the dangers was found or can't be ruled out.
    pub fn meets(self, condition: Dangers) -> bool {
        condition.is_empty() || !(self.possible_dangers() & condition).is_empty()
    }

    /// Narrows the doubt about a payload that was read in part. Any other doubt stays as it is.
    #[must_use]
    pub fn ruling_out(self, ruled_out: Dangers) -> Self {
        if self.doubt == Some(Doubt::Unreadable) { Self { ruled_out, ..self } } else { self }
    }

    /// Whether the change meets the condition only because of a doubt.
    pub fn meets_only_by_doubt(self, condition: Dangers) -> bool {
        self.meets(condition) && !Self::certain(self.dangers).meets(condition)
    }

    /// Explains the result of [`Self::meets`]. Returns `None` for an empty condition.
    pub fn check(self, condition: Dangers) -> Option<Finding> {
        let holds = self.meets(condition);
        let message = match self.doubt {
            _ if condition.is_empty() => return None,
            Some(doubt) if self.meets_only_by_doubt(condition) => doubt.explanation().to_owned(),
            _ if holds => t!(dangers.found, dangers = (self.dangers & condition).phrase_for_all()),
            _ => t!(dangers.not_found, dangers = condition.phrase_for_any()),
        };
        Some(Finding::new(Rule::Changes, holds, message))
    }
}
