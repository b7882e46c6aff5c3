//! Reads a request's payload. A file is read again later to detect changes. A pipe can be read only once.
//!
//! A byte order mark is stripped from JSON. Other text keeps it, because the digest covers the bytes that COMMAND gets.
//! UTF-16 is sent as UTF-8, so the file must also keep its encoding.

use crate::client::CliFailure;
use crate::input::{self, decode, display_name, is_standard_input};
use encoding_rs::Encoding;
use governance::Action;
use governance::payloads::payload::{Digest, ExactJson, JsonError, digest};
use governance::request::{ACCESS_MEDIA_TYPE, Access};
use governance::wire::requests::{MAX_PAYLOAD_BYTES, PayloadBody};
use reader::is_empty_payload;
use std::time::Duration;

const JSON_MEDIA_TYPE: &str = "application/json";

const MEDIA_TYPES_BY_EXTENSION: [(&str, &str); 12] = [
    ("json", JSON_MEDIA_TYPE),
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
#[derive(Debug, Default)]
pub struct PayloadInput {
    /// The payload as it's sent to the server.
    pub body: Option<PayloadBody>,
    file: Option<String>,
    media_type: String,
    encoding: Option<&'static Encoding>,
    /// The bytes that were read from a pipe or stdin. `None` for a regular file.
    piped: Option<Vec<u8>>,
}

impl PayloadInput {
    /// Reads and validates the payload. Fails if it isn't text, doesn't match its media type, or is too large.
    pub fn read(file: Option<&str>, media_type: Option<&str>, before: Option<&str>) -> Result<Self, CliFailure> {
        let Some(file) = file else { return Ok(Self::default()) };
        if is_standard_input(file) && before.is_some_and(is_standard_input) {
            return Err(CliFailure::InvalidInput(t!(requests.both_standard_input).to_owned()));
        }
        let is_stream = is_standard_input(file) || std::fs::metadata(file).is_ok_and(|file| !file.is_file());
        if is_stream && before == Some(file) {
            return Err(CliFailure::InvalidInput(t!(requests.pipe_used_twice, file)));
        }
        let media_type = media_type.unwrap_or_else(|| guess_media_type(file)).to_owned();
        let bytes = read_bytes(file)?;
        let (text, encoding) = decode_text(file, &bytes)?;
        let before = before.map(|before| Ok((before, decode_text(before, &read_bytes(before)?)?.0))).transpose()?;
        let body = if media_type == JSON_MEDIA_TYPE {
            let before = before.map(|(name, text)| parse_json(name, &text)).transpose()?;
            PayloadBody { json: Some(parse_json(file, &text)?), before, ..PayloadBody::default() }
        } else {
            let before = before.map(|(_, text)| text.into());
            let media_type = Some(media_type.clone());
            PayloadBody { media_type, text: Some(text), before, ..PayloadBody::default() }
        };
        validate(&body)?;
        Ok(Self {
            body: Some(body),
            file: Some(file.to_owned()),
            media_type,
            encoding: Some(encoding),
            piped: is_stream.then_some(bytes),
        })
    }

    /// Builds the payload of a request for access. Only whole minutes count.
    pub fn for_access(
        actions: impl Iterator<Item = Action>,
        length: Duration,
        audiences: &[String],
    ) -> Result<Self, CliFailure> {
        let minutes = u32::try_from(length.as_secs() / 60).unwrap_or(u32::MAX);
        let access = Access::with_audiences(actions, minutes, audiences).map_err(|errors| {
            let flag = |field: &str| match field {
                "access.minutes" => "--access",
                "access.audiences" => "--credential",
                _ => "--action, --allow",
            };
            let lines = errors.0.iter().map(|error| format!("{}: {}", flag(&error.field), error.message));
            CliFailure::InvalidInput(lines.collect::<Vec<_>>().join("; "))
        })?;
        let media_type = ACCESS_MEDIA_TYPE.to_owned();
        let body =
            PayloadBody { media_type: Some(media_type.clone()), text: Some(access.text()), ..PayloadBody::default() };
        Ok(Self { body: Some(body), media_type, ..Self::default() })
    }

    /// Returns the payload's current digest, for a claim.
    pub fn current_digest(&self) -> Result<Digest, CliFailure> {
        let (Some(_), Some(file), None) = (&self.body, &self.file, &self.piped) else { return self.original_digest() };
        let current = Self::read(Some(file), Some(&self.media_type), None)?;
        if current.encoding != self.encoding {
            // No text has this byte, so no approval has this digest.
            return Ok(Digest::compute([&[0xff], &read_bytes(file)?[..]].concat()));
        }
        current.original_digest()
    }

    /// Returns the payload's digest from when it was first read.
    pub fn original_digest(&self) -> Result<Digest, CliFailure> {
        Ok(digest(self.body.as_ref().map(validate).transpose()?.as_ref()))
    }

    pub fn file(&self) -> Option<&str> {
        self.file.as_deref()
    }

    /// Returns a warning if the payload is empty, which often means that the command that produced it failed.
    pub fn warning(&self) -> Option<String> {
        let text = self.body.as_ref()?.text.as_ref()?;
        is_empty_payload(text).then(|| t!(requests.payload_empty, file = display_name(self.file().unwrap_or_default())))
    }

    /// Returns the path of the pipe that the payload came from, which can't be read again. Stdin doesn't count, because
    /// its text is passed on to COMMAND.
    pub fn drained_pipe(&self) -> Option<&str> {
        self.file().filter(|file| self.piped.is_some() && !is_standard_input(file))
    }

    /// Returns the bytes from a pipe or stdin, to pass on to COMMAND.
    pub fn piped(&self) -> Option<&[u8]> {
        self.piped.as_deref()
    }
}

fn validate(body: &PayloadBody) -> Result<governance::Payload, CliFailure> {
    let to_failure = |errors: governance::FieldErrors| {
        let messages = errors.0.iter().map(|error| format!("{}: {}", error.field, error.message)).collect::<Vec<_>>();
        CliFailure::InvalidInput(messages.join("; "))
    };
    body.clone().check().map_err(to_failure)
}

fn guess_media_type(file: &str) -> &'static str {
    let extension = file.rsplit_once('.').map_or("", |(_, extension)| extension).to_ascii_lowercase();
    MEDIA_TYPES_BY_EXTENSION
        .iter()
        .find(|(known, _)| *known == extension)
        .map_or("text/plain", |(_, media_type)| media_type)
}

