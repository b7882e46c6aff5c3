//! Writes the manual's tables of commands and settings from clap's definitions.
//!
//! To update the checkout's pages, run `script/test one http manual_tables`.

use std::fs;
use std::path::Path;

use clap::{Arg, Command, CommandFactory};
use server::config::Cli;

/// Each table of settings, with the starts of its variables. The first match wins.
const SETTING_TABLES: [(&str, &[&str]); 4] = [
    ("email", &["COUNTERSIGN_SMTP_", "COUNTERSIGN_MAIL_"]),
    ("single sign-on", &["COUNTERSIGN_OIDC_", "COUNTERSIGN_DISABLE_PASSWORDS"]),
    ("first start", &["COUNTERSIGN_BOOTSTRAP_"]),
    ("server", &[""]),
];

#[test]
fn tables_of_settings_are_current() {
    let server = Cli::command();
    let mut settings = Vec::from_iter(server.get_arguments().filter_map(|arg| Some((arg.get_env()?.to_str()?, arg))));
    let tables = SETTING_TABLES.map(|(name, starts)| {
        let own = settings.extract_if(.., |(variable, _)| starts.iter().any(|start| variable.starts_with(start)));
        let rows: String = own.map(|(variable, arg)| setting_row(variable, arg)).collect();
        (name, format!("| variable | purpose |\n|---|---|\n{rows}"))
    });
    write_tables("configuration.md", &tables);
}

#[test]
fn table_of_commands_is_current() {
    let rows = command_rows(&cli::command(), "");
    write_tables("cli.md", &[("commands", format!("| command | purpose |\n|---|---|\n{rows}"))]);
}

fn setting_row(variable: &str, arg: &Arg) -> String {
    let help = arg.get_help().unwrap();
    match arg.get_default_values() {
        [] => format!("| `{variable}` | {help} |\n"),
        [default, ..] => format!("| `{variable}` | {help}. Default: `{}` |\n", default.display()),
    }
}

fn command_rows(parent: &Command, prefix: &str) -> String {
    let rows = parent.get_subcommands().filter(|command| !command.is_hide_set()).map(|command| {
        let name = format!("{prefix}{}", command.get_name());
        if command.has_subcommands() {
            command_rows(command, &format!("{name} "))
        } else {
            format!("| `{name}` | {} |\n", command.get_about().unwrap())
        }
    });
    rows.collect()
}

/// Puts each table between its markers, and fails if that changes the page.
fn write_tables(page: &str, tables: &[(&str, String)]) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/reference").join(page);
    let old = fs::read_to_string(&path).unwrap();
    let mut new = old.clone();
    for (name, table) in tables {
        let marker = format!("<!-- generated: {name} -->");
        let start = new.find(&marker).expect(&marker) + marker.len();
        let end = start + new[start..].find("<!-- end -->").unwrap();
        new.replace_range(start..end, &format!("\n\n{table}\n"));
    }

    if new != old {
        fs::write(&path, new).unwrap();
        panic!("{page} was out of date. To update it, run: script/test one http manual_tables");
    }
}
