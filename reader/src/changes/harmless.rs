//! Allowlists of the names and values that can be sent by email or chat. A denylist of secrets could never be complete,
//! so everything that isn't known to be harmless is withheld.

const MAX_NAME_BYTES: usize = 80;
const MAX_WORD_BYTES: usize = 15;
const MAX_IMAGE_BYTES: usize = 255;

/// Numbers with up to this many digits are always shown. A longer number could be a PIN, so it needs a unit or a key
/// that names a quantity.
const MAX_UNEXPLAINED_DIGITS: usize = 3;
const MAX_QUANTITY_DIGITS: usize = 12;

/// Values that are shown under any key, because they can't be secrets.
const ALWAYS_SAFE_VALUES: &[&str] = &[
    "true", "false", "yes", "no", "on", "off", "null", "none", "read", "write", "enabled", "disabled", "*", "[]", "{}",
];
/// Values that are shown unless they're part of a secret.
const KEYWORDS: &[&str] = &[
    "allow",
    "deny",
    "always",
    "never",
    "ifnotpresent",
    "clusterip",
    "nodeport",
    "loadbalancer",
    "get",
    "list",
    "watch",
    "create",
    "update",
    "patch",
    "delete",
    "debug",
    "info",
    "warn",
    "error",
    "0.0.0.0/0",
    "::/0",
];
const KUBERNETES_KINDS: &[&str] = &[
    "deployment",
    "statefulset",
    "daemonset",
    "job",
    "cronjob",
    "pod",
    "service",
    "ingress",
    "networkpolicy",
    "configmap",
    "secret",
    "namespace",
    "persistentvolume",
    "persistentvolumeclaim",
    "serviceaccount",
    "role",
    "rolebinding",
    "clusterrole",
    "clusterrolebinding",
];
const UNITS: &[&str] = &["%", "m", "k", "ki", "mi", "gi", "ti", "g", "kb", "mb", "gb", "ms", "s", "h", "d"];
const QUANTITY_WORDS: &[&str] = &[
    "port",
    "replica",
    "size",
    "limit",
    "timeout",
    "max",
    "min",
    "count",
    "second",
    "day",
    "milli",
    "millisecond",
    "byte",
    "memory",
    "cpu",
    "ttl",
    "rate",
    "interval",
    "capacity",
    "storage",
    "version",
    "weight",
    "percent",
    "threshold",
    "retention",
    "duration",
    "delay",
    "period",
    "worker",
    "connection",
];
/// Substrings that mark a key as sensitive. No number, version or image is shown under such a key.
const SECRET_NAME_PARTS: &[&str] = &[
    "pass",
    "pwd",
    "pw",
    "secret",
    "token",
    "key",
    "pin",
    "auth",
    "cred",
    "cert",
    "salt",
    "otp",
    "cvv",
    "cvc",
    "code",
    "seed",
    "private",
    "sensitive",
];

pub(super) fn is_listed(list: &[&str], word: &str) -> bool {
    list.iter().any(|listed| listed.eq_ignore_ascii_case(word))
}

fn contains_listed_part(list: &[&str], name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    list.iter().any(|part| name.contains(part))
}

/// Whether a text looks like the name of a setting rather than a token or Base64.
pub(super) fn is_setting_name(text: &str) -> bool {
    let is_word = |word: &str| {
        let changes = |from: fn(&u8) -> bool, to: fn(&u8) -> bool| {
            word.as_bytes().windows(2).filter(|pair| from(&pair[0]) && to(&pair[1])).count()
        };
        let humps = changes(u8::is_ascii_lowercase, u8::is_ascii_uppercase);
        word.bytes().all(|byte| byte.is_ascii_alphanumeric())
            && changes(u8::is_ascii_alphabetic, u8::is_ascii_digit) <= 1
            && word.bytes().filter(u8::is_ascii_digit).count() <= MAX_UNEXPLAINED_DIGITS
            && (humps <= 1 || humps * 4 <= word.len())
    };
    text.len() <= MAX_NAME_BYTES
        && text.contains(|character: char| character.is_ascii_alphabetic())
        && text.split(['.', '_', '-', '/']).all(is_word)
        && split_words(text).all(|word| word.len() <= MAX_WORD_BYTES)
}

/// Whether this key names a collection, such as `apiKeys`, whose child keys can themselves be secrets.
pub(super) fn is_secret_list(name: &str) -> bool {
    split_words(name)
        .last()
        .is_some_and(|word| is_listed(&["keys", "tokens", "passwords", "secrets", "credentials"], word))
}

/// Whether values under this key, or in a list item with this name, can be secrets.
pub(super) fn may_hold_secrets(name: &str) -> bool {
    matches!(name, "data" | "stringData" | "binaryData") || contains_listed_part(SECRET_NAME_PARTS, name)
}

pub(super) fn is_always_safe(value: &str) -> bool {
    value.is_empty() || is_listed(ALWAYS_SAFE_VALUES, value)
}

/// Whether a value that isn't part of a secret can be shown under this name.
pub(super) fn is_harmless(name: &str, value: &str) -> bool {
    let lowered = name.to_ascii_lowercase();
    let names_release = ["tag", "version", "revision"].iter().any(|end| lowered.ends_with(end));
    is_listed(KEYWORDS, value)
        || is_quantity(name, value)
        || is_version(value)
        || name == "kind" && is_listed(KUBERNETES_KINDS, value)
        || is_image_key(name) && is_image(value)
        || names_release && is_tag(value)
}

