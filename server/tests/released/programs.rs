//! The command lines of `countersign` and `server`: every command, flag and variable is still accepted, and no other one
//! has to be given.

use std::collections::BTreeSet;
use std::process::Command;

/// The help of each command of a program: its arguments, and the text.
fn commands(text: &str) -> Vec<(Vec<&str>, &str)> {
    let parts = text.strip_prefix("## ").unwrap().split("\n## ");
    let named = parts.map(|part| part.split_once('\n').unwrap());
    named.map(|(name, help)| (name.split_whitespace().skip(1).collect(), help)).collect()
}

/// The words that begin so.
fn words<'a>(text: &'a str, start: &str) -> BTreeSet<&'a str> {
    let ends = |c: char| !(c.is_ascii_alphanumeric() || "-_".contains(c));
    text.match_indices(start).map(|(at, _)| text[at..].split(ends).next().unwrap()).collect()
}

/// The options at the beginning of a line, where help describes them.
fn options(help: &str) -> BTreeSet<&str> {
    let lines = help.lines().map(str::trim_start).filter(|line| line.starts_with('-'));
    lines.flat_map(|line| words(line.split("  ").next().unwrap(), "--")).filter(|word| word.len() > 2).collect()
}

/// What follows on `start`, up to one of `ends`, each time.
fn after<'a>(help: &'a str, start: &str, ends: &[char]) -> BTreeSet<&'a str> {
    help.match_indices(start).map(|(at, _)| help[at + start.len()..].split(ends).next().unwrap()).collect()
}

/// What a command takes: its options, their variables, the words for their values, and what they are when absent.
fn taken(help: &str) -> [BTreeSet<&str>; 4] {
    let variables = after(help, "[env: ", &['=', ']']);
    [options(help), variables, after(help, "\n          - ", &[':', '\n']), after(help, "[default: ", &[']'])]
}

/// What has to be given: the usage without what stands in brackets.
fn required(help: &str) -> Vec<&str> {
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

fn still_accepted(released: [&str; 2], help: impl Fn(&[&str]) -> String) {
    let commands: Vec<_> = released.into_iter().flat_map(commands).collect();
    assert!(commands.len() > 14, "{}", commands.len());
    for (arguments, before) in commands {
        let now = help(&arguments);
        let name = arguments.join(" ");
        for (before, now) in taken(before).iter().zip(taken(&now)) {
            let lost: Vec<_> = before.difference(&now).collect();
            assert!(lost.is_empty(), "{name} has no {lost:?} any more: {now:?}");
        }
        for variable in words(before, "COUNTERSIGN_") {
            assert!(now.contains(variable), "{name} reads no {variable} any more");
        }
        assert_eq!(required(before), required(&now), "{name}: what has to be given");
    }
}

#[test]
fn the_command_takes_what_it_took() {
    still_accepted([include_str!("1/command-line.txt"), include_str!("2/command-line.txt")], |arguments| {
        let (mut out, mut err) = (Vec::new(), Vec::new());
        let line = ["countersign"].iter().chain(arguments).chain(&["--help"]);
        assert_eq!(cli::run(line, &mut out, &mut err), 0, "{arguments:?}: {}", String::from_utf8_lossy(&err));
        let text = String::from_utf8(out).unwrap();
        // Without its colours.
        let mut parts = text.split("\u{1b}[");
        let first = parts.next().unwrap().to_owned();
        first + &parts.map(|part| part.split_once('m').unwrap().1).collect::<String>()
    });
}

#[test]
fn the_server_takes_what_it_took() {
    still_accepted([include_str!("1/server.txt"), include_str!("2/server.txt")], |arguments| {
        let output = Command::new(env!("CARGO_BIN_EXE_server")).args(arguments).arg("--help").output().unwrap();
        assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    });
}
