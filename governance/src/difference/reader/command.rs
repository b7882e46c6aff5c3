//! Hides the secrets in a bound command, and says whether a chat message can show it.

use std::ops::Range;

use super::harmless::{is_always_safe, is_harmless, is_setting_name, may_hold_secrets};
use super::secrets::{SECRET_MASK, can_be_secret, find_inline, is_secret_name};
use crate::payload::BoundInputs;

/// A message shows a command whole, or not at all.
const MAX_CHAT_COMMAND_BYTES: usize = 400;
/// A longer word with digits, such as `hunter2`, could be a password. `k8s` and `eu1` aren't.
const MAX_MIXED_WORD_BYTES: usize = 3;

impl BoundInputs {
    /// Replaces the values in the command that look like secrets.
    #[must_use]
    pub fn with_secrets_hidden(&self) -> Self {
        let (line, mut secrets) = (self.command.join(" "), Vec::new());
        find_inline(&separate_settings(&line), 0, &mut secrets);
        let mut is_secret = vec![false; line.len()];
        secrets.into_iter().for_each(|range| is_secret[range].fill(true));
        let mut start = 0;
        let hide = |(previous, argument): (&str, &str)| {
            let marks = &mut is_secret[start..start + argument.len()];
            start += argument.len() + 1;
            marks[secret_value(previous, argument)].fill(true);
            mask(argument, marks)
        };
        Self { command: self.arguments().map(hide).collect(), files: self.files.clone() }
    }

    /// Returns the command line, if it's short and each argument is known to be harmless. `artifact` is one that the
    /// message shows anyway.
    pub fn command_for_chat(&self, artifact: Option<&str>) -> Option<String> {
        let line = self.command_line();
        let is_shown = |(previous, argument)| artifact == Some(argument) || is_harmless_argument(previous, argument);
        let can_show = line.len() <= MAX_CHAT_COMMAND_BYTES
            && is_setting_name(self.command.first()?)
            && self.arguments().skip(1).all(is_shown)
            && self.with_secrets_hidden() == *self;
        can_show.then_some(line)
    }

    /// Returns each argument after the one before it.
    fn arguments(&self) -> impl Iterator<Item = (&str, &str)> {
        let all = || self.command.iter().map(String::as_str);
        [""].into_iter().chain(all()).zip(all())
    }
}

/// Returns the range of a secret's whole value, or an empty one. In a line, a value would end at a space or a semicolon.
fn secret_value(previous: &str, argument: &str) -> Range<usize> {
    let is_secret =
        |name: &str, value: &str| is_setting_name(name) && is_secret_name(name) && can_be_secret(name, value, true);
    if previous.starts_with('-') && !argument.starts_with("--") && is_secret(previous, argument) {
        return 0..argument.len();
    }
    let Some((name, value)) = argument.split_once('=').filter(|(name, value)| is_secret(name, value)) else {
        return 0..0;
    };
    // `TOKEN=a ./wipe` can be a script, and `password=a,tag=b` has a second setting. Approvers must see those.
    let is_setting = previous.starts_with("--set") && !value.contains(',');
    if name.starts_with("--") || is_setting { name.len() + 1..argument.len() } else { 0..0 }
}

/// Turns the comma in `password=a,tag=b` into a space, so that the secret ends there. Offsets stay the same.
fn separate_settings(line: &str) -> String {
    let mut parts = line.split(',');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        let is_setting = part.split_once('=').is_some_and(|(name, _)| is_setting_name(name));
        text + if is_setting { " " } else { "," } + part
    })
}

fn mask(argument: &str, is_secret: &[bool]) -> String {
    let mut shown = String::new();
    for (at, character) in argument.char_indices() {
        if !is_secret[at] {
            shown.push(character);
        } else if at == 0 || !is_secret[at - 1] {
            shown.push_str(SECRET_MASK);
        }
    }
    shown
}

fn is_harmless_argument(previous: &str, argument: &str) -> bool {
    let option = if previous.starts_with('-') && !previous.contains('=') { previous } else { "" };
    let follows_secret_option = matches!(option, "-a" | "-p" | "-P" | "-w") || may_hold_secrets(option);
    match argument.rsplit_once('=') {
        _ if follows_secret_option && !argument.starts_with("--") => false,
        Some((name, value)) => name.split('=').all(is_setting_name) && is_harmless_value(name, value),
        None => is_harmless_value(option, argument),
    }
}

fn is_harmless_value(name: &str, value: &str) -> bool {
    let is_word = |word: &str| word.len() <= MAX_MIXED_WORD_BYTES || word.bytes().all(|byte| byte.is_ascii_lowercase());
    let is_words = is_setting_name(value) && value.split(['.', '_', '-', '/']).all(is_word);
    is_always_safe(value)
        || matches!(value, "." | "-" | "--")
        || !may_hold_secrets(name) && (is_words || is_harmless(name, value))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(line: &str) -> BoundInputs {
        BoundInputs { files: Vec::new(), command: line.split('|').map(str::to_owned).collect() }
    }

    #[test]
    fn secrets_are_hidden_and_the_rest_stays() {
        for (line, shown) in [
            ("deploy|--password|x7; Kq 9é|--wait", "deploy|--password|#|--wait"),
            ("deploy|--api-token=a(b&c9", "deploy|--api-token=#"),
            ("helm|--set|db.password=s3;cret", "helm|--set|db.password=#"),
            ("psql|postgres://api:s3cret@db/shop", "psql|postgres://api:#@db/shop"),
            ("curl|-u|ana:s3cret|-H|Authorization: Bearer a1b2c3d4", "curl|-u|ana:#|-H|Authorization: Bearer #"),
            ("sh|-c|TOKEN=a1b2c3d4; rm -r data", "sh|-c|TOKEN=#; rm -r data"),
            ("ssh|host|TOKEN=a1b2c3d4 ./wipe", "ssh|host|TOKEN=# ./wipe"),
            ("helm|--set|db.password=x7Kq,image.tag=other", "helm|--set|db.password=#,image.tag=other"),
            ("./deploy.sh||release.yaml", "./deploy.sh||release.yaml"),
        ] {
            assert_eq!(command(line).with_secrets_hidden(), command(&shown.replace('#', SECRET_MASK)));
        }
    }

    #[test]
    fn chat_shows_only_commands_that_are_known_to_be_harmless() {
        let is_shown = |line: &str| command(line).command_for_chat(Some("4f2a91c")).is_some();
        for line in [
            "./deploy.sh|release.yaml|eu-west-1|4f2a91c",
            "kubectl|apply|-f|k8s/release.yaml|--namespace=shop",
            "helm|upgrade|api|.|--set|image.tag=9b1e44d|--timeout|5m",
            "python3|deploy.py|1.4.2",
        ] {
            assert!(is_shown(line), "{line}");
        }
        for line in
            ["deploy|hunter2", "deploy|-p|swordfish", "deploy|--key|plain", "sh|-c|make deploy", &"deploy|".repeat(99)]
        {
            assert!(!is_shown(line), "{line}");
        }
    }
}
