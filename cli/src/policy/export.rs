//! `countersign policy export`: prints the current policies and bindings as a policy file.

use crate::client::{Client, ServerArgs};
use crate::output::{OutputFormat, write_json};
use crate::{Streams, exit, value_or_status};
use governance::authoring::policy_file::PolicyFile;
use std::io;

/// The arguments of `policy export`.
#[derive(clap::Args)]
#[command(after_help = t!(help.policy_export_notes))]
pub struct Args {
    #[arg(help = t!(help.policy_export_output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::new(&args.server).and_then(|client| client.get::<PolicyFile>("/policy-set/file", &[]));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok(file) if args.output == OutputFormat::Json => write_json(streams.out, &file)?,
        Ok(file) => streams.out.write_all(file.to_yaml().as_bytes())?,
    }
    Ok(exit::SUCCESS)
}
