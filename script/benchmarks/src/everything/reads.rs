//! Finds every page and every `GET` route in the routers, so that a new one can't escape the benchmark.

use super::company::Company;
use crate::demo::Demo;
use anyhow::{Context, Result, bail};
use std::collections::BTreeMap;

const PAGES: &str = include_str!("../../../../app/src/routes.rs");
const ROUTER: &str = include_str!("../../../../server/src/router.rs");

/// Routes with a secret are left out, too, because their links work only once.
const NOT_TIMED: &[&str] = &[
    // It's shown only once.
    "/account/recovery-codes",
    // These never end, or need a provider for single sign-on or a packaged server.
    "/live",
    "/login/with/{provider}",
    "/login/callback",
    "/download/{name}",
    // These need a key for tokens, a trusted pipeline or a receiver of webhooks.
    "/settings/actions/:key/credentials",
    "/settings/service-accounts/:id/credentials",
    "/api/v1/issuer",
    "/issuers/{id}/.well-known/openid-configuration",
    "/issuers/{id}/jwks.json",
    "/settings/service-accounts/:id/pipelines/:pipeline",
    "/settings/webhooks/:id/deliveries/:delivery",
    "/api/v1/webhook-deliveries/{id}",
    // It's timed with its query.
    "/api/v1/calendar",
    // It's timed in a release, because it refuses a pending request.
    "/api/v1/requests/{id}/gate",
];

/// Pages whose usual work starts with a query.
const WITH_QUERY: [&str; 11] = [
    "/approvals?view=decided",
    "/approvals?view=pending&q=checkout",
    "/audit?q=nothing+like+it",
    "/audit?project=app-0-0",
    "/audit/report?project=app-0-0",
    "/environments?action=release.deploy",
    "/search?q=app-0",
    "/simulator?action=release.deploy&project=app-0-0&environment=production",
    "/api/v1/audit-events/report?project=app-0-0",
    "/api/v1/requests?environment=production",
    "/api/v1/calendar?environment=app-0-0/production",
];

/// Returns each route with a path for it in this company.
pub async fn find(demo: &Demo, company: &mut Company) -> Result<Vec<(String, String)>> {
    let pages = PAGES.split("path!(\"").skip(1).filter_map(|rest| Some(rest.split_once('"')?.0.to_owned()));
    let others = ROUTER
        .split(".route(\"")
        .skip(1)
        .filter_map(|rest| Some(rest.lines().next()?.split_once("\", get(")?.0.to_owned()));
    let openapi = crate::client::json_of(&company.client.get("/api/openapi.json", None).await?)?;
    let operations = openapi["paths"].as_object().context("the API's description has no paths")?;
    let rest =
        operations.iter().filter(|(_, methods)| methods.get("get").is_some()).map(|(path, _)| format!("/api/v1{path}"));

    let examples = examples(demo, company).await?;
    let routes = pages.chain(others).chain(rest).chain(WITH_QUERY.map(str::to_owned));
    let timed = routes.filter(|route| !route.contains("secret") && !NOT_TIMED.contains(&route.as_str()));
    timed.map(|route| Ok((route.clone(), fill_in(&route, &examples)?))).collect()
}

/// Returns a value for each parameter, by the segment before it.
async fn examples(demo: &Demo, company: &mut Company) -> Result<BTreeMap<&'static str, String>> {
    let mut examples = BTreeMap::from([
        ("actions", "release.deploy".to_owned()),
        ("approval-policies", company.policy.clone()),
        ("clusters", company.cluster.clone()),
        ("docs", "audit".to_owned()),
        ("environment", company.environment.clone()),
        ("environments", company.environment.clone()),
        ("projects", company.project.clone()),
        ("resources", "environment".to_owned()),
        ("versions", "1".to_owned()),
    ]);
    for list in
        ["executors", "members", "org-roles", "policy-bindings", "schedules", "service-accounts", "teams", "webhooks"]
    {
        examples.insert(list, company.first(list).await?);
    }

    let session = company.first("break-glass-sessions").await?;
    examples.extend(["approvals", "requests"].map(|segment| (segment, demo.pending.clone())));
    examples.extend(["break-glass", "break-glass-sessions"].map(|segment| (segment, session.clone())));
    Ok(examples)
}

fn fill_in(route: &str, examples: &BTreeMap<&str, String>) -> Result<String> {
    let mut segments: Vec<&str> = Vec::new();
    for segment in route.split('/') {
        if !segment.starts_with([':', '{']) {
            segments.push(segment);
        } else if let Some(example) = segments.last().and_then(|before| examples.get(before)) {
            segments.push(example);
        } else {
            bail!("{route} needs an example for {segment}, or an entry in NOT_TIMED");
        }
    }
    Ok(segments.join("/"))
}
