//! `countersign audit export`: downloads the audit log.

use crate::client::{CliFailure, Client, ServerArgs, present_params};
use crate::output::{OutputFormat, format_thousands, write_json};
use crate::{Streams, exit, value_or_status};
use clap::ValueEnum;
use serde_json::json;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum ExportFormat {
    #[value(help = t!(help.audit_export_format_jsonl))]
    Jsonl,
    #[value(help = t!(help.audit_export_format_csv))]
    Csv,
}

/// The arguments of `audit export`.
#[derive(clap::Args)]
#[command(after_help = t!(help.audit_export_notes))]
pub struct Args {
    #[arg(help = t!(help.audit_export_format))]
    #[arg(long, value_enum, default_value = "jsonl", value_name = "FORMAT")]
    format: ExportFormat,
    #[arg(help = t!(help.audit_export_to))]
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
    #[arg(help = t!(help.audit_export_actor))]
    #[arg(long, value_name = "MEMBER")]
    actor: Option<String>,
    #[arg(help = t!(help.audit_export_kind))]
    #[arg(long, value_name = "KINDS")]
    kind: Option<String>,
    #[arg(help = t!(help.audit_export_project))]
    #[arg(long, value_name = "PROJECT")]
    project: Option<String>,
    #[arg(help = t!(help.audit_export_environment))]
    #[arg(long, value_name = "ENVIRONMENT")]
    environment: Option<String>,
    #[arg(help = t!(help.audit_export_cluster))]
    #[arg(long, value_name = "CLUSTER")]
    cluster: Option<String>,
    #[arg(help = t!(help.audit_export_request))]
    #[arg(long, value_name = "REQUEST")]
    request: Option<String>,
    #[arg(help = t!(help.audit_export_session))]
    #[arg(long, value_name = "SESSION")]
    session: Option<String>,
    #[arg(help = t!(help.audit_export_from))]
    #[arg(long, value_name = "INSTANT")]
    from: Option<String>,
    #[arg(help = t!(help.audit_export_until))]
    #[arg(long, value_name = "INSTANT")]
    until: Option<String>,
    #[arg(help = t!(help.audit_export_prominent))]
    #[arg(long)]
    prominent: bool,
    #[arg(help = t!(help.audit_export_query))]
    #[arg(long, short, allow_hyphen_values = true, value_name = "TEXT")]
    query: Option<String>,
    #[arg(help = t!(help.audit_export_output))]
    #[arg(long, value_enum, default_value_t, requires = "to", value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

/// Writes the export to the `--to` file, or to stdout.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let mut reader =
        match value_or_status(Client::new(&args.server).and_then(|client| download(args, &client)), streams)? {
            Ok(reader) => Box::new(reader),
            Err(status) => return Ok(status),
        };
    let Some(file) = &args.to else {
        let copied = copy_download(&mut reader, streams.out)?;
        streams.out.flush()?;
        return Ok(value_or_status(copied, streams)?.map_or_else(|status| status, |_| exit::SUCCESS));
    };
    let bytes = match value_or_status(write_atomically(&mut reader, file), streams)? {
        Ok(bytes) => bytes,
        Err(status) => return Ok(status),
    };
    match args.output {
        OutputFormat::Json => write_json(streams.out, &json!({ "file": file, "bytes": bytes }))?,
        OutputFormat::Human => {
            writeln!(streams.out, "{}", t!(audit.exported, file = file.display(), bytes = format_thousands(bytes)))?
        }
    }
    Ok(exit::SUCCESS)
}

fn download(args: &Args, client: &Client) -> Result<impl Read + use<>, CliFailure> {
    let format = if args.format == ExportFormat::Csv { "csv" } else { "jsonl" };
    let filters = [
        ("actor", &args.actor),
        ("kind", &args.kind),
        ("project", &args.project),
        ("environment", &args.environment),
        ("cluster", &args.cluster),
        ("request", &args.request),
        ("session", &args.session),
        ("from", &args.from),
        ("until", &args.until),
        ("q", &args.query),
    ];
    let mut query = vec![("format", format)];
    query.extend(present_params(filters));
    if args.prominent {
        query.push(("prominent", "true"));
    }
    client.download("/audit-events/export", &query)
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
