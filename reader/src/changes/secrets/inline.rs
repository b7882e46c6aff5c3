//! Finds secrets that have no structure around them: in connection strings, command lines, headers and PEM blocks.
//! A match never reaches past one word or one quoted string, so that it can't hide a statement.

use std::ops::Range;

use super::names::{can_be_secret, is_secret_name};

const TOKEN_PREFIXES: &[&str] =
    &["ghp_", "gho_", "ghs_", "ghu_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "sk_live_"];
const MIN_TOKEN_BYTES: usize = 12;
/// The starts of URLs whose remaining path is all that a caller needs.
const WEBHOOK_URLS: &[&str] = &[
    "hooks.slack.com/services/",
    "hooks.slack.com/workflows/",
    "hooks.slack.com/triggers/",
    "discord.com/api/webhooks/",
    "discordapp.com/api/webhooks/",
];

/// Appends the ranges of the secrets in `text`, shifted by `offset`.
pub fn find_inline(text: &str, offset: usize, found: &mut Vec<Range<usize>>) {
    let (mut start, mut is_in_private_key) = (offset, false);
    let mut follows_secret_name = false;
    for whole in text.split_inclusive('\n') {
        let line = whole.trim_end();
        let mut add = |range: Range<usize>| found.push(start + range.start..start + range.end);
        let content = line.trim_start_matches([' ', '\t', '+', '-', '~']);
        let is_base64 = content.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte));
        if is_in_private_key && is_base64 && !content.is_empty() {
            add(line.len() - content.len()..line.len());
        } else if let Some((before, key)) =
            line.split_once("PRIVATE KEY-----").filter(|(before, _)| before.contains("-----BEGIN"))
        {
            is_in_private_key = key.is_empty();
            let from = before.len() + "PRIVATE KEY-----".len();
            let length = key.find(|c: char| !(c.is_ascii_alphanumeric() || "+/=\\".contains(c))).unwrap_or(key.len());
            (length > 0).then(|| add(from..from + length));
        } else {
            is_in_private_key &= !line.contains("-----END");
            scan_line(line, &mut add);
            // A part of a plan or a diff can't be parsed, but still has a `name` above its `value`.
            match key_and_value(line) {
                Some(("value", from)) if follows_secret_name => {
                    read_values(line, from, "", &mut add);
                }
                Some(("name" | "key", from)) => {
                    follows_secret_name = is_secret_name(line[from..].trim_matches(['"', '\'', ',']))
                }
                Some(("type", _)) => {}
                _ => follows_secret_name = false,
            }
        }
        start += whole.len();
    }
}

/// Returns the key of a line such as `+ name = "a"` or `- name: a`, and the offset of its value.
fn key_and_value(line: &str) -> Option<(&str, usize)> {
    let rest = line.trim_start_matches([' ', '\t', '+', '-', '~', '<', '>', '"']);
    let (key, rest) = rest.split_at(rest.find(|character: char| !character.is_ascii_lowercase())?);
    let value = rest.trim_start_matches(['"', ' ']).strip_prefix([':', '='])?.trim_start();
    Some((key, line.len() - value.len()))
}

/// Appends the values in the data of Kubernetes Secrets, line by line. It's for templates, which can't be parsed.
pub fn find_in_templates(text: &str, found: &mut Vec<Range<usize>>) {
    let (mut start, mut is_secret, mut is_data) = (0, false, false);
    for whole in text.split_inclusive('\n') {
        let (line, content) = (whole.trim_end(), whole.trim());
        if line.starts_with(|first: char| first.is_ascii_alphabetic() || first == '-') {
            is_secret = line == "kind: Secret" || is_secret && !line.starts_with("---") && !line.starts_with("kind:");
            is_data = matches!(line, "data:" | "stringData:");
        } else if is_secret && is_data && !content.starts_with(['{', '#']) {
            let value = content.split_once(": ").map_or(content, |(_, value)| value.trim_start());
            let is_hidden = !value.ends_with(':')
                && !matches!(value, "|" | "|-" | ">" | ">-" | "[" | "{")
                && can_be_secret("", value.trim_matches('"'), false);
            found.extend(is_hidden.then(|| start + line.len() - value.len()..start + line.len()));
        }
        start += whole.len();
    }
}

