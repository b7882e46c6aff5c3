//! The subcommands of `server`, one per file.

mod admin;
mod audit;
mod backup;
mod bootstrap;
mod copy;
pub mod database;
mod demo;
mod restore;
mod serve;
mod upgrade;

use crate::config::{Admin, Audit, Cli, Command};
use crate::logging;

pub use bootstrap::bootstrap;

/// A subcommand's error, with a message for the operator.
pub type Failure = Box<dyn std::error::Error + Send + Sync>;

/// Runs the selected subcommand to completion.
pub async fn run(cli: Cli) -> Result<(), Failure> {
    let config = cli.config;
    logging::start(config.log);
    match cli.command.unwrap_or(Command::Serve) {
        Command::Serve => serve::run(config).await,
        Command::Migrate => database::with(&config, async |_| Ok(())).await,
        Command::Admin(Admin::SetupLink) => admin::setup_link(&config).await,
        Command::Admin(Admin::Organization { name, owner }) => admin::organization(&config, &name, &owner).await,
        Command::Admin(Admin::PasswordLink { email }) => admin::password_link(&config, &email).await,
        Command::Admin(Admin::LoginLink { email }) => admin::login_link(&config, &email).await,
        Command::Admin(Admin::UnlinkProviders { email }) => admin::unlink_providers(&config, &email).await,
        Command::Admin(Admin::Unbind { policy, organization }) => {
            admin::unbind(&config, organization.as_deref(), policy.as_deref()).await
        }
        Command::Admin(Admin::RemoveFactors { email }) => admin::remove_factors(&config, &email).await,
        Command::Audit(Audit::Key) => audit::key(&config).await,
        Command::Backup { file } => backup::run(&config, &file).await,
        Command::Restore { file, force } => restore::run(&config, &file, force).await,
        Command::Copy { to } => copy::run(&config, &to).await,
        Command::Demo { database } => demo::run(config, &database).await,
    }
}

/// Converts a service error for the terminal. Includes internal causes, which operators can see but web users can't.
pub fn explain(error: service::Error) -> Failure {
    match &error {
        service::Error::Invalid(errors) => {
            let lines = errors.0.iter().map(|error| format!("{} {}", error.field, error.message));
            lines.collect::<Vec<_>>().join("; ").into()
        }
        service::Error::Internal(_) => error.causes().into(),
        _ => error.into(),
    }
}
