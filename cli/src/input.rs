//! Reads a text file or standard input, up to a limit.

use encoding_rs::{Encoding, UTF_8};
use std::fs::File;
use std::io::{self, ErrorKind, Read};

const MIB: usize = 1 << 20;

/// The limit of a list of projects, a calendar, a key or certificates.
pub const MAX_IMPORT_BYTES: usize = MIB;
/// The limit of a policy file or a test file.
pub const MAX_POLICY_FILE_BYTES: usize = 16 * MIB;

/// A file can be this many times larger than its content, because of UTF-16 and the indentation of JSON.
const MAX_GROWTH: usize = 8;

pub fn is_standard_input(file: &str) -> bool {
    matches!(file, "-" | "/dev/stdin" | "/dev/fd/0")
}

pub fn display_name(file: &str) -> &str {
    if file == "-" { t!(common.standard_input) } else { file }
}

/// Returns a file's text without its byte order mark. Fails with [`ErrorKind::InvalidData`] if it isn't text.
pub fn read_text(file: &str, max_bytes: usize) -> io::Result<String> {
    let bytes = read_bytes(file, max_bytes)?;
    let (text, _) = decode(&bytes).ok_or_else(|| io::Error::new(ErrorKind::InvalidData, t!(common.not_utf8)))?;
    let text = text.strip_prefix('\u{feff}').unwrap_or(&text);
    if text.len() > max_bytes { Err(too_large(max_bytes)) } else { Ok(text.to_owned()) }
}

/// Stops reading as soon as the file's content can't fit into `max_bytes`.
pub fn read_bytes(file: &str, max_bytes: usize) -> io::Result<Vec<u8>> {
    let source: Box<dyn Read> =
        if is_standard_input(file) { Box::new(io::stdin()) } else { Box::new(File::open(file)?) };
    let max_file_bytes = max_bytes * MAX_GROWTH;
    let mut bytes = Vec::new();
    source.take(max_file_bytes as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > max_file_bytes { Err(too_large(max_bytes)) } else { Ok(bytes) }
}

/// Decodes UTF-8, or the UTF-16 with a byte order mark that PowerShell writes. The text keeps its mark, and any invalid
/// byte gives `None`, so that a text and its encoding stand for exactly one file.
pub fn decode(bytes: &[u8]) -> Option<(String, &'static Encoding)> {
    let encoding = Encoding::for_bom(bytes).map_or(UTF_8, |(encoding, _)| encoding);
    Some((encoding.decode_without_bom_handling_and_without_replacement(bytes)?.into_owned(), encoding))
}

fn too_large(max_bytes: usize) -> io::Error {
    io::Error::new(ErrorKind::FileTooLarge, t!(common.file_too_large, max = max_bytes / MIB))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limit_counts_the_text_in_any_encoding() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let read =
            || read_text(file.path().to_str().unwrap(), MIB).map(|text| text.len()).map_err(|why| why.to_string());
        let refused = Err("is larger than the limit of 1 MiB".to_owned());

        std::fs::write(&file, [&b"\xff\xfe"[..], &b"a\0".repeat(MIB)].concat()).unwrap();
        assert_eq!(read(), Ok(MIB));
        std::fs::write(&file, b"a".repeat(MIB + 1)).unwrap();
        assert_eq!(read(), refused);
    }

    #[test]
    fn endless_file_is_refused() {
        assert_eq!(read_bytes("/dev/zero", MIB).unwrap_err().kind(), ErrorKind::FileTooLarge);
    }
}
