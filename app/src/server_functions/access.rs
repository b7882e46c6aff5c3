//! The server function that sets the access to a project or a cluster.

use governance::ids::{ClusterId, ProjectId};
use governance::organization::access_body::AccessBody;
use governance::organization::grants::AccessMode;
use governance::payloads::payload::Digest;
use leptos::prelude::*;
use service::policies::ChangeReason;
use service::resource_access;

use crate::components::settings::AccessChoices;
use crate::server_functions::policies::form::append_names;
use crate::session::{caller, system};
use crate::{AppError, form};

/// If the change would refuse a recent requester or block approvals, fails with 409 and the impact, unless `confirmed` is
/// that impact's digest.
#[server(endpoint = "access/set")]
pub async fn set_access(
    #[server(default)] project: Option<ProjectId>,
    #[server(default)] cluster: Option<ClusterId>,
    mode: AccessMode,
    #[server(default)] grantees: Vec<String>,
    #[server(default)]
    #[server(rename = "grantees.more")]
    more_grantees: String,
    #[server(default)] limited: Vec<String>,
    #[server(default)]
    #[server(rename = "limited.more")]
    more_limited: String,
    #[server(default)] readers: Vec<String>,
    #[server(default)]
    #[server(rename = "readers.more")]
    more_readers: String,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let (resource, page) = match (project, cluster) {
        (Some(id), None) => (id.into(), format!("/settings/projects/{id}")),
        (None, Some(id)) => (id.into(), format!("/settings/clusters/{id}")),
        _ => return Err(AppError::not_found()),
    };
    let (system, caller) = (system()?, caller().await?);
    let choices = AccessChoices::load(&system, &caller, resource).await?;
    let (grantees, limited) = (append_names(grantees, &more_grantees), append_names(limited, &more_limited));
    let grants = choices.parse(&grantees, &limited, &append_names(readers, &more_readers))?;
    let reason = ChangeReason::new(reason, confirmed);
    let saved = resource_access::set(&system, &caller, resource, &AccessBody { mode, grants }, &reason).await?;
    form::redirect_after_gate(&saved.outcome, &page, t!(grants.saved));
    Ok(())
}
