//! Decides from a name and a value whether the value is a secret.
//!
//! Flags, references and permissions aren't secrets, even under a name that suggests one. Examples are
//! `password: true`, `token: ${TOKEN}` and `secret_access: read`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::super::harmless::{is_listed, split_words};
use super::super::tree::COMPUTED;

const MAX_NAME_BYTES: usize = 128;
/// A longer value without digits is more likely a password than the name of a choice.
const MAX_CHOICE_BYTES: usize = 31;
const MAX_WORDS_IN_CHOICE: usize = 3;
/// Under such a name, a few words say who can use a secret. Any other value is one.
const PERMISSIONS: &[&str] = &[
    "role", "access", "action", "actions", "read", "write", "get", "list", "update", "delete", "manage", "allow",
    "deny",
];
const METHODS_WITH_DIGITS: &[&str] =
    &["oauth2", "oauth2-proxy", "md5", "x509", "scram-sha-1", "scram-sha-256", "scram-sha-512"];

/// A word that ends like this names a secret, as in `PGPASSWORD`.
const SECRET_ENDINGS: &[&str] = &[
    "password",
    "passwords",
    "passwd",
    "passphrase",
    "secret",
    "token",
    "credential",
    "credentials",
    "apikey",
    "accesskey",
    "secretkey",
    "privatekey",
    "masterkey",
    "authorization",
    "dockerconfigjson",
    "requirepass",
    "masterauth",
];
/// A name that ends in one of these words describes a secret, and doesn't hold it: `passwordLength`, `token.sh`.
const DESCRIPTIONS: &[&str] = &[
    "name",
    "names",
    "ref",
    "refs",
    "file",
    "path",
    "dir",
    "id",
    "ids",
    "arn",
    "url",
    "uri",
    "endpoint",
    "length",
    "size",
    "ttl",
    "type",
    "policy",
    "policies",
    "permission",
    "permissions",
    "roles",
    "scope",
    "scopes",
    "verbs",
    "accessor",
    "accessors",
    "admins",
    "administrators",
    "readers",
    "writers",
    "principals",
    "members",
    "method",
    "methods",
    "mode",
    "enabled",
    "expiry",
    "expiration",
    "lifetime",
    "timeout",
    "age",
    "count",
    "version",
    "header",
    "provider",
    "namespace",
    "days",
    "hours",
    "minutes",
    "seconds",
    "selector",
    "store",
    "class",
    "stdin",
    "usage",
    "algorithm",
    "prefix",
    "at",
    "sql",
    "sh",
    "bash",
    "py",
    "js",
    "rb",
];
/// A name that starts with one of these words is a switch, a command or a reference: `existingSecret`.
const NON_SECRET_STARTS: &[&str] =
    &["no", "ask", "use", "with", "skip", "require", "enable", "rotate", "revoke", "existing", "proxy", "max", "min"];
/// The kinds of key that aren't secret: `partitionKey`. Digits split words, so `s` stands for `s3`.
const PUBLIC_KEYS: &[&str] = &[
    "sort",
    "partition",
    "hash",
    "range",
    "primary",
    "foreign",
    "topology",
    "public",
    "cache",
    "label",
    "idempotency",
    "object",
    "unique",
    "tag",
    "parameter",
    "index",
    "config",
    "s",
    "bucket",
    "source",
    "feature",
    "setting",
    "translation",
    "lookup",
    "group",
    "row",
    "shard",
    "route",
];
const FLAGS: &[&str] = &[
    "", "true", "false", "yes", "no", "on", "off", "null", "none", "read", "write", "enabled", "disabled", "required",
    "optional", "auto", "{}", "[]",
];

