//! Reads a request's payload. A file is read again later to detect changes. A pipe can be read only once.
//!
//! A byte order mark is stripped from JSON. Other text keeps it, because the digest covers the bytes that COMMAND gets.

use crate::client::Failure;
use governance::payload::{Digest, ExactJson, JsonError, digest, same_content};
use governance::wire::requests::PayloadBody;
use std::io::Read;

const JSON: &str = "application/json";

const TYPES: [(&str, &str); 12] = [
    ("json", JSON),
    ("yaml", "application/yaml"),
    ("yml", "application/yaml"),
    ("toml", "application/toml"),
    ("xml", "application/xml"),
    ("sql", "application/sql"),
    ("md", "text/markdown"),
    ("diff", "text/x-diff"),
    ("patch", "text/x-diff"),
    ("sh", "text/x-shellscript"),
    ("tf", "text/x-hcl"),
    ("hcl", "text/x-hcl"),
];

/// The payload from `--payload`. All fields are empty if that option isn't set.
#[derive(Debug)]
pub struct Payload {
    /// The payload as it's sent to the server.
    pub body: Option<PayloadBody>,
    file: Option<String>,
    media_type: String,
    /// The text that was read from a pipe or stdin. `None` for a regular file.
    text: Option<String>,
}

impl Payload {
    /// Reads and validates the payload. Fails if it isn't text, doesn't match its media type, or is too large.
    pub fn read(file: Option<&str>, media_type: Option<&str>, before: Option<&str>) -> Result<Self, Failure> {
        let Some(file) = file else {
            return Ok(Self { body: None, file: None, media_type: String::new(), text: None });
        };
        if is_standard_input(file) && before.is_some_and(is_standard_input) {
            return Err(Failure::Unusable(t!(requests.both_standard_input).to_owned()));
        }
        let is_stream = is_standard_input(file) || std::fs::metadata(file).is_ok_and(|file| !file.is_file());
        if is_stream && before == Some(file) {
            return Err(Failure::Unusable(t!(requests.pipe_used_twice, file)));
        }
        let media_type = media_type.unwrap_or_else(|| guess(file)).to_owned();
        let text = text(file)?;
        let before = before.map(|before| Ok((before, self::text(before)?))).transpose()?;
        let body = if media_type == JSON {
            let before = before.map(|(name, text)| json(name, &text)).transpose()?;
            PayloadBody { json: Some(json(file, &text)?), before, ..PayloadBody::default() }
        } else {
            let before = before.map(|(_, text)| text.into());
            let media_type = Some(media_type.clone());
            PayloadBody { media_type, text: Some(text.clone()), before, ..PayloadBody::default() }
        };
        checked(&body)?;
        let text = is_stream.then_some(text);
        Ok(Self { body: Some(body), file: Some(file.to_owned()), media_type, text })
    }

    /// Returns the payload's current digest, for a claim. An unchanged payload gets the `approved` digest, even if an
    /// older server rounded large numbers when it computed that digest.
    pub fn digest_now(&self, approved: Digest) -> Result<Digest, Failure> {
        let (Some(sent), Some(file)) = (&self.body, &self.file) else { return Ok(digest(None)) };
        let sent = checked(sent)?;
        let now = match self.text {
            Some(_) => sent.digest(),
            None => match Self::read(Some(file), Some(&self.media_type), None)?.body {
                Some(body) => checked(&body)?.digest(),
                None => digest(None),
            },
        };
        Ok(same_content(approved, now, Some(&sent)))
    }

    /// Returns the payload's digest from when it was first read.
    pub fn digest(&self) -> Result<Digest, Failure> {
        Ok(digest(self.body.as_ref().map(checked).transpose()?.as_ref()))
    }

    pub fn file(&self) -> Option<&str> {
        self.file.as_deref()
    }

    /// Returns a warning if the payload is empty, which often means that the command that produced it failed.
    pub fn warning(&self) -> Option<String> {
        let text = self.body.as_ref()?.text.as_ref()?;
        text.trim().is_empty().then(|| t!(requests.payload_empty, file = name(self.file().unwrap_or_default())))
    }

    /// Returns the path of the pipe that the payload came from, which can't be read again. Stdin doesn't count, because
    /// its text is passed on to COMMAND.
    pub fn drained_pipe(&self) -> Option<&str> {
        self.file().filter(|file| self.text.is_some() && !is_standard_input(file))
    }

    /// Returns the text from a pipe or stdin, to pass on to COMMAND.
    pub fn piped(&self) -> Option<&str> {
        self.text.as_deref()
    }
}

fn checked(body: &PayloadBody) -> Result<governance::Payload, Failure> {
    let bad = |errors: governance::FieldErrors| {
        let says = errors.0.iter().map(|error| format!("{}: {}", error.field, error.message)).collect::<Vec<_>>();
        Failure::Unusable(says.join("; "))
    };
    body.clone().check().map_err(bad)
}