/// Whether a value names a permission, a role or a path on the host: `secrets`, `s3:GetObject`, `/var/run`. `key` has
/// no capitals or underscores.
pub(super) fn is_permission(key: &str, value: &str) -> bool {
    let keys = [
        "resources",
        "verbs",
        "apigroups",
        "action",
        "effect",
        "name",
        "role",
        "host",
        "path",
        "add",
        "drop",
        "serviceaccountname",
    ];
    keys.contains(&key)
        && value.len() <= MAX_NAME_BYTES
        && value.split([':', '*']).all(|part| part.is_empty() || part == "/" || is_setting_name(part))
}

/// Whether a key says what a role or a policy allows. It has no capitals or underscores.
pub(super) fn names_permission(key: &str) -> bool {
    matches!(key, "action" | "policyarn" | "managedpolicyarns")
}

/// Returns the name in the ARN of an IAM policy: `AdministratorAccess`. The rest has the account's number.
pub(super) fn policy_name(value: &str) -> Option<&str> {
    let (_, path) = value.strip_prefix("arn:")?.split_once(":iam:")?.1.split_once(":policy/")?;
    // AWS's own names, such as `AmazonEC2FullAccess`, look too random for the usual check.
    let is_from_aws = value.contains("::aws:policy/") && path.len() <= MAX_NAME_BYTES;
    let is_plain = |name: &&str| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    path.rsplit('/').next().filter(|name| is_from_aws && is_plain(name) || is_setting_name(name))
}

pub(super) fn is_image_key(key: &str) -> bool {
    key.to_ascii_lowercase().ends_with("image")
}

/// Whether a value is a harmless number, such as `5`, `0.25`, `500m` or `128Mi`.
fn is_quantity(name: &str, value: &str) -> bool {
    let number = value.trim_end_matches(|character: char| character.is_ascii_alphabetic() || character == '%');
    let unit = &value[number.len()..];
    let is_explained = !unit.is_empty() || is_quantity_name(name);
    let max_digits = if is_explained { MAX_QUANTITY_DIGITS } else { MAX_UNEXPLAINED_DIGITS };
    let digits = number.strip_prefix('-').unwrap_or(number).replacen('.', "", 1);
    is_digits(&digits, max_digits) && (unit.is_empty() || is_listed(UNITS, unit))
}

/// Whether a name contains one of [`QUANTITY_WORDS`] as a whole word, so `admin` doesn't match `min`.
fn is_quantity_name(name: &str) -> bool {
    split_words(name)
        .any(|word| is_listed(QUANTITY_WORDS, word) || is_listed(QUANTITY_WORDS, word.trim_end_matches(['s', 'S'])))
}

/// Splits `maxOpen_FILES` into `max`, `Open` and `FILES`.
pub(super) fn split_words(name: &str) -> impl Iterator<Item = &str> {
    let is_one_word = |last: &u8, next: &u8| {
        last.is_ascii_alphabetic()
            && (next.is_ascii_lowercase() || last.is_ascii_uppercase() && next.is_ascii_uppercase())
    };
    name.as_bytes().chunk_by(is_one_word).filter_map(|word| std::str::from_utf8(word).ok())
}

/// Whether a value is a version, such as `1.4.2`, `v1.4` or `2.0.0-rc.1`.
fn is_version(value: &str) -> bool {
    let (release, suffix) = value.split_once('-').unwrap_or((value, "rc"));
    let parts: Vec<&str> = release.strip_prefix('v').unwrap_or(release).split('.').collect();
    let stage = suffix.trim_end_matches(|character: char| character.is_ascii_digit()).trim_end_matches('.');
    (parts.len() == 3 || parts.len() == 2 && release.starts_with('v'))
        && parts.iter().all(|part| is_digits(part, 4))
        && is_listed(&["rc", "alpha", "beta", "snapshot"], stage)
        && suffix.len() <= stage.len() + 1 + MAX_UNEXPLAINED_DIGITS
}

/// Whether a value is an image reference such as `registry.example:5000/api:1.4.2`, with an optional digest. References
/// with credentials don't match.
fn is_image(value: &str) -> bool {
    let name = value.split_once("@sha256:").filter(|(_, digest)| is_tag(digest)).map_or(value, |(name, _)| name);
    let repository = name.rsplit_once(':').filter(|(_, tag)| is_tag(tag)).map_or(name, |(repository, _)| repository);
    let path = repository.split_once('/').filter(|(host, _)| is_registry(host)).map_or(repository, |(_, path)| path);
    value.len() <= MAX_IMAGE_BYTES
        && path.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"._-/:".contains(&byte))
}

/// Whether a value is a domain or an IPv6 address, with an optional port. Unlike a path, it can have capitals.
fn is_registry(value: &str) -> bool {
    let host = value.rsplit_once(':').filter(|(_, port)| is_digits(port, 5)).map_or(value, |(host, _)| host);
    match host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(address) => address.parse::<std::net::Ipv6Addr>().is_ok(),
        None => {
            value.contains(['.', ':']) && host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(&byte))
        }
    }
}

fn is_tag(value: &str) -> bool {
    (1..=64).contains(&value.len()) && value.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-+".contains(&byte))
}

fn is_digits(text: &str, max: usize) -> bool {
    (1..=max).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit())
}