fn scan_line(line: &str, add: &mut impl FnMut(Range<usize>)) {
    let is_in_word = |byte: u8| byte.is_ascii_alphanumeric() || b"_-.".contains(&byte);
    let first_word = line.len() - line.trim_start_matches([' ', '\t', '+', '-', '~', '#']).len();
    let (mut at, mut previous, is_mysql) = (0, "", line.contains("mysql"));
    while let Some(skipped) = line.as_bytes()[at..].iter().position(|byte| is_in_word(*byte)) {
        let start = at + skipped;
        at = start + line[start..].bytes().take_while(|byte| is_in_word(*byte)).count();
        let word = &line[start..at];
        if word.len() >= MIN_TOKEN_BYTES && TOKEN_PREFIXES.iter().any(|prefix| word.starts_with(prefix)) {
            add(start..at);
        } else if line[at..].starts_with("://") {
            url_password(line, at + 3).or_else(|| webhook_path(line, at + 3)).into_iter().for_each(&mut *add);
        } else if is_mysql && word.starts_with("-p") && word.len() > 2 {
            add(start + 2..at);
        } else if let Some(password) = password_after_user(line, at, previous) {
            at = password.end;
            add(password);
        } else if let Some(from) = value_start(line, start..at, previous, start <= first_word) {
            at = read_values(line, from, word, add).max(at);
        }
        previous = word;
    }
}

/// Adds the value at `from` if it's a secret, and returns its end. A plan shows the old and the new value.
fn read_values(line: &str, mut from: usize, name: &str, add: &mut impl FnMut(Range<usize>)) -> usize {
    loop {
        let (range, is_secret) = read_value(line, from, name);
        let end = range.end;
        is_secret.then(|| add(range));
        if !line[end..].starts_with(" -> ") {
            return end;
        }
        from = end + " -> ".len();
    }
}

/// Finds the secret part of a webhook's URL. `start` is the offset after `://`.
fn webhook_path(line: &str, start: usize) -> Option<Range<usize>> {
    let path = WEBHOOK_URLS.iter().find_map(|url| line[start..].strip_prefix(url))?;
    let length = path.find(|character: char| !character.is_ascii_alphanumeric() && !"/_-".contains(character));
    Some(line.len() - path.len()..line.len() - path.len() + length.unwrap_or(path.len()))
        .filter(|range| !range.is_empty())
}

/// Returns the offset of the value that follows `word`, if the word introduces a secret.
fn value_start(line: &str, word: Range<usize>, previous: &str, is_first_word: bool) -> Option<usize> {
    let (before, name, after) = (&line[..word.start], &line[word.clone()], &line[word.end..]);
    let offset_of = |rest: &str| line.len() - rest.trim_start_matches(' ').len();
    let is = |keyword: &str| name.eq_ignore_ascii_case(keyword);
    let unquoted = after.strip_prefix("\\\"").or_else(|| after.strip_prefix(['"', '\''])).unwrap_or(after);
    let rest = unquoted.trim_start_matches(' ');
    let is_sql_keyword = is("password") || is("by") && previous.eq_ignore_ascii_case("identified");
    if after.starts_with(" '") && is_sql_keyword {
        return Some(word.end + 1);
    }
    if after.starts_with(' ') && (is("requirepass") || is("masterauth")) && !rest.starts_with('=') {
        return Some(offset_of(after));
    }
    let is_signature = is("sig") || is("signature") || is("x-amz-signature") || is("x-goog-signature");
    if is_signature && after.starts_with('=') && before.ends_with(['?', '&', ';']) {
        return Some(word.end + 1);
    }
    let is_scheme = is("bearer") || is("basic") || is("token");
    if after.starts_with(' ') && (name == "Bearer" || is_scheme && previous.eq_ignore_ascii_case("authorization")) {
        return Some(offset_of(after));
    }
    let value = match rest.as_bytes().first()? {
        b'=' if !rest.starts_with("==") => &rest[1..],
        // In a sentence, a colon doesn't follow a key.
        b':' if is_first_word || unquoted.len() < after.len() || before.ends_with(['\\', '"', '\'']) => &rest[1..],
        b'>' if before.ends_with('<') => &rest[1..],
        next if name.starts_with("--") && after.starts_with(' ') && *next != b'-' => after,
        _ => return None,
    };
    // The credentials of this header follow its scheme.
    (is_secret_name(name) && !is("authorization")).then(|| offset_of(value))
}

