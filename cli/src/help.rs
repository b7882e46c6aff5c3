//! Derives `-h`, which fits on a screen, from the full text of `--help`.

use clap::builder::Resettable;
use clap::{Arg, Command};

/// The options that only `--help` lists, besides those for the server.
const RARE_OPTIONS: &[&str] = &[
    "allow-older",
    "ask-again",
    "allow",
    "argocd",
    "before",
    "bind-command",
    "date",
    "live",
    "media-type",
    "not-after",
    "on-interrupt",
    "order",
    "patience",
    "skip-empty-plan",
    "timezone",
    "triggered-by",
    "wait-healthy",
    "wait-only",
];

pub fn shorten(command: Command) -> Command {
    let is_login = command.get_name() == "login";
    let command = command.mut_args(|arg| shorten_option(arg, is_login)).mut_subcommands(shorten);
    match command.get_after_help().cloned() {
        Some(notes) => command.after_long_help(notes).after_help(Resettable::Reset),
        None => command,
    }
}

/// Keeps the first sentence of an option's description.
fn shorten_option(arg: Arg, is_login: bool) -> Arg {
    let Some(full) = arg.get_help().map(ToString::to_string) else { return arg };
    let is_for_server = arg.get_help_heading() == Some(t!(help.server_heading)) && !is_login;
    let is_rare = is_for_server || arg.get_long().is_some_and(|name| RARE_OPTIONS.contains(&name));
    let first = full.split(". ").next().unwrap_or_default().to_owned();
    arg.help(first).long_help(full).hide_short_help(is_rare)
}
