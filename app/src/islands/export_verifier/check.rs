//! Reads an export and its keys from the user's disk, and verifies them.

use governance::audit::{CheckedExport, ExportStream, PublicKey, TrustedKeys, UnreadableExport};
use leptos::web_sys::File;
use leptos::web_sys::js_sys::Uint8Array;
use leptos::web_sys::js_sys::futures::JsFuture;

/// The amount that is verified before the browser can paint again.
const CHUNK_BYTES: f64 = 262_144.0;
const MAX_KEY_BYTES: f64 = 4096.0;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct UnusableFile {
    pub name: String,
    pub reason: String,
}

impl UnusableFile {
    fn new(file: &File, reason: impl Into<String>) -> Self {
        Self { name: file.name(), reason: reason.into() }
    }
}

/// Returns whether a dropped file is meant as a key.
pub(super) async fn is_key(file: &File) -> bool {
    read(file, 0.0, MAX_KEY_BYTES).await.is_ok_and(|start| {
        start.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&start).trim_ascii_start().starts_with(b"-----BEGIN")
    })
}

/// Verifies `export`. Reports the share that is done to `on_progress`, and returns `None` once that returns false.
pub(super) async fn verify(
    export: &File,
    keys: &[File],
    on_progress: impl Fn(f64) -> bool,
) -> Result<Option<CheckedExport>, UnusableFile> {
    if is_key(export).await {
        return Err(UnusableFile::new(export, t!(verifier.key_as_export)));
    }
    let unreadable = |reason| UnusableFile::new(export, describe_unreadable(reason));
    let mut stream = ExportStream::new(read_keys(keys).await?, Vec::new());
    let mut position = 0.0;
    while position < export.size() && !stream.has_fault() {
        if !on_progress(position / export.size()) {
            return Ok(None);
        }
        stream.push(&read(export, position, CHUNK_BYTES).await?).map_err(unreadable)?;
        position += CHUNK_BYTES;
    }
    stream.finish().map(Some).map_err(unreadable)
}

async fn read_keys(files: &[File]) -> Result<Option<TrustedKeys>, UnusableFile> {
    let mut keys = Vec::new();
    for file in files {
        let key = String::from_utf8_lossy(&read(file, 0.0, MAX_KEY_BYTES).await?).parse::<PublicKey>();
        keys.push(key.map_err(|_| UnusableFile::new(file, t!(verifier.not_a_key)))?);
    }
    Ok((!keys.is_empty()).then(|| keys.into_iter().collect()))
}

async fn read(file: &File, start: f64, length: f64) -> Result<Vec<u8>, UnusableFile> {
    let unreadable = |_| UnusableFile::new(file, t!(verifier.unreadable_file));
    let part = file.slice_with_f64_and_f64(start, start + length).map_err(unreadable)?;
    let buffer = JsFuture::from(part.array_buffer()).await.map_err(unreadable)?;
    Ok(Uint8Array::new(&buffer).to_vec())
}

fn describe_unreadable(export: UnreadableExport) -> String {
    match export {
        UnreadableExport::Empty => t!(verifier.empty_file).to_owned(),
        UnreadableExport::Csv => t!(verifier.csv_file).to_owned(),
        UnreadableExport::Header(error) => t!(verifier.not_an_export, error),
        UnreadableExport::LineTooLong => t!(verifier.line_too_long).to_owned(),
    }
}
