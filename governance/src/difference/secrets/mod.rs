//! Finds secrets in a payload, so that they can be masked until someone reveals them.
//!
//! Secrets are detected by key name (`password`, `API_TOKEN`), by position (the `data` of a Kubernetes Secret) and by
//! format (private keys, passwords in URLs). References and already masked values aren't secrets.

mod json;
mod lines;

use std::ops::Range;

use super::language::Language;

/// The text that replaces a secret of any length.
pub const DOTS: &str = "••••••••";

/// Returns the sorted byte ranges of a text's secrets. No range spans a line break.
pub fn secrets(text: &str, language: Language) -> Vec<Range<usize>> {
    let mut finder = Finder { text, open: vec![Mapping::default()], found: Vec::new(), perhaps: Vec::new() };
    match language {
        Language::Json => json::read(&mut finder),
        Language::Yaml | Language::Patch | Language::Text => lines::read(&mut finder, language == Language::Patch),
    }
    while !finder.open.is_empty() {
        finder.close();
    }
    let mut found = finder.found;
    found.sort_unstable_by_key(|range| (range.start, range.end));
    found.dedup_by(|next, last| {
        let overlaps = next.start < last.end;
        if overlaps {
            last.end = last.end.max(next.end);
        }
        overlaps
    });
    found
}

/// Returns the parts of `secrets` within the line at byte offset `start`, relative to the start of the line.
pub fn on_line(secrets: &[Range<usize>], start: usize, line: &str) -> Vec<Range<usize>> {
    let first = secrets.partition_point(|secret| secret.end <= start);
    let on_line = secrets[first..].iter().take_while(|secret| secret.start < start + line.len());
    on_line.map(|secret| secret.start.saturating_sub(start)..(secret.end - start).min(line.len())).collect()
}

/// The state of a YAML mapping or JSON object that is being scanned.
#[derive(Clone, Copy, Debug, Default)]
struct Mapping {
    /// The indentation of the mapping's keys.
    column: usize,
    /// Whether the mapping is inside the `data` of an object that could turn out to be a Kubernetes Secret.
    data: bool,
    /// Whether the mapping has `kind: Secret`.
    secret: bool,
    /// Whether the mapping's `name` looks like a secret's name, which makes its `value` a secret.
    named: bool,
    /// Whether the last key was `data` or `stringData`.
    at_data: bool,
    /// The number of candidates when the mapping was opened.
    before: usize,
}

struct Finder<'a> {
    text: &'a str,
    open: Vec<Mapping>,
    found: Vec<Range<usize>>,
    /// Values that are secrets if their object turns out to be a Secret. Its `kind` can come after them.
    perhaps: Vec<Range<usize>>,
}

/// Whether a value is a secret. A candidate is a secret only if it belongs to a Kubernetes Secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Value {
    Plain,
    Secret,
    Perhaps,
}

impl Finder<'_> {
    fn open(&mut self, column: usize) {
        let around = self.open.last().copied().unwrap_or_default();
        let data = around.data || around.at_data;
        self.open.push(Mapping { column, data, before: self.perhaps.len(), ..Mapping::default() });
    }

    fn close(&mut self) {
        let Some(closed) = self.open.pop() else { return };
        if closed.secret {
            self.found.extend(self.perhaps.drain(closed.before..));
        } else if !closed.data {
            self.perhaps.truncate(closed.before);
        }
    }

    /// Records a key before its value is read.
    fn key(&mut self, key: &str) {
        if let Some(now) = self.open.last_mut() {
            now.at_data = matches!(key, "data" | "stringData");
        }
    }

    /// Classifies a key's value from the key and its context alone.
    fn of_key(&self, key: &str) -> Value {
        let Some(now) = self.open.last() else { return Value::Plain };
        match (is_secret_name(key) || (key == "value" && now.named), now.data || now.at_data) {
            (true, _) => Value::Secret,
            (false, true) => Value::Perhaps,
            (false, false) => Value::Plain,
        }
    }

    /// Classifies a scalar value, and records its range if it could be a secret.
    fn value(&mut self, key: &str, range: Range<usize>) -> Value {
        let text = self.text;
        let value = text[range.clone()].trim_matches(['"', '\'']);
        match (key, self.open.last_mut()) {
            ("kind", Some(now)) if value == "Secret" => now.secret = true,
            ("name", Some(now)) => now.named = is_secret_name(value),
            _ => {}
        }
        let what = match self.of_key(key) {
            _ if value.contains("PRIVATE KEY-----") => Value::Secret,
            what if hides(value) => what,
            _ => Value::Plain,
        };
        self.add(what, range.clone());
        if what == Value::Plain
            && let Some(password) = password(&text[range.clone()])
        {
            self.found.push(range.start + password.start..range.start + password.end);
        }
        what
    }

    fn add(&mut self, what: Value, range: Range<usize>) {
        match what {
            Value::Plain => {}
            Value::Secret => self.found.push(range),
            Value::Perhaps => self.perhaps.push(range),
        }
    }
}

/// Whether a key's suffix indicates a secret: `dbPassword`, `API_TOKEN`, `client-secret`.
fn is_secret_name(key: &str) -> bool {
    let name: String = key.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect();
    let ends = [
        "password",
        "passwd",
        "passphrase",
        "secret",
        "token",
        "credentials",
        "apikey",
        "accesskey",
        "secretkey",
        "privatekey",
        "signingkey",
        "encryptionkey",
        "masterkey",
    ];
    // These keys hold the name of a Kubernetes Secret, not its value.
    let refers = ["existingsecret", "pullsecret", "tlssecret"];
    ends.iter().any(|end| name.ends_with(end)) && !refers.iter().any(|end| name.ends_with(end))
}