fn file_error(file: &str, reason: &str) -> CliFailure {
    CliFailure::InvalidInput(format!("{}: {reason}", display_name(file)))
}

fn decode_text(file: &str, bytes: &[u8]) -> Result<(String, &'static Encoding), CliFailure> {
    decode(bytes).ok_or_else(|| file_error(file, t!(requests.payload_not_utf8)))
}

fn read_bytes(file: &str) -> Result<Vec<u8>, CliFailure> {
    input::read_bytes(file, MAX_PAYLOAD_BYTES).map_err(|error| file_error(file, &error.to_string()))
}

fn parse_json(file: &str, text: &str) -> Result<ExactJson, CliFailure> {
    text.parse().map_err(|error| {
        let reason = match error {
            JsonError::Syntax(error) => t!(requests.payload_not_json, error),
            other => other.to_string(),
        };
        file_error(file, &reason)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn temp_file(name: &str, text: &str) -> (tempfile::TempDir, String) {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(name);
        std::fs::write(&path, text).unwrap();
        (folder, path.display().to_string())
    }

    #[test]
    fn text_is_digested_as_bytes_and_json_in_canonical_form() {
        let table = [
            ("a.yaml", "image: api:1.4.2", "image: api:1.4.2"),
            ("a.yaml", "image: api:1.4.2\n", "image: api:1.4.2\n"),
            ("a.json", "{ \"b\": 1.0,\n \"a\": \"é\" }\n", "{\"a\":\"é\",\"b\":1}"),
            ("a.txt", "{ }", "{ }"),
            ("a.json", "\u{feff}{\"id\": 900719925474099301}", "{\"id\":900719925474099301}"),
            ("a.yaml", "\u{feff}a: 1", "\u{feff}a: 1"),
        ];
        for (name, text, bytes) in table {
            let (_folder, path) = temp_file(name, text);
            let payload = PayloadInput::read(Some(&path), None, None).unwrap();
            assert_eq!(payload.current_digest().unwrap(), Digest::compute(bytes), "{name}");
        }
        assert_eq!(PayloadInput::read(None, None, None).unwrap().current_digest().unwrap(), Digest::compute(""));
    }

    #[test]
    fn current_digest_reads_the_file_again() {
        let (_folder, path) = temp_file("a.yaml", "one");
        let payload = PayloadInput::read(Some(&path), None, None).unwrap();
        std::fs::write(&path, "two").unwrap();
        assert_eq!(payload.current_digest().unwrap(), Digest::compute("two"));
        std::fs::remove_file(&path).unwrap();
        assert!(payload.current_digest().is_err());
    }

    #[test]
    fn media_type_is_guessed_from_the_extension() {
        let table = [
            ("plan.JSON", JSON_MEDIA_TYPE),
            ("a/b.yml", "application/yaml"),
            ("x.patch", "text/x-diff"),
            ("Dockerfile", "text/plain"),
            ("-", "text/plain"),
        ];
        for (name, media_type) in table {
            assert_eq!(guess_media_type(name), media_type, "{name}");
        }
    }

    #[test]
    fn invalid_json_and_binary_payloads_are_rejected() {
        let message = |name: &str, text: &str| {
            let (_folder, path) = temp_file(name, text);
            match PayloadInput::read(Some(&path), None, None) {
                Err(CliFailure::InvalidInput(message)) => message,
                other => panic!("{other:?}"),
            }
        };
        assert!(message("a.json", "{\"a\":1,\"a\":2}").contains("a.json: the key `a` appears twice"));
        assert!(message("a.json", "{").contains("isn't valid JSON"));
        let (_folder, path) = temp_file("a.bin", "");
        // The last two start like UTF-16, but end within a character.
        for bytes in [&[0xff, 0xd8][..], &[0xff, 0xfe, 0x41], &[0xff, 0xfe, 0x00, 0xd8]] {
            std::fs::write(&path, bytes).unwrap();
            assert!(PayloadInput::read(Some(&path), None, None).is_err(), "{bytes:?}");
        }
    }
}
