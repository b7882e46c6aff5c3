//! REST endpoints that list and export audit events (`/audit-events`).

use axum::extract::State;
use axum::response::Response;
use chrono::{DateTime, Utc};
use futures::stream;
use governance::FieldErrors;
use governance::event::EventKind;
use governance::ids::BreakGlassSessionId;
use governance::wire::Page;
use governance::wire::events::EventView;
use serde::Deserialize;
use service::audit::export::{self, Export, Format};
use service::{System, audit};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use uuid::Uuid;

use super::common::{parse_enum_param, parse_pagination};
use super::download::file_response;
use super::extract::{Authenticated, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list)).routes(routes!(download))
}

/// Defines a query struct with the audit filters and some extra fields. A shared struct can't be flattened in, because
/// serde doesn't support that with `deny_unknown_fields`.
macro_rules! filtered {
    ($(#[$about:meta])* $name:ident { $($(#[$doc:meta])* $field:ident : $type:ty),+ $(,)? }) => {
        $(#[$about])*
        #[derive(Debug, Deserialize, IntoParams)]
        #[into_params(parameter_in = Query)]
        #[serde(deny_unknown_fields)]
        struct $name {
            /// Filter by actor: a member's id, email address or name, or a service account's id or name. Includes what
            /// pipelines did for that member.
            actor: Option<String>,
            /// Filter by event kinds, separated by commas. An event can match any of them.
            kind: Option<String>,
            /// Filter by project slug or id. Includes events in the project's environments, and its break-glass sessions.
            project: Option<String>,
            /// Filter by environment: `project/name`, a name, or an id. A name also matches the environments that count as it.
            environment: Option<String>,
            /// Filter by cluster slug or id. Includes events in environments that the cluster hosted at the time.
            cluster: Option<String>,
            /// Filter by request number or id.
            request: Option<String>,
            /// Filter by break-glass session id.
            session: Option<Uuid>,
            /// Return only events at or after this time.
            #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
            from: Option<DateTime<Utc>>,
            /// Return only events before this time.
            #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
            until: Option<DateTime<Utc>>,
            /// Return only events that the audit log highlights as important.
            #[serde(default)]
            #[param(required = false)]
            prominent: bool,
            /// Return only events that have all these words, in any order and case. Searches the actor, sentence, subject
            /// and detail, and the artifact, commit and versions of the event's request.
            q: Option<String>,
            $($(#[$doc])* $field: $type),+
        }

        impl $name {
            fn filter(&self) -> Result<audit::AuditFilter, FieldErrors> {
                Ok(audit::AuditFilter {
                    actor: self.actor.clone(),
                    kinds: parse_event_kinds(self.kind.as_deref().unwrap_or_default())?,
                    project: self.project.clone(),
                    environment: self.environment.clone(),
                    cluster: self.cluster.clone(),
                    request: self.request.clone(),
                    session: self.session.map(BreakGlassSessionId),
                    from: self.from,
                    until: self.until,
                    prominent: self.prominent,
                    text: self.q.clone(),
                })
            }
        }
    };
}

filtered! {
    /// Query parameters for listing audit events.
    EventListQuery {
        /// The `next` cursor from the previous page.
        after: Option<String>,
        /// Items per page: 1 to 200. Defaults to 50.
        limit: Option<u64>,
    }
}

filtered! {
    /// Query parameters for exporting audit events. All filters are optional.
    EventExportQuery {
        /// The file format: `csv` or `jsonl`. Defaults to `csv`.
        #[param(pattern = "^(csv|jsonl)$")]
        format: Option<String>,
        /// Start a `csv` file with a byte order mark, which Excel needs to read UTF-8.
        #[serde(default)]
        #[param(required = false)]
        bom: bool,
    }
}

/// List audit events
///
/// Sorted by sequence number, newest first. With `from` or `until`, sorted by event time, latest first. With `q`, each
/// page searches a limited number of events, so it can have fewer items than `limit`, or none, and still have a `next`.
/// An unknown name in a filter matches nothing. A target's name selects every target that has it or ever had it, also
/// a deleted one. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events", tag = "Audit", params(EventListQuery),
    responses((status = 200, description = "One page of events", body = Page<EventView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<EventListQuery>,
) -> Result<Json<Page<EventView>>, Problem> {
    let filter = query.filter()?;
    let seek = parse_pagination(query.after, query.limit)?;
    Ok(Json(audit::list(&system, &caller, &filter, &seek).await?))
}

/// Export audit events
///
/// Streams all matching events as a file, oldest first. The file ends with the newest event at the time of the call.
/// The export itself is also logged.
///
/// `csv` is a table (RFC 4180, UTF-8, with a header). Cells that a spreadsheet would read as a formula start with an
/// apostrophe.
///
/// `jsonl` is for `countersign audit verify`, or for your own verifier. It contains each event with its position in the
/// hash chain, hashes of the events that are filtered out, and signed checkpoints. Returns 409 with the reason if the
/// signing key is lost, or if the log was never intact. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events/export", tag = "Audit", params(EventExportQuery),
    responses((status = 200, description = "The file", content_type = "text/csv", body = String)))]
async fn download(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<EventExportQuery>,
) -> Result<Response, Problem> {
    let format =
        parse_enum_param("format", query.format.as_deref(), &Format::ALL.map(<&str>::from))?.unwrap_or(Format::Csv);
    if query.bom && format != Format::Csv {
        return Err(Problem::invalid_field("bom", t!(problems.only_for_csv)));
    }
    let export = export::begin(&system, &caller, &query.filter()?, format).await?;
    let file_name = export.file_name.clone();
    let chunks =
        stream::try_unfold(export, async |mut export: Export| Ok(export.next().await?.map(|bytes| (bytes, export))));
    Ok(file_response(&file_name, format.media_type(), query.bom, chunks))
}

fn parse_event_kinds(text: &str) -> Result<Vec<EventKind>, FieldErrors> {
    let names = text.split(',').map(str::trim).filter(|kind| !kind.is_empty());
    names.map(|kind| kind.parse().map_err(|()| FieldErrors::one("kind", t!(problems.kind_not_found, kind)))).collect()
}
