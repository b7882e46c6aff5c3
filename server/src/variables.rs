//! Reads the environment's variables as operators mean them: an empty one is unset, and a mistyped one gets a warning.

use clap::{Arg, Command, CommandFactory, FromArgMatches};
use governance::support::nearest::nearest;

use crate::command_help::hide_unused_settings;
use crate::config::Cli;

const PREFIX: &str = "COUNTERSIGN_";

/// An empty value of these is a mistake that has its own message. The default would hide it.
const NEVER_EMPTY: [&str; 2] = ["DATABASE_URL", "COUNTERSIGN_PUBLIC_URL"];

/// The variables of the `countersign` command, which often runs in the same shell.
const OF_THE_COMMAND: [&str; 7] =
    ["CA_FILE", "ID_TOKEN", "ORGANIZATION", "SERVICE_ACCOUNT", "TOKEN", "TRIGGERED_BY", "URL"];

/// Parses the process's arguments and variables, and exits if they're invalid. Compose passes a missing value as an
/// empty one.
pub fn parse_command_line() -> Cli {
    let ignore_empty = |argument: Arg| {
        let name = argument.get_env().filter(|name| NEVER_EMPTY.iter().all(|kept| name != kept));
        let is_empty = name.and_then(std::env::var_os).is_some_and(|value| value.is_empty());
        if is_empty { argument.env(None) } else { argument }
    };
    let matches = hide_unused_settings(Cli::command().mut_args(ignore_empty)).get_matches();
    Cli::from_arg_matches(&matches).unwrap_or_else(|error| error.exit())
}

pub(crate) fn warn_of_unknown() {
    let known = names_in(&Cli::command());
    let names = std::env::vars_os().filter_map(|(name, _)| name.into_string().ok());
    for name in names.filter(|name| is_unknown(name, &known)) {
        let similar = nearest(&name, known.iter().map(String::as_str));
        tracing::warn!(name, similar, "ignored a variable that is no setting");
    }
}

fn names_in(command: &Command) -> Vec<String> {
    let own = command.get_arguments().filter_map(|argument| Some(argument.get_env()?.to_str()?.to_owned()));
    own.chain(command.get_subcommands().flat_map(names_in)).collect()
}

fn is_unknown(name: &str, known: &[String]) -> bool {
    let Some(setting) = name.strip_prefix(PREFIX) else { return false };
    // Kubernetes sets these for each Service whose name starts with "countersign".
    let is_service_link = name.ends_with("_SERVICE_HOST") || name.ends_with("_PORT") || name.contains("_PORT_");
    !is_service_link && !OF_THE_COMMAND.contains(&setting) && known.iter().all(|one| one != name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_mistyped_settings_are_unknown() {
        let known = names_in(&Cli::command());
        assert!(is_unknown("COUNTERSIGN_DISABLE_PASSWORD", &known));
        for name in ["DISABLE_PASSWORDS", "COPY_TO", "URL", "SERVICE_HOST", "DB_SERVICE_PORT", "PORT_80_TCP_ADDR"] {
            assert!(!is_unknown(&format!("{PREFIX}{name}"), &known), "{name}");
        }
    }
}