fn guess(file: &str) -> &'static str {
    let end = file.rsplit_once('.').map_or("", |(_, end)| end).to_ascii_lowercase();
    TYPES.iter().find(|(known, _)| *known == end).map_or("text/plain", |(_, media_type)| media_type)
}

fn is_standard_input(file: &str) -> bool {
    matches!(file, "-" | "/dev/stdin" | "/dev/fd/0")
}

fn name(file: &str) -> &str {
    if file == "-" { t!(common.standard_input) } else { file }
}

fn text(file: &str) -> Result<String, Failure> {
    let bad = |why: String| Failure::Unusable(format!("{}: {why}", name(file)));
    let mut bytes = Vec::new();
    let read = if is_standard_input(file) {
        std::io::stdin().lock().read_to_end(&mut bytes)
    } else {
        std::fs::File::open(file).and_then(|mut file| file.read_to_end(&mut bytes))
    };
    read.map_err(|error| bad(error.to_string()))?;
    String::from_utf8(bytes).map_err(|_| bad(t!(requests.payload_not_utf8).to_owned()))
}

fn json(file: &str, text: &str) -> Result<ExactJson, Failure> {
    text.parse().map_err(|error| {
        let why = match error {
            JsonError::Syntax(error) => t!(requests.payload_not_json, error),
            other => other.to_string(),
        };
        Failure::Unusable(format!("{}: {why}", name(file)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(name: &str, text: &str) -> (tempfile::TempDir, String) {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(name);
        std::fs::write(&path, text).unwrap();
        (folder, path.display().to_string())
    }

    #[test]
    fn the_digest_of_a_text_is_of_its_bytes_and_of_json_of_its_content() {
        let other = Digest::of("other");
        let table = [
            ("a.yaml", "image: api:1.4.2", "image: api:1.4.2"),
            ("a.yaml", "image: api:1.4.2\n", "image: api:1.4.2\n"),
            ("a.json", "{ \"b\": 1.0,\n \"a\": \"é\" }\n", "{\"a\":\"é\",\"b\":1}"),
            ("a.txt", "{ }", "{ }"),
            ("a.json", "\u{feff}{\"id\": 900719925474099301}", "{\"id\":900719925474099301}"),
            ("a.yaml", "\u{feff}a: 1", "\u{feff}a: 1"),
        ];
        for (name, text, bytes) in table {
            let (_folder, path) = file(name, text);
            let payload = Payload::read(Some(&path), None, None).unwrap();
            assert_eq!(payload.digest_now(other).unwrap(), Digest::of(bytes), "{name}");
        }
        assert_eq!(Payload::read(None, None, None).unwrap().digest_now(other).unwrap(), Digest::of(""));
    }

    #[test]
    fn the_digest_is_that_of_the_file_as_it_is_now() {
        let (_folder, path) = file("a.yaml", "one");
        let payload = Payload::read(Some(&path), None, None).unwrap();
        std::fs::write(&path, "two").unwrap();
        assert_eq!(payload.digest_now(Digest::of("one")).unwrap(), Digest::of("two"));
        std::fs::remove_file(&path).unwrap();
        assert!(payload.digest_now(Digest::of("one")).is_err());
    }

    #[test]
    fn a_server_that_rounds_large_numbers_gets_its_own_digest_for_the_same_file_alone() {
        let (_folder, path) = file("a.json", "{\"id\": 900719925474099301}");
        let payload = Payload::read(Some(&path), None, None).unwrap();
        let rounded = Digest::of("{\"id\":900719925474099300}");
        assert_eq!(payload.digest_now(rounded).unwrap(), rounded);
        std::fs::write(&path, "{\"id\": 900719925474099302}").unwrap();
        assert_eq!(payload.digest_now(rounded).unwrap(), Digest::of("{\"id\":900719925474099302}"));
    }

    #[test]
    fn the_media_type_is_guessed_from_the_name() {
        let table = [
            ("plan.JSON", JSON),
            ("a/b.yml", "application/yaml"),
            ("x.patch", "text/x-diff"),
            ("Dockerfile", "text/plain"),
            ("-", "text/plain"),
        ];
        for (name, media_type) in table {
            assert_eq!(guess(name), media_type, "{name}");
        }
    }

    #[test]
    fn what_nobody_could_read_is_not_sent() {
        let says = |name: &str, text: &str| {
            let (_folder, path) = file(name, text);
            match Payload::read(Some(&path), None, None) {
                Err(Failure::Unusable(says)) => says,
                other => panic!("{other:?}"),
            }
        };
        assert!(says("a.json", "{\"a\":1,\"a\":2}").contains("a.json: the key `a` appears twice"));
        assert!(says("a.json", "{").contains("isn't valid JSON"));
        let (_folder, path) = file("a.bin", "");
        std::fs::write(&path, [0xff, 0xfe]).unwrap();
        assert!(Payload::read(Some(&path), None, None).is_err());
    }
}
