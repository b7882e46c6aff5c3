//! REST endpoints under `/requests`, to open, view, review and run requests.

mod access;
mod bypass;
mod empty_plans;
mod execution;
mod export;
mod gate;
mod list;
mod nudges;
mod open;
mod reevaluation;
mod reviews;
mod show;

use utoipa_axum::router::OpenApiRouter;

use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .merge(open::routes())
        .merge(empty_plans::routes())
        .merge(export::routes())
        .merge(show::routes())
        .merge(gate::routes())
        .merge(reviews::routes())
        .merge(execution::routes())
        .merge(access::routes())
        .merge(bypass::routes())
        .merge(reevaluation::routes())
        .merge(nudges::routes())
}
