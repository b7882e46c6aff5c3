//! First-start setup, from the configuration or through a one-time link.

use std::fs;

use secrecy::SecretString;
use service::System;
use service::accounts::{bootstrap as accounts, setup};

use super::{Failure, explain};
use crate::config::Bootstrap;

/// Creates the first organization and its owner from the configuration, unless the installation is already set up.
/// Returns a one-time setup link if the configuration names neither, and fails if it names only one.
pub async fn bootstrap(system: &System, wanted: &Bootstrap) -> Result<Option<String>, Failure> {
    if !setup::needed(system).await.map_err(explain)? {
        return Ok(None);
    }
    match (&wanted.bootstrap_organization, &wanted.bootstrap_email) {
        (Some(organization), Some(email)) => {
            let asked = accounts::Bootstrap {
                organization: organization.clone(),
                email: email.clone(),
                password: password(wanted)?,
                token: wanted.bootstrap_token.clone(),
            };
            if accounts::bootstrap(system, asked)
                .await
                .map_err(|error| t!(commands.bootstrap_failed, error = explain(error)))?
            {
                tracing::info!("created the first organization from the configuration");
            }
            Ok(None)
        }
        (None, None) => Ok(Some(setup::link(system).await.map_err(explain)?)),
        _ => Err(t!(commands.bootstrap_incomplete).into()),
    }
}

fn password(wanted: &Bootstrap) -> Result<Option<SecretString>, Failure> {
    match &wanted.bootstrap_password_file {
        Some(path) => {
            let text =
                fs::read_to_string(path).map_err(|error| t!(commands.cannot_read, path = path.display(), error))?;
            Ok(Some(text.trim_end_matches(['\r', '\n']).into()))
        }
        None => Ok(wanted.bootstrap_password.clone()),
    }
}
