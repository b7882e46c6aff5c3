//! Decodes files as UTF-8, or as the UTF-16 with a byte order mark that PowerShell writes.

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Encoding {
    #[default]
    Utf8,
    Utf16Le,
    Utf16Be,
}

/// Returns `None` for any invalid byte, so that a text and its encoding stand for exactly one file. The text keeps its
/// byte order mark.
pub(crate) fn decode(bytes: &[u8]) -> Option<(String, Encoding)> {
    let (unit, encoding): (fn([u8; 2]) -> u16, _) = match bytes {
        [0xff, 0xfe, ..] => (u16::from_le_bytes, Encoding::Utf16Le),
        [0xfe, 0xff, ..] => (u16::from_be_bytes, Encoding::Utf16Be),
        _ => return Some((str::from_utf8(bytes).ok()?.to_owned(), Encoding::Utf8)),
    };
    let (pairs, []) = bytes.as_chunks() else { return None };
    Some((String::from_utf16(&Vec::from_iter(pairs.iter().copied().map(unit))).ok()?, encoding))
}
