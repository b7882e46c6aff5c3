//! The structure of a policy test document. [`crate::authoring::cases`] describes each key. Unknown keys are rejected.

use super::entries::OrderedEntries;
use crate::Timestamp;
use crate::authoring::policy_file::{BindingEntry, ScheduleEntry};
use crate::gate::Gate;
use crate::organization::access_body::AccessBody;
use crate::organization::action::{Action, ActionBody};
use crate::organization::labels::Labels;
use crate::organization::people::Permission;
use crate::policy::PolicyBody;
use crate::request::{StateName, Verdict};
use crate::timing::written::parse_timestamp;
use crate::timing::zone::Tz;
use crate::wire::break_glass::ScopeBody;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer};
use std::collections::BTreeSet;
use std::fmt;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct TestDocument {
    #[serde(default)]
    pub organization: OrganizationEntry,
    #[serde(default)]
    pub members: OrderedEntries<MemberEntry>,
    #[serde(default)]
    pub projects: OrderedEntries<ProjectEntry>,
    #[serde(default)]
    pub clusters: OrderedEntries<ClusterEntry>,
    #[serde(default)]
    pub actions: Vec<ActionBody>,
    #[serde(default)]
    pub schedules: Vec<ScheduleEntry>,
    #[serde(default)]
    pub policies: Vec<PolicyBody>,
    #[serde(default)]
    pub bindings: Vec<BindingEntry>,
    #[serde(default)]
    pub break_glass: Vec<SessionEntry>,
    pub cases: Vec<CaseEntry>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct OrganizationEntry {
    pub timezone: Tz,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct MemberEntry {
    pub teams: Vec<String>,
    pub org_roles: Vec<String>,
    /// Defaults to the permissions to open and review requests.
    pub permissions: Option<BTreeSet<Permission>>,
    pub active: bool,
}

impl Default for MemberEntry {
    fn default() -> Self {
        Self { teams: Vec::new(), org_roles: Vec::new(), permissions: None, active: true }
    }
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ProjectEntry {
    pub environments: OrderedEntries<EnvironmentEntry>,
    pub access: Option<AccessBody>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct EnvironmentEntry {
    pub cluster: Option<String>,
    #[serde(rename = "countsAs")]
    pub counts_as: Option<String>,
    pub frozen: FreezeEntry,
    pub labels: Labels,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ClusterEntry {
    pub environment: Option<String>,
    pub labels: Labels,
    pub access: Option<AccessBody>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct SessionEntry {
    pub holder: String,
    pub actions: BTreeSet<Action>,
    pub scope: ScopeBody,
    #[serde(deserialize_with = "deserialize_timestamp")]
    pub from: Timestamp,
    #[serde(deserialize_with = "deserialize_timestamp")]
    pub until: Timestamp,
    #[serde(default, deserialize_with = "deserialize_optional_timestamp")]
    pub revoked_at: Option<Timestamp>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct CaseEntry {
    pub name: String,
    pub request: RequestEntry,
    #[serde(default)]
    pub reviews: Vec<ReviewEntry>,
    #[serde(default)]
    pub expect: CaseExpectations,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct RequestEntry {
    pub requester: String,
    pub action: Action,
    #[serde(default)]
    pub target: TargetEntry,
    #[serde(default)]
    pub reason: String,
    /// The dangers in the payload. If absent, the request has no payload.
    #[serde(default)]
    pub changes: Option<Vec<String>>,
    #[serde(deserialize_with = "deserialize_timestamp")]
    pub at: Timestamp,
    pub not_before: Option<String>,
    pub not_after: Option<String>,
    pub ticket: Option<String>,
    /// The times at which the request's artifact succeeded in environments of its project.
    #[serde(default)]
    pub succeeded_in: OrderedEntries<TimestampField>,
}

#[derive(Clone, Copy, Deserialize)]
pub(super) struct TimestampField(#[serde(deserialize_with = "deserialize_timestamp")] pub Timestamp);

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct TargetEntry {
    pub project: Option<String>,
    pub environment: Option<String>,
    pub cluster: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ReviewEntry {
    pub by: String,
    pub verdict: Verdict,
    pub expect: Option<ExpectedReviewResult>,
}

#[derive(Clone, Copy, Deserialize, strum::IntoStaticStr)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case", const_into_str)]
pub(super) enum ExpectedReviewResult {
    Recorded,
    NotEligible,
    AlreadyReviewed,
    Closed,
    NotYourTurn,
}

/// A test case's expectations. Missing fields aren't checked.
#[derive(Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub(super) struct CaseExpectations {
    pub gate: Option<Gate>,
    pub state: Option<ExpectedState>,
    pub policies: Option<BTreeSet<String>>,
    pub unsatisfied: Option<BTreeSet<String>>,
    pub violations: Option<BTreeSet<String>>,
    pub eligible: Option<BTreeSet<String>>,
    pub waits_for: Option<BTreeSet<String>>,
    pub starts_at: Option<TimestampField>,
}

/// The states that a request can be in after it's opened and reviewed.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum ExpectedState {
    Approved,
    Pending,
    Rejected,
}

impl ExpectedState {
    pub(super) const fn to_state_name(self) -> StateName {
        match self {
            Self::Approved => StateName::Approved,
            Self::Pending => StateName::Pending,
            Self::Rejected => StateName::Rejected,
        }
    }
}

/// An environment's `frozen` setting: `Some(reason)` if it's frozen.
#[derive(Default)]
pub(super) struct FreezeEntry(pub Option<String>);

impl<'de> Deserialize<'de> for FreezeEntry {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FreezeEntryVisitor)
    }
}

struct FreezeEntryVisitor;

impl<'de> Visitor<'de> for FreezeEntryVisitor {
    type Value = FreezeEntry;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(t!(policy_tests.expected_freeze))
    }

    fn visit_bool<E: Error>(self, frozen: bool) -> Result<FreezeEntry, E> {
        Ok(FreezeEntry(frozen.then(String::new)))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<FreezeEntry, E> {
        let frozen =
            crate::support::yaml::parse_bool(text).ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))?;
        self.visit_bool(frozen)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<FreezeEntry, A::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct FreezeDetails {
            #[serde(default)]
            reason: String,
        }
        FreezeDetails::deserialize(MapAccessDeserializer::new(map)).map(|details| FreezeEntry(Some(details.reason)))
    }
}

fn deserialize_timestamp<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Timestamp, D::Error> {
    deserialize_parsed(deserializer, t!(policy_tests.expected_time), parse_timestamp)
}

fn deserialize_optional_timestamp<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Timestamp>, D::Error> {
    Ok(Option::<TimestampField>::deserialize(deserializer)?.map(|instant| instant.0))
}

/// Parses a string with `parse` during deserialization, so that an error points to the string's line.
fn deserialize_parsed<'de, D: Deserializer<'de>, T>(
    deserializer: D,
    allowed: &'static str,
    parse: impl FnOnce(&str) -> Option<T>,
) -> Result<T, D::Error> {
    struct ParseVisitor<P>(&'static str, P);
    impl<T, P: FnOnce(&str) -> Option<T>> Visitor<'_> for ParseVisitor<P> {
        type Value = T;
        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str(self.0)
        }
        fn visit_str<E: Error>(self, text: &str) -> Result<T, E> {
            (self.1)(text.trim())
                .ok_or_else(|| E::custom(format_args!("{}", t!(policy_tests.not_as_expected, text, expected = self.0))))
        }
    }
    deserializer.deserialize_str(ParseVisitor(allowed, parse))
}
