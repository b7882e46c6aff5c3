//! Limits the help of each subcommand to the settings that it uses. It still accepts all others.

use clap::{Arg, Command};

/// The settings of every command that opens, and so can migrate, the database.
const FOR_OPENING: &[&str] = &[
    "database_url",
    "database_connections",
    "skip_migration_backup",
    "audit_key_file",
    "secrets_key_file",
    "secrets_key",
    "log",
];

/// The starts of the names of the settings that `migrate` checks for the server.
const CHECKED: &[&str] = &["smtp_", "mail_", "oidc_", "disable_passwords", "issuer_key_file", "webhook_proxy"];

fn is_used(command: &str, setting: &str) -> bool {
    match command {
        "serve" => true,
        "migrate" => FOR_OPENING.contains(&setting) || CHECKED.iter().any(|start| setting.starts_with(start)),
        "demo" => !["database_", "bootstrap_", "skip_migration", "disable_passwords"]
            .iter()
            .any(|start| setting.starts_with(start)),
        "health" => setting == "listen",
        "backup" | "restore" => ["database_url", "secrets_key_file", "secrets_key"].contains(&setting),
        "admin" | "audit" => false,
        "setup-link" | "organization" | "password-link" | "login-link" => {
            FOR_OPENING.contains(&setting) || ["listen", "public_url", "disable_passwords"].contains(&setting)
        }
        _ => FOR_OPENING.contains(&setting),
    }
}

pub(crate) fn hide_unused_settings(root: Command) -> Command {
    let settings = Vec::from_iter(root.get_arguments().cloned());
    root.mut_subcommands(|command| with_settings(command, &settings))
}

/// A subcommand's own copy of a global argument takes the place of the one that clap would pass down.
fn with_settings(command: Command, settings: &[Arg]) -> Command {
    let name = command.get_name().to_owned();
    let copies = settings.iter().map(|setting| setting.clone().hide(!is_used(&name, setting.get_id().as_str())));
    command.args(copies).mut_subcommands(|inner| with_settings(inner, settings))
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, FromArgMatches};

    use super::*;
    use crate::config::Cli;

    fn parse(line: &str) -> Result<Cli, clap::Error> {
        Cli::from_arg_matches(&hide_unused_settings(Cli::command()).try_get_matches_from(line.split(' '))?)
    }

    #[test]
    fn help_lists_only_the_commands_settings() {
        let help = |command: &str| parse(&format!("server {command} --help")).unwrap_err().to_string();
        assert!(help("backup").contains("DATABASE_URL") && help("backup").lines().count() < 20, "{}", help("backup"));
        assert!(help("admin login-link").contains("--public-url") && !help("admin login-link").contains("--smtp-url"));
        assert!(help("serve").contains("--smtp-url") && help("migrate").contains("--smtp-url"));
        assert!(
            FOR_OPENING.iter().all(|setting| help("migrate").contains(&format!("--{}", setting.replace('_', "-"))))
        );
    }

    #[test]
    fn hidden_setting_is_accepted_in_any_place() {
        for line in ["server FLAG admin compact", "server admin FLAG compact", "server admin compact FLAG"] {
            assert_eq!(parse(&line.replace("FLAG", "--issuer-minutes 7")).unwrap().config.issuer_minutes, 7, "{line}");
        }
    }
}
