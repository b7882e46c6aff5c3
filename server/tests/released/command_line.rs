//! Checks that `countersign` and `server` still accept the last release's commands, flags and environment variables,
//! and require no new ones.

use std::collections::BTreeSet;

use clap::Parser;
use clap::error::ErrorKind;
use server::config::Cli;

/// Splits a help fixture into the arguments and help text of each command.
fn parse_commands(text: &str) -> Vec<(Vec<&str>, &str)> {
    let parts = text.strip_prefix("## ").unwrap().split("\n## ");
    let named = parts.map(|part| part.split_once('\n').unwrap());
    named.map(|(name, help)| (name.split_whitespace().skip(1).collect(), help)).collect()
}

fn words_with_prefix<'a>(text: &'a str, prefix: &str) -> BTreeSet<&'a str> {
    let ends = |c: char| !(c.is_ascii_alphanumeric() || "-_".contains(c));
    text.match_indices(prefix).map(|(at, _)| text[at..].split(ends).next().unwrap()).collect()
}

/// Returns the long options that the help text describes.
fn options(help: &str) -> BTreeSet<&str> {
    let lines = help.lines().map(str::trim_start).filter(|line| line.starts_with('-'));
    lines
        .flat_map(|line| words_with_prefix(line.split("  ").next().unwrap(), "--"))
        .filter(|word| word.len() > 2)
        .collect()
}

/// Returns the text between each occurrence of `start` and the next character from `ends`.
fn values_after<'a>(help: &'a str, start: &str, ends: &[char]) -> BTreeSet<&'a str> {
    help.match_indices(start).map(|(at, _)| help[at + start.len()..].split(ends).next().unwrap()).collect()
}

/// Returns a command's options, environment variables, possible values and defaults.
fn accepted_inputs(help: &str) -> [BTreeSet<&str>; 4] {
    let variables = values_after(help, "[env: ", &['=', ']']);
    [
        options(help),
        variables,
        values_after(help, "\n          - ", &[':', '\n']),
        values_after(help, "[default: ", &[']']),
    ]
}

/// Returns the required arguments: the parts of the usage line outside brackets.
fn required_arguments(help: &str) -> Vec<&str> {
    let usage = help.lines().find(|line| line.starts_with("Usage:")).unwrap();
    let mut depth = 0;
    let needed = usage.split_whitespace().filter(|word| {
        let before = depth;
        depth += word.matches('[').count();
        depth -= word.matches(']').count();
        before == 0 && !word.starts_with('[')
    });
    needed.skip(2).collect()
}

fn assert_backward_compatible(released: &str, help: impl Fn(&[&str]) -> String) {
    let commands = parse_commands(released);
    assert!(commands.len() > 14, "{}", commands.len());
    for (arguments, before) in commands {
        let now = help(&arguments);
        let name = arguments.join(" ");
        for (before, now) in accepted_inputs(before).iter().zip(accepted_inputs(&now)) {
            let lost: Vec<_> = before.difference(&now).collect();
            assert!(lost.is_empty(), "{name} has no {lost:?} any more: {now:?}");
        }
        for variable in words_with_prefix(before, "COUNTERSIGN_") {
            assert!(now.contains(variable), "{name} reads no {variable} any more");
        }
        let (required_before, required_now) = (required_arguments(before), required_arguments(&now));
        let mut earlier = required_before.iter();
        let is_subsequence = required_now.iter().all(|word| earlier.any(|before| before == word));
        assert!(is_subsequence, "{name} requires {required_now:?}, and required {required_before:?}");
    }
}

#[test]
fn cli_accepts_all_released_arguments() {
    assert_backward_compatible(include_str!("latest/command-line.txt"), |arguments| {
        let (mut out, mut err) = (Vec::new(), Vec::new());
        let line = ["countersign"].iter().chain(arguments).chain(&["--help"]);
        assert_eq!(cli::run(line, &mut out, &mut err), 0, "{arguments:?}: {}", String::from_utf8_lossy(&err));
        let text = String::from_utf8(out).unwrap();
        // Strip the ANSI color codes.
        let mut parts = text.split("\u{1b}[");
        let first = parts.next().unwrap().to_owned();
        first + &parts.map(|part| part.split_once('m').unwrap().1).collect::<String>()
    });
}

#[test]
fn server_accepts_all_released_arguments() {
    assert_backward_compatible(include_str!("latest/server.txt"), |arguments| {
        // The program's help hides the settings that a command only accepts. This one has them all.
        let line = ["server"].iter().chain(arguments).chain(&["--help"]);
        let help = Cli::try_parse_from(line).unwrap_err();
        assert_eq!(help.kind(), ErrorKind::DisplayHelp, "{arguments:?}: {help}");
        help.to_string()
    });
}
