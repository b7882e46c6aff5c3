//! Saves an export that the server streams.

use crate::client::{CliFailure, Client, ServerArgs};
use crate::output::{OutputFormat, write_json};
use crate::{Streams, exit, value_or_status};
use governance::support::numbers::format_thousands;
use serde_json::json;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

/// Downloads `path` to the file `to`, or to stdout. `output` is the format of the confirmation for a file.
pub fn save(
    server: &ServerArgs,
    (path, query): (&str, &[(&str, &str)]),
    to: Option<&Path>,
    output: OutputFormat,
    streams: &mut Streams,
) -> io::Result<u8> {
    let mut reader =
        match value_or_status(Client::new(server).and_then(|client| client.download(path, query)), streams)? {
            Ok(reader) => reader,
            Err(status) => return Ok(status),
        };
    let Some(file) = to else {
        let copied = copy_download(&mut reader, streams.out)?;
        streams.out.flush()?;
        return Ok(value_or_status(copied, streams)?.map_or_else(|status| status, |_| exit::SUCCESS));
    };
    let bytes = match value_or_status(write_atomically(&mut reader, file), streams)? {
        Ok(bytes) => bytes,
        Err(status) => return Ok(status),
    };
    match output {
        OutputFormat::Json => write_json(streams.out, &json!({ "file": file, "bytes": bytes }))?,
        OutputFormat::Human => {
            writeln!(streams.out, "{}", t!(audit.exported, file = file.display(), bytes = format_thousands(bytes)))?
        }
    }
    Ok(exit::SUCCESS)
}

/// Copies the download and returns its size in bytes. The outer error is for writing, the inner one for reading.
fn copy_download(reader: &mut impl Read, out: &mut dyn Write) -> io::Result<Result<u64, CliFailure>> {
    let (mut bytes, mut buffer) = (0, vec![0; 64 * 1024]);
    loop {
        let read = match reader.read(&mut buffer) {
            Ok(0) => return Ok(Ok(bytes)),
            Ok(read) => read,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => {
                let message = t!(audit.cut_off, count = bytes, bytes = format_thousands(bytes), error);
                return Ok(Err(CliFailure::Unavailable { message, status: None, retry_after: None }));
            }
        };
        out.write_all(&buffer[..read])?;
        bytes += read as u64;
    }
}

/// Writes to `FILE.part`, and renames it once the download is complete.
fn write_atomically(reader: &mut impl Read, file: &Path) -> Result<u64, CliFailure> {
    let file_error = |error: io::Error| CliFailure::InvalidInput(format!("{}: {error}", file.display()));
    let mut name = file.as_os_str().to_owned();
    name.push(".part");
    let part = PathBuf::from(name);
    let copied = File::create(&part).and_then(|mut out| {
        let copied = copy_download(reader, &mut out)?;
        out.sync_all().map(|()| copied)
    });
    let written = copied.map_err(file_error).flatten().and_then(|bytes| {
        std::fs::rename(&part, file).map_err(file_error)?;
        Ok(bytes)
    });
    written.inspect_err(|_| {
        // Report the original error. A leftover file is recognizable by its `.part` suffix.
        let _ = std::fs::remove_file(&part);
    })
}
