//! The simulator's input. All of it is in the query string, so that a simulation can be shared as a link.

use chrono::Days;
use governance::Timestamp;
use governance::payloads::danger::{Assessment, Dangers, Doubt};
use governance::request::Verdict;
use governance::timing::options::OptionsBody;
use governance::timing::written::WrittenTime;
use governance::timing::zone::Tz;
use governance::wire::directory::ProjectView;
use governance::wire::requests::TargetBody;
use governance::wire::simulations::{SimulatedReview, SimulationBody};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

use crate::page;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SimulatorInput {
    /// The requester's id, email address or name.
    pub actor: String,
    pub action: String,
    pub project: String,
    /// The environment's id, or its name within the project.
    pub environment: String,
    pub cluster: String,
    pub reason: String,
    /// The dangers in the payload, or [`ROUTINE`]. Empty for a request without a payload.
    pub changes: Vec<String>,
    /// A local time in the organization's time zone, or an RFC 3339 timestamp.
    pub at: String,
    pub options: OptionsBody,
    /// The reviews, as (reviewer, verdict).
    pub reviews: Vec<(String, String)>,
    /// The number of empty review rows to add to the form.
    pub blank_rows: usize,
}

/// The choice for a payload that has no danger.
pub const ROUTINE: &str = "routine";

const MAX_REVIEW_ROWS: usize = 30;

/// The value format of a `datetime-local` input.
const LOCAL_TIME_FORMAT: &str = "%Y-%m-%dT%H:%M";

impl SimulatorInput {
    /// Reads the input from the query string. `?remove=` is the index of a review to drop.
    pub fn from_url() -> Self {
        let text = |name: &str| page::query(name).unwrap_or_default();
        let all = |name: &str| use_query_map().read_untracked().get_all(name).unwrap_or_default();
        let removed: Option<usize> = page::query("remove").and_then(|text| text.parse().ok());
        let verdicts = all("verdict").into_iter().chain(std::iter::repeat("approve".to_owned()));
        let reviews = all("by").into_iter().zip(verdicts).enumerate().take(MAX_REVIEW_ROWS);
        let remaining = reviews.filter(|(at, (by, _))| Some(*at) != removed && !by.trim().is_empty());
        Self {
            actor: text("actor"),
            action: text("action"),
            project: text("project"),
            environment: text("environment"),
            cluster: text("cluster"),
            reason: text("reason"),
            changes: all("changes"),
            at: text("at"),
            options: OptionsBody {
                not_before: page::query("notBefore"),
                not_after: page::query("notAfter"),
                artifact: page::query("artifact"),
                ticket: page::query("ticket"),
            },
            reviews: remaining.map(|(_, review)| review).collect(),
            blank_rows: if page::query("add").is_some() { 2 } else { 1 },
        }
    }

    /// Converts a simulation body, such as one built from an earlier request, to form values.
    pub fn from_body(body: SimulationBody, zone: Tz) -> Self {
        let options = body.options();
        let word = |verdict| if verdict == Verdict::Reject { "reject" } else { "approve" };
        Self {
            actor: body.actor.unwrap_or_default(),
            action: body.action,
            project: body.target.project.unwrap_or_default(),
            environment: body.target.environment.unwrap_or_default(),
            cluster: body.target.cluster.unwrap_or_default(),
            reason: body.reason,
            changes: Vec::new(),
            options,
            at: body.at.map(|at| at.with_timezone(&zone).format(LOCAL_TIME_FORMAT).to_string()).unwrap_or_default(),
            reviews: body.reviews.into_iter().map(|review| (review.by, word(review.verdict).to_owned())).collect(),
            blank_rows: 1,
        }
    }

    /// Resolves names to the values that the pickers use: the project's slug and the environment's id.
    #[must_use]
    pub fn resolve_names(mut self, projects: &[ProjectView]) -> Self {
        let found = governance::support::names::find(projects.iter(), &self.project, |project| {
            std::iter::once(project.slug.as_str()).chain(project.aliases.iter().map(String::as_str))
        });
        let Some(project) = governance::support::names::only(&found) else { return self };
        let named = governance::support::names::find(project.environments.iter(), &self.environment, |environment| {
            std::iter::once(environment.name.as_str()).chain(environment.aliases.iter().map(String::as_str))
        });
        if let Some(environment) = governance::support::names::only(&named) {
            self.environment = environment.id.to_string();
        }
        self.project.clone_from(&project.slug);
        self
    }

    /// Chooses the kinds of change that meet the same conditions as a request that can have these dangers.
    #[must_use]
    pub fn with_dangers(self, dangers: Dangers, doubt: Option<Doubt>) -> Self {
        if matches!(doubt, Some(Doubt::NoPayload | Doubt::NotRead)) {
            return self;
        }
        Self { changes: if dangers.is_empty() { vec![ROUTINE.to_owned()] } else { dangers.words() }, ..self }
    }

