//! `countersign audit verify EXPORT`: checks offline that an export is intact, or reports its first fault.

mod human;
mod result;

use super::input::{self, FileError};
use crate::output::{OutputFormat, write_json};
use crate::{Streams, exit};
use governance::audit::ExportStream;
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
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let verification = match verify_export(args) {
        Ok(verification) => verification,
        Err(unreadable) => return unreadable.report(streams),
    };
    match args.output {
        OutputFormat::Human => human::print(&verification, streams.out)?,
        OutputFormat::Json => write_json(streams.out, &verification)?,
    }
    Ok(if verification.intact { exit::SUCCESS } else { exit::CHECK_FAILED })
}

fn verify_export(args: &Args) -> Result<VerificationResult, FileError> {
    let witnesses = input::read_witnesses(&args.witness)?;
    let given_keys = input::read_keys(&args.public_key)?;
    let mut stream = ExportStream::new((!args.public_key.is_empty()).then(|| given_keys.clone()), witnesses);
    input::read_export(&args.export, |bytes| stream.push(bytes).map(|()| !stream.has_fault()))?;
    let (header, result) = stream.finish().map_err(|why| FileError::for_export(&args.export, why))?;
    Ok(VerificationResult::new(&header, &given_keys, result))
}
