//! Finds secrets in a payload, so that they can be masked until someone reveals them.
//!
//! Secrets are detected by key name (`password`, `API_TOKEN`), by position (the `data` of a Kubernetes Secret) and by
//! format (private keys, passwords in URLs). References and already masked values aren't secrets.

mod json;
mod lines;

use std::ops::Range;

use super::language::Language;

/// The text that replaces a secret of any length.
pub const SECRET_MASK: &str = "••••••••";

/// Returns the sorted byte ranges of a text's secrets. No range spans a line break.
pub fn find_secrets(text: &str, language: Language) -> Vec<Range<usize>> {
    let mut finder =
        SecretFinder { text, open_mappings: vec![OpenMapping::default()], found: Vec::new(), candidates: Vec::new() };
    match language {
        Language::Json => json::scan(&mut finder),
        Language::Yaml | Language::Patch | Language::Text => lines::scan(&mut finder, language == Language::Patch),
    }
    while !finder.open_mappings.is_empty() {
        finder.close_mapping();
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
pub fn secrets_in_line(secrets: &[Range<usize>], start: usize, line: &str) -> Vec<Range<usize>> {
    let first = secrets.partition_point(|secret| secret.end <= start);
    let overlapping = secrets[first..].iter().take_while(|secret| secret.start < start + line.len());
    overlapping.map(|secret| secret.start.saturating_sub(start)..(secret.end - start).min(line.len())).collect()
}

/// The state of a YAML mapping or JSON object that is being scanned.
#[derive(Clone, Copy, Debug, Default)]
struct OpenMapping {
    /// The indentation of the mapping's keys.
    column: usize,
    /// Whether the mapping is inside the `data` of an object that could turn out to be a Kubernetes Secret.
    is_in_data: bool,
    /// Whether the mapping has `kind: Secret`.
    is_kubernetes_secret: bool,
    /// Whether the mapping's `name` looks like a secret's name, which makes its `value` a secret.
    has_secret_name: bool,
    /// Whether the last key was `data` or `stringData`.
    last_key_is_data: bool,
    /// The index in [`SecretFinder::candidates`] at which this mapping's values start.
    first_candidate: usize,
}

struct SecretFinder<'a> {
    text: &'a str,
    open_mappings: Vec<OpenMapping>,
    found: Vec<Range<usize>>,
    /// Values that are secrets if their object turns out to be a Kubernetes Secret, whose `kind` can come after them.
    candidates: Vec<Range<usize>>,
}

/// Whether a value is a secret. A candidate is a secret only if it belongs to a Kubernetes Secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Secrecy {
    Plain,
    Secret,
    Candidate,
}

impl SecretFinder<'_> {
    fn open_mapping(&mut self, column: usize) {
        let parent = self.open_mappings.last().copied().unwrap_or_default();
        let data = parent.is_in_data || parent.last_key_is_data;
        self.open_mappings.push(OpenMapping {
            column,
            is_in_data: data,
            first_candidate: self.candidates.len(),
            ..OpenMapping::default()
        });
    }

    fn close_mapping(&mut self) {
        let Some(closed) = self.open_mappings.pop() else { return };
        if closed.is_kubernetes_secret {
            self.found.extend(self.candidates.drain(closed.first_candidate..));
        } else if !closed.is_in_data {
            self.candidates.truncate(closed.first_candidate);
        }
    }

    /// Records a key before its value is read.
    fn visit_key(&mut self, key: &str) {
        if let Some(current) = self.open_mappings.last_mut() {
            current.last_key_is_data = matches!(key, "data" | "stringData");
        }
    }

    /// Classifies a key's value from the key and its context alone.
    fn classify_key(&self, key: &str) -> Secrecy {
        let Some(current) = self.open_mappings.last() else { return Secrecy::Plain };
        match (
            is_secret_name(key) || (key == "value" && current.has_secret_name),
            current.is_in_data || current.last_key_is_data,
        ) {
            (true, _) => Secrecy::Secret,
            (false, true) => Secrecy::Candidate,
            (false, false) => Secrecy::Plain,
        }
    }

    /// Classifies a scalar value, and records its range if it could be a secret.
    fn visit_scalar(&mut self, key: &str, range: Range<usize>) -> Secrecy {
        let text = self.text;
        let value = text[range.clone()].trim_matches(['"', '\'']);
        match (key, self.open_mappings.last_mut()) {
            ("kind", Some(current)) if value == "Secret" => current.is_kubernetes_secret = true,
            ("name", Some(current)) => current.has_secret_name = is_secret_name(value),
            _ => {}
        }
        let secrecy = match self.classify_key(key) {
            _ if value.contains("PRIVATE KEY-----") => Secrecy::Secret,
            secrecy if can_be_secret(value) => secrecy,
            _ => Secrecy::Plain,
        };
        self.record_range(secrecy, range.clone());
        if secrecy == Secrecy::Plain
            && let Some(password) = find_url_password(&text[range.clone()])
        {
            self.found.push(range.start + password.start..range.start + password.end);
        }
        secrecy
    }

    fn record_range(&mut self, secrecy: Secrecy, range: Range<usize>) {
        match secrecy {
            Secrecy::Plain => {}
            Secrecy::Secret => self.found.push(range),
            Secrecy::Candidate => self.candidates.push(range),
        }
    }
}

