//! Writes logins, refusals, exports and downloads to the server's log (docs/operation/monitoring.md). They stay out of the audit
//! log, which strangers must not be able to grow.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use app::session::trail::{self, Trail};
use axum::extract::{MatchedPath, Request, State};
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::Response;
use governance::ids::MemberId;

use crate::auth::client_ip;
use crate::config::Config;

/// The routes at which every error is a failed attempt to prove an identity.
const LOGIN_ROUTES: [&str; 11] = [
    "/api/v1/session",
    "/api/v1/session/confirmation",
    "/api/v1/session/pipeline",
    "/forms/accounts/change-password",
    "/forms/accounts/log-in",
    "/forms/accounts/reset-password",
    "/forms/accounts/use-login-link",
    "/forms/factors/confirm",
    "/forms/factors/finish-login",
    "/forms/factors/log-in",
    "/login/callback",
];

/// In each window, a source's first refusals of a kind get a line each, and the others share one.
const BURST_WINDOW: Duration = Duration::from_secs(60);
const MAX_LINES_PER_BURST: u64 = 5;
/// Refusals from further sources count as one burst.
const MAX_BURSTS: usize = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Burst {
    source: Option<(IpAddr, Option<MemberId>)>,
    event: &'static str,
    reason: &'static str,
}

/// Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct SecurityLog {
    config: Arc<Config>,
    bursts: Arc<Mutex<HashMap<Burst, u64>>>,
}

impl SecurityLog {
    pub(crate) fn new(config: Arc<Config>) -> Self {
        Self { config, bursts: Arc::default() }
    }

    fn bursts(&self) -> MutexGuard<'_, HashMap<Burst, u64>> {
        self.bursts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Counts a refusal, and returns whether it gets a line of its own.
    fn admit(&self, mut burst: Burst) -> bool {
        let mut bursts = self.bursts();
        if bursts.len() >= MAX_BURSTS && !bursts.contains_key(&burst) {
            burst.source = None;
        }
        let count = bursts.entry(burst).or_default();
        *count += 1;
        if *count == 1 {
            tokio::spawn(self.clone().sum_up(burst));
        }
        *count <= MAX_LINES_PER_BURST
    }

    async fn sum_up(self, burst: Burst) {
        tokio::time::sleep(BURST_WINDOW).await;
        let count = self.bursts().remove(&burst).unwrap_or_default().saturating_sub(MAX_LINES_PER_BURST);
        if count > 0 {
            let Burst { source, event, reason } = burst;
            let address = source.map(|(address, _)| address.to_string());
            let member = source.and_then(|(_, member)| member).map(|member| member.to_string());
            tracing::warn!(target: "security", event, reason, address, member, count, "more of these in the last minute");
        }
    }
}

/// Middleware that logs a request if it's of interest.
pub(crate) async fn record(State(log): State<SecurityLog>, request: Request, next: Next) -> Response {
    let (parts, body) = request.into_parts();
    let (address, method, uri) = (client_ip(&parts, &log.config), parts.method.clone(), parts.uri.clone());
    let route = parts.extensions.get::<MatchedPath>().cloned();
    let (response, trail) = trail::collect(next.run(Request::from_parts(parts, body))).await;
    let route = route.as_ref().map_or("", MatchedPath::as_str);
    let route = route.strip_prefix(log.config.public_path()).unwrap_or(route);
    // Forms share one route. Other paths can hold secrets.
    let route = if route.starts_with("/forms/") { uri.path() } else { route };
    let Some((event, reason)) = classify(&method, route, response.status(), &trail) else { return response };
    let caller = trail.caller.as_ref();
    if reason.is_none_or(|reason| {
        log.admit(Burst { source: Some((address, caller.map(|caller| caller.member))), event, reason })
    }) {
        let path = if event == "download" { uri.path() } else { route };
        // Every value is a field, which the log's formats escape.
        tracing::info!(
            target: "security",
            event,
            reason,
            %address,
            path = path.chars().take(200).collect::<String>(),
            email = trail.email,
            login = trail.login.map(|login| login.to_string()),
            organization = caller.map(|caller| caller.organization.to_string()),
            member = caller.map(|caller| caller.member.to_string()),
            token = caller.and_then(|caller| caller.token.as_ref()).map(|token| token.id.to_string()),
            "access"
        );
    }
    response
}

/// Returns the event, and the reason if it's a refusal.
fn classify(
    method: &Method,
    route: &str,
    status: StatusCode,
    trail: &Trail,
) -> Option<(&'static str, Option<&'static str>)> {
    let is_login = LOGIN_ROUTES.contains(&route) && (method == Method::POST || route == "/login/callback");
    let has_key_in_path =
        route.starts_with(service::cluster_gates::PATH) || route.starts_with("/api/v1/execution-callbacks");
    let is_download =
        method == Method::GET && ["/export", "/payload", "/audit-events/report"].iter().any(|end| route.ends_with(end));
    Some(match (trail.error, status.as_u16()) {
        _ if trail.has_logged_in => ("login", None),
        (Some((_, reason)), _) if is_login || trail.has_failed_proof => ("login_failed", Some(reason)),
        (None, 201) if route == "/api/v1/session/pipeline" => ("login", None),
        (_, 200) if is_download => ("download", None),
        (Some((404, _)), _) if has_key_in_path => ("refused", Some("unknown-key")),
        // A form answers a refusal with a redirect.
        (Some((403, reason)), _) if method == Method::POST => ("refused", Some(reason)),
        (Some((_, reason)), 401 | 403 | 429) => ("refused", Some(reason)),
        (None, 401) => ("refused", Some("unauthenticated")),
        (None, 403) => ("refused", Some("forbidden")),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_input_is_logged_only_if_it_was_a_proof_of_identity() {
        for (has_failed_proof, expected) in [(true, Some(("login_failed", Some("invalid")))), (false, None)] {
            let trail = Trail { has_failed_proof, error: Some((422, "invalid")), ..Trail::default() };
            assert_eq!(classify(&Method::POST, "/forms/requests/review", StatusCode::SEE_OTHER, &trail), expected);
        }
    }
}
