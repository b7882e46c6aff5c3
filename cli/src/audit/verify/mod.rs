//! `countersign audit verify EXPORT`: checks offline that an export is intact, or reports its first fault.

mod human;
mod lines;
mod result;
mod witness;

use crate::output::{BOLD, OutputFormat, RED, write_json};
use crate::{Streams, exit};
use governance::audit::{CheckedExport, ExportStream, PublicKey, TrustedKeys, UnreadableExport};
use result::VerificationResult;
use std::io;

/// The arguments of `audit verify`.
#[derive(clap::Args)]
#[command(after_help = t!(help.audit_verify_notes))]
pub struct Args {
    #[arg(help = t!(help.audit_verify_export))]
    #[arg(value_name = "EXPORT")]
    export: String,
    #[arg(help = t!(help.audit_verify_public_key))]
    #[arg(long, value_name = "FILE")]
    public_key: Vec<String>,
    #[arg(help = t!(help.audit_verify_witness))]
    #[arg(long, value_name = "FILE")]
    witness: Vec<String>,
    #[arg(help = t!(help.output))]
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
}

/// An input file that can't be read or parsed.
struct UnreadableFile {
    file: String,
    reason: String,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let verification = match verify_export(args) {
        Ok(verification) => verification,
        Err(UnreadableFile { file, reason }) => {
            writeln!(streams.err, "{RED}{}{RED:#}: {BOLD}{file}{BOLD:#}: {reason}", t!(common.error))?;
            return Ok(exit::USAGE_OR_IO);
        }
    };
    match args.output {
        OutputFormat::Human => human::print(&verification, streams.out)?,
        OutputFormat::Json => write_json(streams.out, &verification)?,
    }
    Ok(if verification.intact { exit::SUCCESS } else { exit::CHECK_FAILED })
}

fn verify_export(args: &Args) -> Result<VerificationResult, UnreadableFile> {
    let mut witnesses = Vec::new();
    for file in &args.witness {
        witnesses.extend(witness::read_checkpoints(file).map_err(to_file_error(file))?);
    }
    let keys = args.public_key.iter().map(|file| read_public_key(file).map_err(to_file_error(file)));
    let given_keys = keys.collect::<Result<TrustedKeys, _>>()?;
    let stream = ExportStream::new((!args.public_key.is_empty()).then(|| given_keys.clone()), witnesses);
    let (header, result) = read_export(&args.export, stream).map_err(to_file_error(&args.export))?;
    Ok(VerificationResult::new(&header, &given_keys, result))
}

fn read_export(file: &str, mut stream: ExportStream) -> Result<CheckedExport, String> {
    let mut reader = lines::open(file).map_err(|error| error.to_string())?;
    while !stream.has_fault() {
        let bytes = reader.fill_buf().map_err(|error| error.to_string())?;
        let length = bytes.len();
        if length == 0 {
            break;
        }
        stream.push(bytes).map_err(describe_unreadable)?;
        reader.consume(length);
    }
    stream.finish().map_err(describe_unreadable)
}

fn describe_unreadable(export: UnreadableExport) -> String {
    match export {
        UnreadableExport::Empty => t!(audit.empty_file).to_owned(),
        UnreadableExport::Csv => t!(audit.csv_file).to_owned(),
        UnreadableExport::Header(error) => error.to_string(),
        UnreadableExport::LineTooLong => t!(audit.line_too_long).to_owned(),
    }
}

fn read_public_key(file: &str) -> Result<PublicKey, String> {
    let pem = std::fs::read_to_string(file).map_err(|error| error.to_string())?;
    pem.parse().map_err(|error: governance::audit::BadKey| error.to_string())
}

fn to_file_error<E: ToString>(file: &str) -> impl FnOnce(E) -> UnreadableFile {
    let file = if file == "-" { t!(common.standard_input).to_owned() } else { file.to_owned() };
    move |error| UnreadableFile { file, reason: error.to_string() }
}
