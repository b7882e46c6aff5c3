//! `/audit-events`.

use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use chrono::{DateTime, Utc};
use futures::{StreamExt, stream};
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

use super::answers::{seek, word};
use super::extract::{Authenticated, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(list)).routes(routes!(download))
}

/// A query string with the filters of the log and a few parameters more. Written once, since an unknown
/// parameter is refused and so the filters cannot be a part of their own.
macro_rules! filtered {
    ($(#[$about:meta])* $name:ident { $($(#[$doc:meta])* $field:ident : $type:ty),+ $(,)? }) => {
        $(#[$about])*
        #[derive(Debug, Deserialize, IntoParams)]
        #[into_params(parameter_in = Query)]
        #[serde(deny_unknown_fields)]
        struct $name {
            /// A member by id, email address or name, or a service account by id or name.
            actor: Option<String>,
            /// Kinds of events, separated by commas; any of them.
            kind: Option<String>,
            /// The project where it happened, by slug or id; its environments belong to it.
            project: Option<String>,
            /// The environment where it happened: `project/name`, a name within `project`, or an id.
            environment: Option<String>,
            /// The cluster where it happened, by slug or id; what happened in environments belongs to the
            /// cluster that hosted them then.
            cluster: Option<String>,
            /// The request that it belongs to, by number or id.
            request: Option<String>,
            /// The break-glass session that it belongs to, by id.
            session: Option<Uuid>,
            /// Not before this instant.
            from: Option<DateTime<Utc>>,
            /// Before this instant.
            until: Option<DateTime<Utc>>,
            /// Only those that must stand out.
            #[serde(default)]
            #[param(required = false)]
            prominent: bool,
            /// A part of what the event is about or of its detail, in upper or lower case.
            q: Option<String>,
            $($(#[$doc])* $field: $type),+
        }

        impl $name {
            fn filter(&self) -> Result<audit::Filter, FieldErrors> {
                Ok(audit::Filter {
                    actor: self.actor.clone(),
                    kinds: kinds(self.kind.as_deref().unwrap_or_default())?,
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
    /// Filters of the list.
    Listed {
        /// The `next` of the previous page.
        after: Option<String>,
        /// Items per page: 1 to 200. Defaults to 50.
        limit: Option<u64>,
    }
}

filtered! {
    /// Filters of an export; absent ones do not restrict.
    Exported {
        /// What it is written as: `csv`, which it is when absent, or `jsonl`.
        #[param(pattern = "^(csv|jsonl)$")]
        format: Option<String>,
        /// Begin a `csv` with a byte order mark. Excel needs it to read UTF-8.
        #[serde(default)]
        #[param(required = false)]
        bom: bool,
    }
}

/// List audit events
///
/// Newest first, but with `from` or `until` the latest first. With `q`, a page searches a limited number of events. It
/// can have fewer items than `limit`, or none, and still have a `next`. Unknown names in a filter find nothing. Find
/// deleted things by their id. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events", tag = "Audit", params(Listed),
    responses((status = 200, description = "One page of events", body = Page<EventView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<Listed>,
) -> Result<Json<Page<EventView>>, Problem> {
    let filter = query.filter()?;
    let seek = seek(query.after, query.limit)?;
    Ok(Json(audit::list(&system, &caller, &filter, &seek).await?))
}

/// Export audit events
///
/// All matching events, oldest first, as a file that is sent while it's read. It ends with the newest event at the time
/// of the call. The export itself is logged, too.
///
/// `csv` is a table (RFC 4180, UTF-8, with a header). Cells that a spreadsheet would read as a formula start with an
/// apostrophe.
///
/// `jsonl` is for `countersign audit verify`, or for your own verifier. It has each event with its place in the hash
/// chain, hashes of the events that are filtered out, and signed checkpoints. If the signing key is lost, or the log
/// was never intact, the answer is 409 with the reason. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events/export", tag = "Audit", params(Exported),
    responses((status = 200, description = "The file", content_type = "text/csv", body = String)))]
async fn download(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<Exported>,
) -> Result<Response, Problem> {
    let format = word("format", query.format.as_deref(), &Format::ALL.map(Format::word))?.unwrap_or(Format::Csv);
    if query.bom && format != Format::Csv {
        return Err(Problem::field("bom", t!(problems.only_for_csv)));
    }
    let export = export::begin(&system, &caller, &query.filter()?, format).await?;
    let headers = [
        (CONTENT_TYPE, format.media_type().to_owned()),
        (CONTENT_DISPOSITION, format!("attachment; filename=\"{}\"", export.file_name)),
        (CACHE_CONTROL, "no-store".to_owned()),
    ];
    let mark = query.bom.then(|| Bytes::from_static("\u{feff}".as_bytes()));
    Ok((headers, body(mark, export)).into_response())
}

/// `start`, then the bytes of an export as they are read. An error cuts the answer off, so that nobody takes a part of the
/// file for the whole.
fn body(start: Option<Bytes>, export: Export) -> Body {
    let events = stream::try_unfold(export, async |mut export: Export| {
        let bytes = export.next().await.inspect_err(|error| tracing::error!(%error, "an export was cut off"))?;
        Ok::<_, service::Error>(bytes.map(|bytes| (Bytes::from(bytes), export)))
    });
    Body::from_stream(stream::iter(start.map(Ok)).chain(events))
}

fn kinds(text: &str) -> Result<Vec<EventKind>, FieldErrors> {
    let given = text.split(',').map(str::trim).filter(|kind| !kind.is_empty());
    given.map(|kind| kind.parse().map_err(|()| FieldErrors::one("kind", t!(problems.kind_not_found, kind)))).collect()
}
