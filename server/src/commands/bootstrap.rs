//! First-start setup, from the configuration or through a one-time link.

use std::fs;

use secrecy::SecretString;
use service::System;
use service::accounts::{bootstrap as accounts, setup};

use super::{CommandError, to_command_error};
use crate::config::BootstrapConfig;

/// Creates the first organization and its owner from the configuration, unless the installation is already set up.
/// Returns a one-time setup link if neither organization nor owner is configured, and fails if only one of them is.
pub async fn bootstrap(system: &System, config: &BootstrapConfig) -> Result<Option<String>, CommandError> {
    if !setup::needed(system).await.map_err(to_command_error)? {
        return Ok(None);
    }
    match (&config.bootstrap_organization, &config.bootstrap_email) {
        (Some(organization), Some(email)) => {
            let input = accounts::Bootstrap {
                organization: organization.clone(),
                email: email.clone(),
                password: read_password(config)?,
                token: config.bootstrap_token.clone(),
            };
            if accounts::bootstrap(system, input)
                .await
                .map_err(|error| t!(commands.bootstrap_failed, error = to_command_error(error)))?
            {
                tracing::info!("created the first organization from the configuration");
            }
            Ok(None)
        }
        (None, None) => Ok(Some(setup::link(system).await.map_err(to_command_error)?)),
        _ => Err(t!(commands.bootstrap_incomplete).into()),
    }
}

fn read_password(config: &BootstrapConfig) -> Result<Option<SecretString>, CommandError> {
    match &config.bootstrap_password_file {
        Some(path) => {
            let text =
                fs::read_to_string(path).map_err(|error| t!(commands.cannot_read, path = path.display(), error))?;
            Ok(Some(text.trim_end_matches(['\r', '\n']).into()))
        }
        None => Ok(config.bootstrap_password.clone()),
    }
}