/// Whether a value can be a secret. Keywords, references and already masked values can't.
fn hides(value: &str) -> bool {
    let word = matches!(value, "" | "true" | "false" | "null" | "~" | "yes" | "no");
    let variable = value.strip_prefix('$').is_some_and(|name| !name.starts_with(|c: char| c.is_ascii_digit()));
    let elsewhere = variable || value.starts_with(['{', '<', '*', '(']) || value.starts_with("ENC[");
    let hidden = ["REDACTED", "++++", "----", "••••"].iter().any(|mark| value.starts_with(mark));
    !word && !elsewhere && !hidden
}

/// Finds the password in a URL such as `postgres://api:password@host`.
fn password(text: &str) -> Option<Range<usize>> {
    let user = text.find("://")? + 3;
    let end = text[user..].find(|c: char| c == '/' || c == '"' || c.is_whitespace()).map_or(text.len(), |at| user + at);
    let host = user + text[user..end].rfind('@')?;
    let start = user + text[user..host].find(':')? + 1;
    (start < host && hides(&text[start..host])).then_some(start..host)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hidden(text: &str, language: Language) -> String {
        let mut shown = text.to_owned();
        for secret in secrets(text, language).into_iter().rev() {
            assert!(!text[secret.clone()].contains('\n'), "{text}");
            shown.replace_range(secret, "•");
        }
        shown
    }

    #[test]
    fn the_values_of_a_kubernetes_secret_are_hidden_wherever_its_kind_stands() {
        let text = "data:\n  user: YQ==\n  tls.key: |\n    abc\n    def\nkind: Secret\nmetadata:\n  name: api\n---\nkind: ConfigMap\ndata:\n  user: a\n";
        let shown = "data:\n  user: •\n  tls.key: |\n    •\n    •\nkind: Secret\nmetadata:\n  name: api\n---\nkind: ConfigMap\ndata:\n  user: a\n";
        assert_eq!(hidden(text, Language::Yaml), shown);
        let flow = "kind: Secret\nstringData: { user: hunter, x: \"y\" }\n";
        assert_eq!(hidden(flow, Language::Yaml), "kind: Secret\nstringData: { user: •, x: • }\n");
        let list = "items:\n- kind: Secret\n  stringData:\n    a: b\n- kind: ConfigMap\n  data:\n    a: b\n";
        assert_eq!(hidden(list, Language::Yaml), list.replacen("a: b", "a: •", 1));
    }

    #[test]
    fn keys_that_name_a_secret_hide_their_values_in_yaml_env_files_and_commands() {
        for (text, shown) in [
            ("db:\n  password: hunter2 # old\n  user: api", "db:\n  password: •\n  user: api"),
            (
                "- name: API_TOKEN\n  value: abc\n- name: PORT\n  value: 80",
                "- name: API_TOKEN\n  value: •\n- name: PORT\n  value: 80",
            ),
            ("export DB_PASSWORD='a b'\nPORT=80", "export DB_PASSWORD=•\nPORT=80"),
            ("run --token=abc --port=80", "run --token=• --port=80"),
            ("  + password = \"a\" -> \"b\"", "  + password = •"),
            ("URL=postgres://api:hunter2@db/api", "URL=postgres://api:•@db/api"),
            ("\"clientSecret\": \"abc\",", "\"clientSecret\": •,"),
            ("password: |\n  one\n  two\nuser: x", "password: |\n  •\n  •\nuser: x"),
            (
                "-----BEGIN RSA PRIVATE KEY-----\nMIIE\n-----END RSA PRIVATE KEY-----\nx",
                "-----BEGIN RSA PRIVATE KEY-----\n•\n-----END RSA PRIVATE KEY-----\nx",
            ),
        ] {
            assert_eq!(hidden(text, Language::Text), shown);
        }
    }

    #[test]
    fn a_difference_hides_them_on_its_changed_lines() {
        let diff = "@@ -1,2 +1,2 @@\n-password: one\n+password: two\n user: x\n";
        assert_eq!(hidden(diff, Language::Patch), "@@ -1,2 +1,2 @@\n-password: •\n+password: •\n user: x\n");
    }

    #[test]
    fn json_hides_them_in_any_layout() {
        let text = r#"{"data":{"a":"b"},"kind":"Secret","x":{"apiKey":"k","n":[{"name":"TOKEN","value":"v"}],"data":{"a":"b"}}}"#;
        let shown =
            r#"{"data":{"a":•},"kind":"Secret","x":{"apiKey":•,"n":[{"name":"TOKEN","value":•}],"data":{"a":"b"}}}"#;
        assert_eq!(hidden(text, Language::Json), shown);
        assert_eq!(hidden("{\"pem\":\"-----BEGIN PRIVATE KEY-----\\nabc\"", Language::Json), "{\"pem\":•");
    }

    #[test]
    fn references_and_what_is_hidden_already_are_no_secrets() {
        for text in [
            "automountServiceAccountToken: true\nexistingSecret: api-db\nsecretName: tls\n",
            "password: ${DB_PASSWORD}\ntoken: {{ .Values.token }}\nsecretKeyRef:\n  name: api\n  key: token\n",
            "kind: Secret\ndata:\n  key1: '++++++++ # (13 bytes)'\n  key2: 'REDACTED # (6 bytes)'\n",
            "if token == other { }\npassword:\n  length: 8\nmaxTokens: 5\n",
        ] {
            assert_eq!(hidden(text, Language::Yaml), text);
        }
    }
}