/// Whether a key's suffix indicates a secret: `dbPassword`, `API_TOKEN`, `client-secret`.
fn is_secret_name(key: &str) -> bool {
    let name: String = key.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect();
    let suffixes = [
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
    let reference_suffixes = ["existingsecret", "pullsecret", "tlssecret"];
    suffixes.iter().any(|end| name.ends_with(end)) && !reference_suffixes.iter().any(|end| name.ends_with(end))
}

/// Whether a value can be a secret. Keywords, references and already masked values can't.
fn can_be_secret(value: &str) -> bool {
    let is_keyword = matches!(value, "" | "true" | "false" | "null" | "~" | "yes" | "no");
    let variable = value.strip_prefix('$').is_some_and(|name| !name.starts_with(|c: char| c.is_ascii_digit()));
    let is_reference = variable || value.starts_with(['{', '<', '*', '(']) || value.starts_with("ENC[");
    let is_masked = ["REDACTED", "++++", "----", "••••"].iter().any(|mark| value.starts_with(mark));
    !is_keyword && !is_reference && !is_masked
}

/// Finds the password in a URL such as `postgres://api:password@host`.
fn find_url_password(text: &str) -> Option<Range<usize>> {
    let user = text.find("://")? + 3;
    let end = text[user..].find(|c: char| c == '/' || c == '"' || c.is_whitespace()).map_or(text.len(), |at| user + at);
    let host = user + text[user..end].rfind('@')?;
    let start = user + text[user..host].find(':')? + 1;
    (start < host && can_be_secret(&text[start..host])).then_some(start..host)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn masked(text: &str, language: Language) -> String {
        let mut output = text.to_owned();
        for secret in find_secrets(text, language).into_iter().rev() {
            assert!(!text[secret.clone()].contains('\n'), "{text}");
            output.replace_range(secret, "•");
        }
        output
    }

    #[test]
    fn kubernetes_secret_values_are_masked_in_any_key_order() {
        let text = "data:\n  user: YQ==\n  tls.key: |\n    abc\n    def\nkind: Secret\nmetadata:\n  name: api\n---\nkind: ConfigMap\ndata:\n  user: a\n";
        let expected = "data:\n  user: •\n  tls.key: |\n    •\n    •\nkind: Secret\nmetadata:\n  name: api\n---\nkind: ConfigMap\ndata:\n  user: a\n";
        assert_eq!(masked(text, Language::Yaml), expected);
        let flow = "kind: Secret\nstringData: { user: hunter, x: \"y\" }\n";
        assert_eq!(masked(flow, Language::Yaml), "kind: Secret\nstringData: { user: •, x: • }\n");
        let list = "items:\n- kind: Secret\n  stringData:\n    a: b\n- kind: ConfigMap\n  data:\n    a: b\n";
        assert_eq!(masked(list, Language::Yaml), list.replacen("a: b", "a: •", 1));
    }

    #[test]
    fn secrets_are_masked_in_yaml_env_files_and_commands() {
        for (text, expected) in [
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
            assert_eq!(masked(text, Language::Text), expected);
        }
    }

    #[test]
    fn secrets_are_masked_on_changed_lines_of_a_diff() {
        let diff = "@@ -1,2 +1,2 @@\n-password: one\n+password: two\n user: x\n";
        assert_eq!(masked(diff, Language::Patch), "@@ -1,2 +1,2 @@\n-password: •\n+password: •\n user: x\n");
    }

    #[test]
    fn secrets_are_masked_in_minified_and_truncated_json() {
        let text = r#"{"data":{"a":"b"},"kind":"Secret","x":{"apiKey":"k","n":[{"name":"TOKEN","value":"v"}],"data":{"a":"b"}}}"#;
        let expected =
            r#"{"data":{"a":•},"kind":"Secret","x":{"apiKey":•,"n":[{"name":"TOKEN","value":•}],"data":{"a":"b"}}}"#;
        assert_eq!(masked(text, Language::Json), expected);
        assert_eq!(masked("{\"pem\":\"-----BEGIN PRIVATE KEY-----\\nabc\"", Language::Json), "{\"pem\":•");
    }

    #[test]
    fn references_and_already_masked_values_are_not_secrets() {
        for text in [
            "automountServiceAccountToken: true\nexistingSecret: api-db\nsecretName: tls\n",
            "password: ${DB_PASSWORD}\ntoken: {{ .Values.token }}\nsecretKeyRef:\n  name: api\n  key: token\n",
            "kind: Secret\ndata:\n  key1: '++++++++ # (13 bytes)'\n  key2: 'REDACTED # (6 bytes)'\n",
            "if token == other { }\npassword:\n  length: 8\nmaxTokens: 5\n",
        ] {
            assert_eq!(masked(text, Language::Yaml), text);
        }
    }
}