    pub fn assessment(&self) -> Assessment {
        let dangers = self.changes.iter().filter_map(|word| word.parse().ok()).collect();
        let assessment = Assessment::certain(dangers);
        if dangers.is_empty() && !self.changes.iter().any(|word| word == ROUTINE) {
            Assessment::NO_PAYLOAD
        } else {
            assessment
        }
    }

    /// Builds the simulation body. Fails with a message for the user if the time is invalid.
    pub fn to_body(&self, zone: Tz) -> Result<SimulationBody, &'static str> {
        let non_empty = |text: &str| Some(text.trim().to_owned()).filter(|text| !text.is_empty());
        let verdict = |text: &str| text.parse().unwrap_or(Verdict::Approve);
        Ok(SimulationBody {
            actor: non_empty(&self.actor),
            action: self.action.clone(),
            target: TargetBody::from_form(&self.project, &self.environment, &self.cluster),
            reason: self.reason.clone(),
            at: non_empty(&self.at).map(|at| parse_time(&at, zone)).transpose()?,
            payload: None,
            reviews: (self.reviews.iter())
                .map(|(by, how)| SimulatedReview { by: by.clone(), verdict: verdict(how) })
                .collect(),
            ..SimulationBody::default()
        })
    }

    /// Formats the time for the form's field.
    pub fn local_time(&self, zone: Tz) -> String {
        parse_time(&self.at, zone)
            .map_or_else(|_| self.at.clone(), |at| at.with_timezone(&zone).format(LOCAL_TIME_FORMAT).to_string())
    }
}

fn parse_time(text: &str, zone: Tz) -> Result<Timestamp, &'static str> {
    Ok(WrittenTime::parse(text).ok_or(t!(simulator.time_invalid))?.instant(zone, Days::new(0)))
}

#[cfg(test)]
mod tests {
    use governance::wire::Ref;
    use governance::wire::directory::EnvironmentView;
    use uuid::Uuid;

    use super::*;

    fn parse_to_rfc3339(text: &str, zone: Tz) -> String {
        parse_time(text, zone).map_or_else(str::to_owned, |at| at.to_rfc3339())
    }

    #[test]
    fn target_resolves_regardless_of_case_accent_encoding_or_alias() {
        let environment = EnvironmentView {
            id: Uuid::from_u128(2),
            project: Ref::new(Uuid::from_u128(1), "api"),
            name: "Produção".into(),
            cluster: None,
            freeze: None,
            aliases: vec!["prod/eu".into()],
            labels: Default::default(),
            inherited_labels: Default::default(),
            counts_as: None,
        };
        let (id, name) = (environment.id.to_string(), "API".to_owned());
        let api = ProjectView {
            id: Uuid::from_u128(1),
            slug: "api".into(),
            name,
            environments: vec![environment],
            aliases: Vec::new(),
        };
        for text in ["PRODUC\u{327}A\u{303}O", "prod/eu"] {
            let input = SimulatorInput { project: "API".into(), environment: text.into(), ..SimulatorInput::default() };
            let input = input.resolve_names(std::slice::from_ref(&api));
            assert_eq!((input.project.as_str(), &input.environment), ("api", &id), "{text}");
        }
    }

    #[test]
    fn parses_local_times_and_rfc3339_timestamps() {
        assert_eq!(parse_to_rfc3339("2026-01-05T18:00", Tz::Europe__Istanbul), "2026-01-05T15:00:00+00:00");
        assert_eq!(parse_to_rfc3339("2026-01-05T18:00:30", Tz::UTC), "2026-01-05T18:00:30+00:00");
        assert_eq!(parse_to_rfc3339("2026-01-05T17:00:00Z", Tz::Europe__Istanbul), "2026-01-05T17:00:00+00:00");
        assert_eq!(parse_to_rfc3339("tomorrow", Tz::UTC), "Enter a time, such as 2026-01-31T18:00.");
    }

    #[test]
    fn skipped_time_moves_forward_and_ambiguous_time_uses_first_occurrence() {
        assert_eq!(parse_to_rfc3339("2026-03-29T02:30", Tz::Europe__Berlin), "2026-03-29T01:30:00+00:00");
        assert_eq!(parse_to_rfc3339("2026-10-25T02:30", Tz::Europe__Berlin), "2026-10-25T00:30:00+00:00");
        assert_eq!(parse_to_rfc3339("2026-10-04T02:15", Tz::Australia__Lord_Howe), "2026-10-03T15:45:00+00:00");
    }
}
