//! Files, folders and a command line that an approval covers besides the payload (docs/reference/payload-digest.md).

use super::{Digest, ExactJson};
use crate::support::fields::FieldErrors;
use serde::{Deserialize, Serialize};

const MAX_FILES: usize = 100;
const MAX_PATH_BYTES: usize = 4096;
const MAX_COMMAND_BYTES: usize = 64 * 1024;

/// Starts the hashed bytes. No UTF-8 text starts with 0xFF, so no payload can have the same digest as bound inputs.
const DIGEST_PREFIX: &[u8] = b"\xffcountersign-bound-v1\n";

/// The files and command that the approval covers besides the payload. Approvers see them, and they're part of the
/// request's digest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct BoundInputs {
    /// Up to 100 files and folders, by their digests. Their content isn't sent.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub files: Vec<BoundFile>,
    /// The program and its arguments.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub command: Vec<String>,
}

/// A file or folder that the approval covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BoundFile {
    pub path: String,
    pub digest: Digest,
    /// For a folder, the number of files in it and its subfolders.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_count: Option<u32>,
}

impl BoundInputs {
    pub fn is_empty(&self) -> bool {
        self.files.is_empty() && self.command.is_empty()
    }

    /// Validates the size limits. Errors are reported for fields under `bound`.
    pub fn check(&self) -> Result<(), FieldErrors> {
        let mut errors = FieldErrors::default();
        if self.files.len() > MAX_FILES {
            return Err(FieldErrors::one("bound.files", t!(payloads.too_many_bound_files, max = MAX_FILES)));
        }
        for (index, BoundFile { path, .. }) in self.files.iter().enumerate() {
            if path.is_empty() || path.len() > MAX_PATH_BYTES {
                errors.add(format!("bound.files[{index}].path"), t!(payloads.bound_path_length, max = MAX_PATH_BYTES));
            }
        }
        if self.command.iter().map(|argument| argument.len() + 1).sum::<usize>() > MAX_COMMAND_BYTES {
            errors.add("bound.command", t!(payloads.bound_command_too_long, max = MAX_COMMAND_BYTES / 1024));
        }
        errors.or(())
    }

    /// Combines the payload's digest with these inputs into the request's digest.
    pub fn digest_with(&self, payload: Digest) -> Digest {
        if self.is_empty() {
            return payload;
        }
        let inputs = ExactJson::from(serde_json::json!(self)).canonical();
        Digest::compute([DIGEST_PREFIX, format!("{payload}\n{inputs}").as_bytes()].concat())
    }

    /// Returns the command with shell quoting, so the boundaries between arguments are visible.
    pub fn command_line(&self) -> String {
        let is_plain = |character: char| character.is_ascii_alphanumeric() || "-_./:=@%+,".contains(character);
        let quoted = |argument: &String| {
            if !argument.is_empty() && argument.chars().all(is_plain) {
                return argument.clone();
            }
            format!("'{}'", argument.replace('\'', r"'\''"))
        };
        self.command.iter().map(quoted).collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(arguments: &[&str]) -> BoundInputs {
        BoundInputs { files: Vec::new(), command: arguments.iter().map(|argument| (*argument).to_owned()).collect() }
    }

    #[test]
    fn the_digest_is_the_documented_one() {
        let payload = Digest::compute("");
        assert_eq!(BoundInputs::default().digest_with(payload), payload);
        let file = BoundFile { path: "plan".into(), digest: payload, file_count: None };
        let bound = BoundInputs { files: vec![file], ..command(&["tofu", "apply", "plan"]) };
        let digest = bound.digest_with(payload).to_string();
        assert!(include_str!("../../../../docs/reference/payload-digest.md").contains(&digest), "{digest}");
    }

    #[test]
    fn argument_boundaries_are_preserved() {
        let (one, two) = (command(&["rm", "a b"]), command(&["rm", "a", "b"]));
        assert_ne!(one.digest_with(Digest::compute("")), two.digest_with(Digest::compute("")));
        assert_eq!(command(&["sh", "-c", "it's a", ""]).command_line(), r"sh -c 'it'\''s a' ''");
    }
}