/// Finds the password after a user name that ends at `end`: `curl -u name:…`, `name:…@tcp(host)`, `thin:name/…@host`.
fn password_after_user(line: &str, end: usize, previous: &str) -> Option<Range<usize>> {
    let rest = line[end..].strip_prefix(if previous == "thin" { '/' } else { ':' })?;
    let length =
        rest.find(|character: char| character.is_whitespace() || "@:/\"';|&".contains(character)).unwrap_or(rest.len());
    let (password, after) = rest.split_at(length);
    let is_curl = matches!(previous, "-u" | "--user") && !password.bytes().all(|byte| byte.is_ascii_digit());
    let is_credential = is_curl || after.starts_with("@tcp(") || previous == "thin" && after.starts_with('@');
    (is_credential && can_be_secret("", password, false)).then(|| end + 1..end + 1 + length)
}

/// Returns the range of the word or quoted string at `from`, and whether it's a secret.
fn read_value(line: &str, from: usize, name: &str) -> (Range<usize>, bool) {
    let start = from + usize::from(line[from..].starts_with("N'"));
    let rest = &line[start..];
    let quote = ["\\\"", "\"", "'"].into_iter().find(|quote| rest.starts_with(quote));
    if let Some(quote) = quote {
        let Some(length) = rest[quote.len()..].find(quote) else { return (from..from, false) };
        let value = &rest[quote.len()..][..length];
        let can_be_code =
            value.contains("$(") || value.contains('`') || value.contains(' ') && value.contains([';', '|', '&']);
        let end = if can_be_code { from } else { start + length + 2 * quote.len() };
        return (from..end, !can_be_code && can_be_secret(name, value, true));
    }
    // An ampersand ends a value if a command or another parameter follows.
    let is_end = |(at, character): &(usize, char)| match character {
        '&' => {
            rest[at + 1..].chars().find(|c| !c.is_ascii_alphanumeric() && *c != '_').is_some_and(|c| "=& ".contains(c))
        }
        character => character.is_whitespace() || ";|\"'\\<>`".contains(*character),
    };
    let value = &rest[..rest.char_indices().find(is_end).map_or(rest.len(), |(at, _)| at)];
    let value = value.trim_end_matches([',', '}', ']']);
    let is_code =
        value.contains(['(', '{']) || value.starts_with(['[', '&', '*', '!', ':']) || value.starts_with("var.");
    (from..start + value.len(), !is_code && can_be_secret(name, value, false))
}

/// Finds the password in a URL such as `postgres://api:password@host`. `start` is the offset after `://`.
fn url_password(line: &str, start: usize) -> Option<Range<usize>> {
    let rest = &line[start..];
    let is_end = |(at, character): &(usize, char)| {
        character.is_whitespace() || "\"'`;|".contains(*character) || rest[*at..].starts_with("://")
    };
    let (credentials, _) =
        rest[..rest.char_indices().find(is_end).map_or(rest.len(), |(at, _)| at)].rsplit_once('@')?;
    let (user, password) = credentials.split_once(':')?;
    let is_port = password.split_once('/').is_some_and(|(port, _)| port.parse::<u16>().is_ok());
    let from = start + user.len() + 1;
    (!user.contains('/') && !is_port && can_be_secret("", password, false)).then(|| from..from + password.len())
}
