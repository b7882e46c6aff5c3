//! Display text for the events and hosts of webhooks.

use governance::event::EventKind;
use messages::outgoing::Endpoint;
use messages::webhooks::DeliveryView;

/// The number of event patterns that are listed by name. The rest become "and 2 more".
const MAX_LISTED_PATTERNS: usize = 3;

/// Returns the title of an event group, such as "Requests" for `request`.
pub(super) fn event_group_title(group: &str) -> &str {
    match group {
        "request" => t!(webhooks.group_requests),
        "break_glass" => t!(webhooks.group_break_glass),
        "policy" => t!(webhooks.group_policies),
        "binding" => t!(webhooks.group_bindings),
        "schedule" => t!(schedules.title),
        "project" => t!(webhooks.group_projects),
        "environment" => t!(webhooks.group_environments),
        "cluster" => t!(webhooks.group_clusters),
        "action" => t!(webhooks.group_actions),
        "member" => t!(webhooks.group_members),
        "delegation" => t!(webhooks.group_delegations),
        "team" => t!(webhooks.group_teams),
        "org_role" => t!(webhooks.group_org_roles),
        "token" => t!(webhooks.group_tokens),
        "service_account" => t!(webhooks.group_service_accounts),
        "webhook" => t!(webhooks.group_webhooks),
        "executor" => t!(webhooks.group_executors),
        "organization" => t!(webhooks.group_organization),
        "audit" => t!(webhooks.group_audit),
        other => other,
    }
}

/// Returns the event kinds of a group, in the same order as the audit log's filter.
pub(super) fn event_kinds_in_group(group: &str) -> impl Iterator<Item = EventKind> + '_ {
    let is_in_group = move |kind: &EventKind| kind.key().split_once('.').is_some_and(|(before, _)| before == group);
    EventKind::ALL.iter().copied().filter(is_in_group)
}

/// Describes the patterns of an event filter, such as "Requests: all, Team created".
pub fn describe_event_patterns(patterns: &[String]) -> String {
    let mut words: Vec<_> =
        patterns.iter().take(MAX_LISTED_PATTERNS).map(|pattern| describe_event_pattern(pattern)).collect();
    let more = patterns.len().saturating_sub(MAX_LISTED_PATTERNS);
    if more > 0 {
        let last = words.pop().unwrap_or_default();
        words.push(t!(webhooks.and_more, last, count = more));
    }
    words.join(", ")
}

fn describe_event_pattern(pattern: &str) -> String {
    if pattern == "*" {
        return t!(webhooks.all_events).to_owned();
    }
    if let Some(noun) = pattern.strip_suffix(".*") {
        return t!(webhooks.all_of_group, group = event_group_title(noun));
    }
    pattern.parse().map_or_else(|_| pattern.to_owned(), |kind: EventKind| kind.title().to_owned())
}

/// Returns the title of the event that a delivery carries.
pub fn event_title(delivery: &DeliveryView) -> &'static str {
    match &delivery.event {
        None => t!(webhooks.test_event),
        Some(event) => event.kind.map_or(t!(webhooks.unreadable_event), EventKind::title),
    }
}

/// Returns the URL's host, with the port if it isn't the scheme's default.
pub fn display_host(url: &str) -> String {
    let Ok(endpoint) = url.parse::<Endpoint>() else { return url.to_owned() };
    let default_port = if endpoint.is_https() { 443 } else { 80 };
    if endpoint.port() == default_port {
        endpoint.host().to_owned()
    } else {
        format!("{}:{}", endpoint.host(), endpoint.port())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe(patterns: &[&str]) -> String {
        describe_event_patterns(&patterns.iter().map(|pattern| (*pattern).to_owned()).collect::<Vec<_>>())
    }

    #[test]
    fn first_patterns_are_listed_and_the_rest_are_counted() {
        assert_eq!(describe(&["*"]), "All events");
        assert_eq!(describe(&["request.approved", "request.rejected"]), "Request approved, Request rejected");
        assert_eq!(describe(&["request.*", "team.created"]), "Requests: all, Team created");
        let many = ["request.*", "break_glass.*", "policy.*", "binding.*", "team.created"];
        assert_eq!(describe(&many), "Requests: all, Break-glass: all, Policies: all and 2 more");
    }

    #[test]
    fn every_event_group_has_a_title_and_kinds() {
        for noun in messages::outgoing::event_categories() {
            assert_ne!(event_group_title(noun), noun);
            assert!(event_kinds_in_group(noun).count() > 0, "{noun}");
        }
        let all: usize =
            messages::outgoing::event_categories().into_iter().map(|noun| event_kinds_in_group(noun).count()).sum();
        assert_eq!(all, EventKind::ALL.len());
    }

    #[test]
    fn display_host_omits_path_and_query() {
        assert_eq!(display_host("https://hooks.example.com/secret?token=1"), "hooks.example.com");
        assert_eq!(display_host("http://10.0.0.1:8080/"), "10.0.0.1:8080");
        assert_eq!(display_host("https://[::1]:8443/a"), "[::1]:8443");
    }
}