/// Whether a name suggests that its value is a secret: `dbPassword`, `STRIPE_KEY`, `--client-secret`.
pub fn is_secret_name(name: &str) -> bool {
    let is_word = |word: &&str| word.starts_with(|character: char| character.is_ascii_alphabetic());
    let ends_with =
        |word: &str, end: &str| word.len() >= end.len() && word[word.len() - end.len()..].eq_ignore_ascii_case(end);
    if name.len() > MAX_NAME_BYTES {
        return false;
    }
    let (mut first, mut last, mut is_secret) = (None, "", false);
    for word in split_words(name).filter(is_word) {
        is_secret |= match word {
            _ if is_listed(&["key", "keys"], word) => !last.is_empty() && !is_listed(PUBLIC_KEYS, last),
            _ if is_listed(&["pwd"], word) => !last.is_empty(),
            _ if is_listed(&["secret"], word) => !is_listed(&["pull", "tls"], last),
            _ => is_listed(&["pass", "pw"], word) || SECRET_ENDINGS.iter().any(|end| ends_with(word, end)),
        };
        first.get_or_insert(word);
        last = word;
    }
    is_secret && !is_listed(DESCRIPTIONS, last) && !is_listed(NON_SECRET_STARTS, first.unwrap_or_default())
}

/// Whether a key in a map of secrets says something about them, such as `name` or `create`, and doesn't hold one.
pub(super) fn describes_secret(key: &str, value: &str) -> bool {
    let is_setting =
        is_listed(&["create", "key", "source", "target", "kind", "external", "valueFrom", "namespace"], key);
    let (first, last) = (split_words(key).next().unwrap_or_default(), split_words(key).last().unwrap_or_default());
    is_setting
        || is_listed(PERMISSIONS, key) && is_words(value)
        || is_listed(NON_SECRET_STARTS, first)
        || is_listed(DESCRIPTIONS, last) && !is_listed(&["url", "uri"], last)
}

/// Whether the value of a secret name is a secret, and not a flag, a placeholder or a reference.
pub fn can_be_secret(name: &str, value: &str, is_quoted: bool) -> bool {
    let is_enclosed = |start: &str, end: &str| value.starts_with(start) && value.ends_with(end);
    let is_variable = value.strip_prefix('$').is_some_and(|name| {
        let is_name = name
            .bytes()
            .all(|byte| byte.is_ascii_uppercase() || byte == b'_' || !is_quoted && byte.is_ascii_alphanumeric());
        is_name && !name.starts_with(|character: char| character.is_ascii_digit())
    });
    let is_reference = is_variable
        || [("${", "}"), ("$(", ")"), ("{{", "}}"), ("<", ">"), ("ENC[", "]")]
            .iter()
            .any(|(start, end)| is_enclosed(start, end));
    // `secret: payments-admin` usually selects a stored secret, and the approver must see which.
    let is_name_of_secret =
        name == "secret" && value.contains('-') && value.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'-');
    !(is_flag(value) || is_placeholder(value) || is_reference || is_name_of_secret || is_choice(name, value))
}

/// Whether the value is a few words, such as `AlwaysAllow` or `orders.created`, and not random letters.
fn is_words(value: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphabetic() || b"_-,.*#".contains(&byte);
    let is_short = |part: &str| split_words(part).count() <= MAX_WORDS_IN_CHOICE;
    value.len() <= MAX_CHOICE_BYTES && value.bytes().all(is_plain) && value.split(['_', '-', ',', '.']).all(is_short)
}

/// Whether the value chooses a method, a permission or a queue, as in `authorization = "AWS_IAM"`.
fn is_choice(name: &str, value: &str) -> bool {
    let is = |word: &str, words: &[&str]| is_listed(words, word);
    match Vec::from_iter(split_words(name).filter(|word| !"_-.".contains(word)).take(3))[..] {
        [only] if is(only, &["auth", "authorization"]) => {
            // Docker keeps `user:password` under `auth`, in Base64.
            let is_login = |bytes: Vec<u8>| bytes.contains(&b':') && bytes.iter().all(u8::is_ascii_graphic);
            is_words(value) && !STANDARD.decode(value).is_ok_and(is_login) || is(value, METHODS_WITH_DIGITS)
        }
        [first, ..] if is(first, &["routing"]) => is_words(value),
        [_, last] => is_words(value) && is(last, PERMISSIONS),
        _ => false,
    }
}

pub(super) fn is_flag(value: &str) -> bool {
    is_listed(FLAGS, value)
}

/// Whether a tool has already masked the value.
pub(super) fn is_placeholder(value: &str) -> bool {
    let masks = ["REDACTED", "++++++++", "-------- ", "••••", "*** (", "(sensitive", "(write-only", COMPUTED];
    value == "***" || masks.iter().any(|mask| value.starts_with(mask))
}
