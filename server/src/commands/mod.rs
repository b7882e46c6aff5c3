//! The subcommands of `server`, one per file.

mod admin;
mod audit;
mod backup;
mod bootstrap;
mod copy;
pub mod database;
mod demo;
mod health;
mod issuer;
mod restore;
mod secret_keys;
mod serve;
mod settings;
mod upgrade;

use crate::config::{AdminCommand, AuditCommand, Cli, Command, Config};
use crate::{database_url, logging};

pub use bootstrap::bootstrap;
pub use issuer::load_issuer;

/// A subcommand's error, with a message for the operator.
pub type CommandError = Box<dyn std::error::Error + Send + Sync>;

/// Starts the runtime, and runs the command. An async function is compiled where it's awaited, so awaiting [`run`] in
/// `main` would compile every command there, after the library has finished.
#[tokio::main]
pub async fn run_blocking(cli: Cli) -> Result<(), CommandError> {
    run(cli).await
}

pub async fn run(cli: Cli) -> Result<(), CommandError> {
    let mut config = cli.config;
    logging::start(config.log);
    crate::variables::warn_of_unknown();
    let command = cli.command.unwrap_or(Command::Serve);
    // The demo refuses every URL with its own message.
    if !matches!(command, Command::Demo { .. }) {
        config.database_url = normalize_url("DATABASE_URL", &config.database_url)?;
    }
    let explain = |error: CommandError| database_url::explain_error(&error.to_string()).map_or(error, Into::into);
    dispatch(config, command).await.map_err(explain)
}

fn normalize_url(setting: &str, url: &str) -> Result<String, CommandError> {
    database_url::normalize(url).map_err(|fault| t!(database.invalid_setting, setting, fault).into())
}

const fn needs_data(command: &Command) -> bool {
    match command {
        Command::Admin(AdminCommand::SetupLink | AdminCommand::Organization { .. }) => false,
        Command::Admin(_) | Command::Backup { .. } | Command::Copy { .. } => true,
        _ => false,
    }
}

async fn dispatch(config: Config, command: Command) -> Result<(), CommandError> {
    if needs_data(&command) {
        database::require_data(&config.database_url).await?;
    }
    if !matches!(command, Command::Restore { .. } | Command::Demo { .. } | Command::Health) {
        database::refuse_foreign_log(&config.database_url)?;
    }
    match command {
        Command::Health => health::run(&config).await,
        Command::Serve => serve::run(config).await,
        Command::Migrate => {
            settings::check(&config)?;
            database::with_system(&config, async |_| Ok(())).await
        }
        Command::Admin(AdminCommand::SetupLink) => admin::print_setup_link(&config).await,
        Command::Admin(AdminCommand::Organization { name, owner }) => {
            admin::create_organization(&config, &name, &owner).await
        }
        Command::Admin(AdminCommand::PasswordLink { email }) => admin::print_password_link(&config, &email).await,
        Command::Admin(AdminCommand::LoginLink { email }) => admin::print_login_link(&config, &email).await,
        Command::Admin(AdminCommand::UnlinkProviders { email }) => admin::unlink_providers(&config, &email).await,
        Command::Admin(AdminCommand::Unbind { policy, organization }) => {
            admin::unbind(&config, organization.as_deref(), policy.as_deref()).await
        }
        Command::Admin(AdminCommand::Confirm { account, organization }) => {
            admin::confirm(&config, organization.as_deref(), account.as_deref()).await
        }
        Command::Admin(AdminCommand::RemoveFactors { email }) => admin::remove_factors(&config, &email).await,
        Command::Admin(AdminCommand::ResetSecrets { .. }) => admin::reset_secrets(&config).await,
        Command::Admin(AdminCommand::RecordRestore) => admin::record_restore(&config).await,
        Command::Admin(AdminCommand::Compact) => admin::compact(&config).await,
        Command::Audit(AuditCommand::Key) => audit::print_public_key(&config).await,
        Command::Backup { file } => backup::run(&config, &file).await,
        Command::Restore { file, force } => restore::run(&config, &file, force).await,
        Command::Copy { to } => copy::run(&config, &normalize_url("--to", &to)?).await,
        Command::Demo { database, allow_remote } => demo::run(config, &database, allow_remote).await,
    }
}

/// Converts a service error for the terminal. Includes internal causes, which operators can see but web users can't.
pub fn to_command_error(error: service::Error) -> CommandError {
    match &error {
        service::Error::Invalid(errors) => {
            let lines = errors.0.iter().map(|error| format!("{} {}", error.field, error.message));
            lines.collect::<Vec<_>>().join("; ").into()
        }
        service::Error::Internal(_) => error.causes().into(),
        _ => error.into(),
    }
}
