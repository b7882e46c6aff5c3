//! The OpenAPI 3.1 document, generated from the handlers' annotations.

mod shared_parts;

use std::sync::LazyLock;

use axum::Json;
use governance::wire::requests::{RequestContext, RequestView};
use serde_json::Value;
use utoipa::openapi::security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme};
use utoipa::openapi::tag::TagBuilder;
use utoipa::openapi::{ComponentsBuilder, InfoBuilder, OpenApi, OpenApiBuilder, RefOr, Schema, ServerBuilder};
use utoipa::{PartialSchema, ToSchema};

use super::common::BASE_PATH;
use super::problem::Details;

const BEARER_SCHEME: &str = "bearer";
const COOKIE_SCHEME: &str = "session";

/// The name and description of each group of operations, in display order.
const TAGS: &[(&str, &str)] = &[
    ("Requests", "Request protected actions, review requests, and run each approved request once."),
    ("Approval policies", "Who must approve what, in versions that never change."),
    ("Policy bindings", "Where policies apply. Changing them can need approval, too."),
    ("Policy set", "All policies and bindings as one file, to keep next to your code."),
    ("Simulations", "See what would happen, and what a policy would have changed. Nothing is saved."),
    ("Break-glass", "Emergency access that skips approvals. Time-limited, logged and reviewed."),
    ("Audit", "A permanent record of all activity."),
    ("Insights", "How long requests wait for people, and what to look at."),
    ("Notifications", "Your updates on requests. API tokens have none."),
    ("Projects", "Projects, with their environments."),
    ("Environments", "Where projects run. You can freeze them."),
    ("Clusters", "Kubernetes clusters that environments run on."),
    ("Executors", "Webhooks that run the approved requests of a project or a cluster."),
    ("Members", "People in your organization."),
    ("Delegations", "Let someone approve for you while you're away."),
    ("Actions", "What you can protect: built-in actions, and your own."),
    ("Schedules", "When actions can run: freezes and windows, once or repeated."),
    ("Teams", "Groups that can be required to approve."),
    ("Org roles", "Roles give members permissions. Policies can require them."),
    ("Organization", "Its name and settings."),
    ("Single sign-on", "Who can join by themselves, and what the groups of a provider give."),
    ("Tokens", "API tokens for pipelines."),
    ("Service accounts", "Who pipelines act as, so that they go on when a person leaves."),
    ("Webhooks", "Send events to Slack and other tools."),
    ("Invitations", "Invite people with a link that works once."),
    ("Session", "Log in with a cookie, and see who you are."),
];

const API_DESCRIPTION: &str = "\
Approval policies for high-risk operations. Bodies are JSON with camelCase names. Times are RFC 3339 in UTC, and ids \
are UUIDs. Errors are problem details (RFC 9457). Unknown fields and parameters are refused, so that a typing error \
never weakens a policy. Lists have pages: pass `next` of one page as `after` of the next. You can't find anything of \
another organization.";

/// The document as JSON. It's built once, because it doesn't depend on the caller.
pub static DOCUMENT: LazyLock<Value> = LazyLock::new(|| {
    let mut json = serde_json::to_value(document()).unwrap_or_else(|error| Value::String(error.to_string()));
    remove_false_defaults(&mut json);
    json
});

/// Removes the defaults that only stand for a missing field: `null`, and a number below the minimum. Generators refuse them.
fn remove_false_defaults(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            let minimum = fields.get("minimum").and_then(Value::as_f64);
            if fields.get("default").is_some_and(|default| default.is_null() || default.as_f64() < minimum) {
                fields.remove("default");
            }
            fields.values_mut().for_each(remove_false_defaults);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_false_defaults),
        _ => {}
    }
}

/// Handles `GET /api/openapi.json`.
pub async fn serve() -> Json<&'static Value> {
    Json(&DOCUMENT)
}

/// Builds the complete document, with every operation.
pub fn document() -> OpenApi {
    let mut document = super::operations().into_openapi();
    shared_parts::add_shared_parts(&mut document);
    add_flattened::<RequestView, RequestContext>(&mut document);
    document
}

/// Adds the optional fields of `Added` to the schema of `Base`, which keeps its name and stays one flat object.
fn add_flattened<Base: ToSchema, Added: ToSchema>(document: &mut OpenApi) {
    let schemas = &mut document.components.get_or_insert_default().schemas;
    let mut used = Vec::new();
    Added::schemas(&mut used);
    for (name, schema) in used {
        schemas.entry(name).or_insert(schema);
    }
    // A wrapper's schema has two parts: the base, and its own fields.
    let own = match Added::schema() {
        RefOr::T(Schema::AllOf(mut parts)) => parts.items.pop(),
        whole => Some(whole),
    };
    let Some(RefOr::T(Schema::Object(added))) = own else { return };
    let variants = match schemas.get_mut(&*Base::name()) {
        Some(RefOr::T(Schema::OneOf(base))) => base.items.iter_mut().collect(),
        base => Vec::from_iter(base),
    };
    for variant in variants {
        if let RefOr::T(Schema::Object(base)) = variant {
            base.properties.extend(added.properties.clone());
        }
    }
}

/// Builds the document's info, tags and shared components, without operations.
pub(super) fn base_document() -> OpenApi {
    let mut schemas = vec![(Details::name().into_owned(), Details::schema())];
    Details::schemas(&mut schemas);
    let bearer = HttpBuilder::new().scheme(HttpAuthScheme::Bearer).description(Some("An API token (`csn_…`)."));
    let cookie = ApiKeyValue::with_description("countersign", "The cookie that `POST /session` sets.");
    let components = ComponentsBuilder::new()
        .schemas_from_iter(schemas)
        .security_scheme(BEARER_SCHEME, SecurityScheme::Http(bearer.build()))
        .security_scheme(COOKIE_SCHEME, SecurityScheme::ApiKey(ApiKey::Cookie(cookie)));
    OpenApiBuilder::new()
        .info(
            InfoBuilder::new()
                .title("Countersign")
                .version(env!("CARGO_PKG_VERSION"))
                .description(Some(API_DESCRIPTION))
                .build(),
        )
        .servers(Some([ServerBuilder::new().url(BASE_PATH).build()]))
        .tags(Some(
            TAGS.iter()
                .map(|(name, description)| TagBuilder::new().name(*name).description(Some(*description)).build()),
        ))
        .components(Some(components.build()))
        .build()
}
