//! `countersign audit verify EXPORT`: checks offline that an export is intact, or reports its first fault.

mod human;
mod lines;
mod result;
mod witness;

use crate::output::{BOLD, Output, RED, json};
use crate::{Streams, exit};
use governance::audit::{Checkpoint, Fault, Header, Intact, Keys, PublicKey, Verifier};
use lines::Lines;
use result::Verification;
use std::io;

/// The first bytes of a CSV export.
const CSV: &[u8] = b"sequence,at,";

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
    output: Output,
}

/// An input file that can't be read or parsed.
struct Unreadable {
    file: String,
    why: String,
}

/// Verifies the export, prints the result and returns the exit status.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let verification = match verification(args) {
        Ok(verification) => verification,
        Err(Unreadable { file, why }) => {
            writeln!(streams.err, "{RED}{}{RED:#}: {BOLD}{file}{BOLD:#}: {why}", t!(common.error))?;
            return Ok(exit::UNREADABLE);
        }
    };
    match args.output {
        Output::Human => human::print(&verification, streams.out)?,
        Output::Json => json(streams.out, &verification)?,
    }
    Ok(if verification.intact { exit::DONE } else { exit::FAILED })
}

fn verification(args: &Args) -> Result<Verification, Unreadable> {
    let mut noted = Vec::new();
    for file in &args.witness {
        noted.extend(witness::checkpoints(file).map_err(unreadable(file))?);
    }
    let keys = args.public_key.iter().map(|file| public_key(file).map_err(unreadable(file)));
    let given = keys.collect::<Result<Keys, _>>()?;
    let mut lines = Lines::open(&args.export).map_err(unreadable(&args.export))?;
    let first = lines.next().map_err(unreadable(&args.export))?.unwrap_or_default();
    let header = header(first).map_err(unreadable(&args.export))?;
    let keys = if args.public_key.is_empty() { header.public_key.into() } else { given.clone() };
    let result = follow(&header, keys, noted, &mut lines).map_err(unreadable(&args.export))?;
    Ok(Verification::of(&header, &given, result))
}

/// Parses the export's first line. The error message says what the file is instead, such as empty or CSV.
fn header(first: &[u8]) -> Result<Header, String> {
    Header::read(first).map_err(|bad| {
        if first.is_empty() {
            t!(audit.empty_file).to_owned()
        } else if first.strip_prefix(b"\xef\xbb\xbf").unwrap_or(first).starts_with(CSV) {
            t!(audit.csv_file).to_owned()
        } else {
            bad.to_string()
        }
    })
}

fn follow(header: &Header, keys: Keys, noted: Vec<Checkpoint>, lines: &mut Lines) -> io::Result<Result<Intact, Fault>> {
    let mut verifier = match Verifier::new(header, keys, noted) {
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

fn public_key(file: &str) -> Result<PublicKey, String> {
    let pem = std::fs::read_to_string(file).map_err(|error| error.to_string())?;
    pem.parse().map_err(|error: governance::audit::BadKey| error.to_string())
}

fn unreadable<E: ToString>(file: &str) -> impl FnOnce(E) -> Unreadable {
    let file = if file == "-" { t!(common.standard_input).to_owned() } else { file.to_owned() };
    move |error| Unreadable { file, why: error.to_string() }
}
