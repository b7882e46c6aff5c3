//! `countersign audit verify EXPORT`: checks offline that an export is intact, or reports its first fault.

mod human;
mod lines;
mod result;
mod witness;

use crate::output::{BOLD, OutputFormat, RED, write_json};
use crate::{Streams, exit};
use governance::audit::{Checkpoint, Fault, Header, PublicKey, TrustedKeys, VerificationSummary, Verifier};
use lines::LineReader;
use result::VerificationResult;
use std::io;

/// The first bytes of a CSV export.
const CSV_PREFIX: &[u8] = b"sequence,at,";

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
    let mut lines = LineReader::open(&args.export).map_err(to_file_error(&args.export))?;
    let first = lines.next().map_err(to_file_error(&args.export))?.unwrap_or_default();
    let header = parse_header(first).map_err(to_file_error(&args.export))?;
    let keys = if args.public_key.is_empty() { header.public_key.into() } else { given_keys.clone() };
    let result = verify_lines(&header, keys, witnesses, &mut lines).map_err(to_file_error(&args.export))?;
    Ok(VerificationResult::new(&header, &given_keys, result))
}

/// Parses the export's first line. The error message says what the file is instead, such as empty or CSV.
fn parse_header(first_line: &[u8]) -> Result<Header, String> {
    Header::read(first_line).map_err(|error| {
        if first_line.is_empty() {
            t!(audit.empty_file).to_owned()
        } else if first_line.strip_prefix(b"\xef\xbb\xbf").unwrap_or(first_line).starts_with(CSV_PREFIX) {
            t!(audit.csv_file).to_owned()
        } else {
            error.to_string()
        }
    })
}

fn verify_lines(
    header: &Header,
    keys: TrustedKeys,
    witnesses: Vec<Checkpoint>,
    lines: &mut LineReader,
) -> io::Result<Result<VerificationSummary, Fault>> {
    let mut verifier = match Verifier::new(header, keys, witnesses) {
        Ok(verifier) => verifier,
        Err(fault) => return Ok(Err(fault)),
    };
    while let Some(line) = lines.next()? {
        if let Err(fault) = verifier.read(line) {
            return Ok(Err(fault));
        }
    }
    Ok(verifier.finish())
}

fn read_public_key(file: &str) -> Result<PublicKey, String> {
    let pem = std::fs::read_to_string(file).map_err(|error| error.to_string())?;
    pem.parse().map_err(|error: governance::audit::BadKey| error.to_string())
}

fn to_file_error<E: ToString>(file: &str) -> impl FnOnce(E) -> UnreadableFile {
    let file = if file == "-" { t!(common.standard_input).to_owned() } else { file.to_owned() };
    move |error| UnreadableFile { file, reason: error.to_string() }
}
