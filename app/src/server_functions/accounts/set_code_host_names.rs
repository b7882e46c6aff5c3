//! Sets the viewer's usernames on code hosts.

use governance::wire::service_accounts::CodeHostNames;
use leptos::prelude::*;
use service::accounts::code_hosts;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Sets the viewer's GitHub and GitLab usernames. An empty value removes the name.
#[server(endpoint = "accounts/set-code-host-names")]
pub async fn set_code_host_names(
    #[server(default)] github: String,
    #[server(default)] gitlab: String,
) -> Result<(), AppError> {
    let names = CodeHostNames { github: Some(github), gitlab: Some(gitlab) };
    code_hosts::set(&system()?, &caller().await?, &names).await?;
    form::redirect_with_notice("/account", t!(account.names_saved));
    Ok(())
}
