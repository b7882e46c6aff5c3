//! `countersign project import FILE`: creates the projects of a list.

use crate::client::{CliFailure, Client, ServerArgs};
use crate::input::{MAX_IMPORT_BYTES, read_text};
use crate::output::{BOLD, GREEN, OutputFormat, YELLOW, sanitize, write_json};
use crate::{Streams, exit, value_or_status};
use governance::wire::project_lists::{ProjectImport, ProjectListBody};
use std::io::{self, Write};

#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(clap::Subcommand)]
enum Command {
    #[command(about = t!(help.project_import_about))]
    Import(ImportArgs),
}

#[derive(clap::Args)]
#[command(after_help = t!(help.project_import_notes))]
struct ImportArgs {
    #[arg(help = t!(help.project_import_file))]
    #[arg(value_name = "FILE")]
    file: String,
    #[arg(help = t!(help.project_import_dry_run))]
    #[arg(long)]
    dry_run: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(Args { command: Command::Import(args) }: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = match read_text(&args.file, MAX_IMPORT_BYTES) {
        Ok(list) => {
            let body = ProjectListBody { list, dry_run: args.dry_run };
            Client::new(&args.server).and_then(|client| client.post::<ProjectImport>("/project-imports", &body))
        }
        Err(error) if error.kind() == io::ErrorKind::InvalidData => {
            Err(CliFailure::InvalidInput(t!(projects.not_unicode, file = args.file)))
        }
        Err(error) => Err(CliFailure::InvalidInput(format!("{}: {error}", args.file))),
    };
    let import = match value_or_status(result, streams)? {
        Ok(import) => import,
        Err(status) => return Ok(status),
    };
    match args.output {
        OutputFormat::Json => write_json(streams.out, &import)?,
        OutputFormat::Human => print_import(&import, args.dry_run, streams.out)?,
    }
    Ok(exit::SUCCESS)
}

fn print_import(import: &ProjectImport, is_dry_run: bool, out: &mut dyn Write) -> io::Result<()> {
    for project in &import.projects {
        let environments = project.describe_environments();
        let first = match project.new {
            true => t!(projects.new_project, slug = project.slug, environments),
            false => t!(projects.new_environments, slug = project.slug, environments),
        };
        let team = project.team.as_ref().map(|name| t!(projects.team, name));
        let account = project.service_account.as_ref().map(|name| t!(projects.service_account, name));
        let line = Vec::from_iter([first].into_iter().chain(team).chain(account)).join("; ");
        writeln!(out, "{GREEN}+{GREEN:#} {}", sanitize(&line))?;
    }
    let teams = import.new_teams.iter().map(|name| t!(projects.new_team, name));
    let accounts = import.new_service_accounts.iter().map(|name| t!(projects.new_service_account, name));
    for line in teams.chain(accounts) {
        writeln!(out, "{GREEN}+{GREEN:#} {}", sanitize(&line))?;
    }
    let differences = import.differences.iter().map(|difference| t!(projects.unchanged, difference));
    for line in differences.chain(import.warnings.iter().cloned()) {
        writeln!(out, "{YELLOW}!{YELLOW:#} {}", sanitize(&line))?;
    }
    let total = match import.describe_additions() {
        None => t!(projects.nothing_missing).to_owned(),
        Some(additions) if is_dry_run => t!(projects.would_create, additions),
        Some(additions) => t!(projects.created, additions),
    };
    writeln!(out, "{BOLD}{total}{BOLD:#}")
}
