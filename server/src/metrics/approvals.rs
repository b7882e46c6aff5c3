//! Approval metrics, such as wait times and overdue reviews. They're loaded from insights on every scrape.

use std::sync::Arc;
use std::time::Duration;

use governance::wire::insights::{EndedView, GroupView, InsightsView, LengthView, WaitsView};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use service::System;
use service::insights::{self, Gauges};
use tokio::sync::{Mutex, MutexGuard};

/// How long a scrape waits for the database before it responds without the approval metrics.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);

/// The labels of a sample, except for the organization.
type Labels = Vec<(&'static str, String)>;

/// A metric's name, its help text, and a function that returns its samples for one organization.
type MetricDefinition = (&'static str, &'static str, fn(&InsightsView) -> Vec<(Labels, u64)>);

const METRICS: [MetricDefinition; 11] = [
    ("requests_pending", "Pending requests by age, from this many hours up to the next number", |week| {
        week.pending.iter().map(|age| (vec![("hours", (age.from_seconds / 3600).to_string())], age.count)).collect()
    }),
    ("requests_decided", "Requests decided in the last 7 days", |week| single_sample(week.waits.decided)),
    ("requests_ended", "Requests that stopped waiting in the last 7 days", |week| {
        let EndedView { approved, rejected, cancelled, expired } = week.ended;
        let all = [("approved", approved), ("rejected", rejected), ("cancelled", cancelled), ("expired", expired)];
        all.map(|(outcome, count)| (vec![("outcome", outcome.to_owned())], count)).into()
    }),
    ("request_wait_seconds", "How long requests waited that were decided in the last 7 days", |week| {
        wait_samples(&week.waits, &[])
    }),
    ("policy_wait_seconds", "The waits of the last 7 days, by policy", |week| {
        wait_samples_by_group("policy", &week.policies)
    }),
    ("team_wait_seconds", "The waits of the last 7 days, by team", |week| wait_samples_by_group("team", &week.teams)),
    ("project_wait_seconds", "The waits of the last 7 days, by project", |week| {
        wait_samples_by_group("project", &week.projects)
    }),
    ("break_glass_sessions", "Break-glass sessions in the last 7 days", |week| {
        single_sample(week.break_glass.sessions)
    }),
    ("break_glass_active_seconds", "How long these sessions were active in all", |week| {
        single_sample(week.break_glass.active_seconds)
    }),
    ("break_glass_reviews_overdue", "Break-glass sessions whose review is overdue", |week| {
        single_sample(week.break_glass.overdue_reviews)
    }),
    ("policies_unused", "Policies in use that never applied to a request", |week| {
        single_sample(week.unused_policies.len() as u64)
    }),
];

fn single_sample(value: u64) -> Vec<(Labels, u64)> {
    vec![(Labels::new(), value)]
}

/// Returns the wait times of each group. Groups that share a name also get an `id` label, to keep their samples apart.
fn wait_samples_by_group(label: &'static str, groups: &[GroupView]) -> Vec<(Labels, u64)> {
    let mut values = Vec::new();
    for group in groups {
        let mut labels = vec![(label, group.of.name.clone())];
        if groups.iter().any(|other| other.of.name == group.of.name && other.of.id != group.of.id) {
            labels.push(("id", group.of.id.to_string()));
        }
        values.extend(wait_samples(&group.waits, &labels));
    }
    values
}

fn wait_samples(waits: &WaitsView, group: &[(&'static str, String)]) -> Vec<(Labels, u64)> {
    let mut values = Vec::new();
    for (until, length) in [("first_review", waits.first_review), ("decision", waits.decision)] {
        let Some(LengthView { median_seconds, p90_seconds }) = length else { continue };
        for (quantile, seconds) in [("0.5", median_seconds), ("0.9", p90_seconds)] {
            values.push(([group, &[("until", until.to_owned()), ("quantile", quantile.to_owned())]].concat(), seconds));
        }
    }
    values
}

#[derive(Clone, Default)]
pub(super) struct ApprovalMetrics {
    /// One gauge family per entry of [`METRICS`], in the same order.
    families: Arc<[Family<Labels, Gauge>; METRICS.len()]>,
    /// Serializes scrapes, so that no scrape reads half-updated gauges.
    scrape_lock: Arc<Mutex<()>>,
}

impl ApprovalMetrics {
    pub(super) fn register(registry: &mut Registry) -> Self {
        let metrics = Self::default();
        for ((name, help, _), family) in METRICS.into_iter().zip(metrics.families.iter()) {
            registry.register(name, help, family.clone());
        }
        metrics
    }

    /// Reloads the gauges, which then don't change while the returned guard is held. If the query fails or times out,
    /// clears them instead of reporting stale values.
    pub(super) async fn refresh(&self, system: &System) -> MutexGuard<'_, ()> {
        let guard = self.scrape_lock.lock().await;
        let loaded = match tokio::time::timeout(QUERY_TIMEOUT, insights::gauges(system)).await {
            Ok(Ok(loaded)) => loaded,
            Ok(Err(error)) => {
                error.log("failed to count waiting work for the metrics");
                Vec::new()
            }
            Err(_) => {
                tracing::warn!("failed to load the approval metrics: the query timed out");
                Vec::new()
            }
        };
        for ((.., values), family) in METRICS.into_iter().zip(self.families.iter()) {
            family.clear();
            for Gauges { organization, week } in &loaded {
                for (mut labels, value) in values(week) {
                    labels.insert(0, ("organization", organization.clone()));
                    family.get_or_create(&labels).set(i64::try_from(value).unwrap_or(i64::MAX));
                }
            }
        }
        guard
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::wire::Ref;

    #[test]
    fn quotes_in_label_values_are_escaped() {
        let decision = Some(LengthView { median_seconds: 60, p90_seconds: 90 });
        let waits = WaitsView { decided: 1, first_review: None, decision };
        let (labels, value) =
            wait_samples_by_group("team", &[GroupView { of: Ref::new(uuid::Uuid::nil(), r#"A\"B""#), waits }])
                .remove(0);
        let (mut registry, mut text) = (Registry::default(), String::new());
        ApprovalMetrics::register(&mut registry).families[0].get_or_create(&labels).set(value.try_into().unwrap());
        prometheus_client::encoding::text::encode(&mut text, &registry).unwrap();
        assert!(text.contains(r#"{team="A\\\"B\"",until="decision",quantile="0.5"} 60"#), "{text}");
    }

    #[test]
    fn groups_with_the_same_name_get_separate_samples() {
        let id = uuid::Uuid::from_u128;
        let group = |number: u128, name: &str, seconds: u64| {
            let decision = Some(LengthView { median_seconds: seconds, p90_seconds: seconds });
            GroupView { of: Ref::new(id(number), name), waits: WaitsView { decided: 1, first_review: None, decision } }
        };
        let (mut registry, mut text) = (Registry::default(), String::new());
        let waiting = ApprovalMetrics::register(&mut registry);
        for (labels, value) in
            wait_samples_by_group("project", &[group(1, "api", 10), group(2, "api", 20), group(3, "web", 30)])
        {
            waiting.families[0].get_or_create(&labels).set(value.try_into().unwrap());
        }
        prometheus_client::encoding::text::encode(&mut text, &registry).unwrap();
        for (number, seconds) in [(1, 10), (2, 20)] {
            let line = format!(r#"{{project="api",id="{}",until="decision",quantile="0.5"}} {seconds}"#, id(number));
            assert!(text.contains(&line), "{line} in {text}");
        }
        assert!(text.contains(r#"{project="web",until="decision",quantile="0.5"} 30"#), "{text}");
    }
}
