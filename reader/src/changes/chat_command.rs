//! Says whether a chat message can show a bound command. Any word can be a password, so each must be known.
//!
//! A message shows the command whole or not at all.
//!
//! It shows the command if that has at most 400 bytes, nothing in it looks like a secret, and each argument is one of
//! these:
//!
//! - an option, a path or a version,
//! - a name from the request's target or artifact,
//! - a common word, such as `apply` or `eu-west-1`,
//! - or a lowercase name after `--namespace`, `--region` or a similar option.
//!
//! So `swordfish` and `sh -c 'make deploy'` aren't shown.

use super::command::{Argument, arguments, hide_command_secrets};
use super::harmless::{is_always_safe, is_harmless, is_listed, is_setting_name, may_hold_secrets};
use governance::payloads::payload::BoundInputs;

/// A message shows a command whole, or not at all.
const MAX_CHAT_COMMAND_BYTES: usize = 400;
/// No password is as short as `k8s` or `eu`.
const MAX_SHORT_WORD_BYTES: usize = 3;

/// The subcommands of tools that deploy, and the usual words in the names of stages and regions.
#[rustfmt::skip]
const COMMON_WORDS: &[&str] = &[
    "apply", "approve", "auto", "build", "compose", "deploy", "destroy", "down", "exec", "image", "install", "migrate", "plan", "promote",
    "publish", "push", "release", "restart", "rollback", "rollout", "scale", "stack", "start", "status", "stop", "sync",
    "tfplan", "undo", "uninstall", "upgrade", "wait",
    "canary", "main", "prod", "production", "stage", "staging", "test",
    "asia", "central", "east", "europe", "north", "northeast", "south", "southeast", "west",
];
const FILE_EXTENSIONS: &[&str] =
    &["yaml", "yml", "json", "toml", "sh", "py", "js", "ts", "rb", "sql", "tfvars", "tfplan", "plan", "tgz", "zip"];
/// Their values are names, which need no list.
const NAMING_OPTIONS: &[&str] = &[
    "-n",
    "--namespace",
    "--context",
    "--kube-context",
    "--cluster",
    "--region",
    "--zone",
    "--project",
    "--app",
    "--service",
    "--stack",
    "--stage",
    "--environment",
];

/// Returns the command line, if it's short and each argument is known to be harmless. `shown` has the names that
/// the message shows anyway, such as those of the artifact and the target.
pub fn command_for_chat(bound: &BoundInputs, shown: &[&str]) -> Option<String> {
    let line = bound.command_line();
    let can_show = line.len() <= MAX_CHAT_COMMAND_BYTES
        && is_setting_name(bound.command.first()?)
        && arguments(bound).skip(1).all(|argument| is_harmless_argument(argument, shown))
        && hide_command_secrets(bound) == *bound;
    can_show.then_some(line)
}

fn is_harmless_argument(Argument { text, option, .. }: Argument<'_>, shown: &[&str]) -> bool {
    let follows_secret_option = matches!(option, "-a" | "-p" | "-P" | "-w") || may_hold_secrets(option);
    match text.rsplit_once('=') {
        _ if follows_secret_option && !text.starts_with("--") => false,
        Some((name, value)) => name.split('=').all(is_setting_name) && is_harmless_value(name, value, shown),
        None if text.starts_with("--") => text == "--" || is_plain_name(text),
        None => is_harmless_value(option, text, shown),
    }
}

fn is_harmless_value(name: &str, value: &str, shown: &[&str]) -> bool {
    if is_always_safe(value) || matches!(value, "." | "-") {
        return true;
    }
    let is_known = |word: &str| {
        word.len() <= MAX_SHORT_WORD_BYTES
            || is_listed(COMMON_WORDS, word)
            || shown.iter().flat_map(|name| words(name)).any(|own| own == word)
    };
    let is_path = value.contains('/') || value.rsplit_once('.').is_some_and(|(_, end)| is_listed(FILE_EXTENSIONS, end));
    let is_name = is_plain_name(value) && (is_path || NAMING_OPTIONS.contains(&name) || words(value).all(is_known));
    !may_hold_secrets(name) && (shown.contains(&value) || is_name || is_harmless(name, value))
}

/// Whether each word is short or has only lowercase letters, unlike `hunter2`.
fn is_plain_name(text: &str) -> bool {
    let is_plain =
        |word: &str| word.len() <= MAX_SHORT_WORD_BYTES || word.bytes().all(|byte| byte.is_ascii_lowercase());
    is_setting_name(text) && words(text).all(is_plain)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(['.', '_', '-', '/'])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_shown(line: &str) -> bool {
        let bound = BoundInputs { files: Vec::new(), command: line.split('|').map(str::to_owned).collect() };
        command_for_chat(&bound, &["4f2a91c", "checkout-web"]).is_some()
    }

    #[test]
    fn chat_shows_commands_of_known_words_paths_and_names() {
        for line in [
            "./deploy.sh|release.yaml|eu-west-1|4f2a91c",
            "kubectl|apply|-f|k8s/release.yaml|--namespace=shop",
            "kubectl|rollout|restart|deployment/payments|-n|shop",
            "helm|upgrade|--install|checkout|.|--set|image.tag=9b1e44d|--timeout|5m",
            "terraform|apply|-auto-approve|tfplan",
            "python3|deploy.py|1.4.2|production",
        ] {
            assert!(is_shown(line), "{line}");
        }
    }

    #[test]
    fn chat_shows_no_word_that_can_be_a_password() {
        for line in [
            "deploy|hunter2",
            "deploy|swordfish",
            "deploy|--force|correct-horse-battery",
            "deploy|--login=swordfish",
            "deploy|-p|swordfish",
            "deploy|-pswordfish",
            "deploy|--key|plain",
            "sh|-c|make deploy",
            &"deploy|".repeat(99),
        ] {
            assert!(!is_shown(line), "{line}");
        }
    }
}
