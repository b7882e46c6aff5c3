//! The benchmark runner, which `script/bench` builds and starts. README.md has the method. Everything
//! runs locally, and each result is compared with a baseline from the same run.

mod approvers;
mod burst;
mod client;
mod coverage;
mod decisions;
mod delay;
mod demo;
mod everything;
mod grow;
mod growth;
mod postgres;
mod private;
mod reads;
mod releases;
mod rules;
mod server;
mod statistics;
mod superseded;
mod throughput;
mod waiting;

use anyhow::Result;
use clap::{Parser, ValueEnum};
use demo::Demo;
use std::path::PathBuf;
use std::sync::Arc;

#[derive(Parser)]
struct Options {
    /// The benchmarks to run; all by default
    groups: Vec<Group>,
    /// The server program
    #[arg(long)]
    server: PathBuf,
    /// The server program of an earlier release, to compare throughput, approvers, reads, decisions and coverage with
    #[arg(long)]
    previous: Option<PathBuf>,
    /// The URL of a temporary PostgreSQL server, without a database name, to also run everything, growth, approvers, waiting, releases and throughput there
    #[arg(long)]
    postgres: Option<String>,
    /// The program of the Open Policy Agent, for decisions
    #[arg(long, default_value = "opa")]
    opa: PathBuf,
    /// The `countersign` command, for everything
    #[arg(long, default_value = "countersign")]
    command: PathBuf,
    /// An empty folder for databases
    #[arg(long)]
    folder: PathBuf,
}

#[derive(Clone, Copy, ValueEnum)]
enum Group {
    Everything,
    Growth,
    Approvers,
    Memory,
    Throughput,
    Waiting,
    Releases,
    Reads,
    Decisions,
    Coverage,
    Private,
    Rules,
}

#[tokio::main]
async fn main() -> Result<()> {
    let options = Options::parse();
    let groups = if options.groups.is_empty() { Group::value_variants() } else { options.groups.as_slice() };
    let folder = &options.folder;
    let demo = Arc::new(Demo::make(&options.server, folder, "demo").await?);
    let previous = match &options.previous {
        Some(program) => Some(Arc::new(Demo::make(program, folder, "previous").await?)),
        None => None,
    };
    for group in groups {
        match group {
            Group::Everything => {
                everything::measure(&demo, &options.command, folder, options.postgres.as_deref()).await?
            }
            Group::Growth => growth::measure(&demo, folder, options.postgres.as_deref()).await?,
            Group::Approvers => {
                approvers::measure(&demo, "current", folder, options.postgres.as_deref()).await?;
                if let Some(previous) = &previous {
                    approvers::measure(previous, "previous", folder, options.postgres.as_deref()).await?;
                }
            }
            Group::Memory => growth::memory(&demo, folder).await?,
            Group::Throughput => {
                throughput::measure(&demo, previous.as_ref(), folder, options.postgres.as_deref()).await?
            }
            Group::Waiting => waiting::measure(&demo, folder, options.postgres.as_deref()).await?,
            Group::Releases => {
                releases::measure(&demo, folder, options.postgres.as_deref()).await?;
                superseded::measure(&demo, folder, options.postgres.as_deref()).await?;
            }
            Group::Reads => {
                reads::measure(&demo, previous.as_deref(), folder).await?;
                burst::measure(&demo, folder).await?;
            }
            Group::Decisions => decisions::measure(&demo, previous.as_deref(), &options.opa, folder).await?,
            Group::Coverage => coverage::measure(&demo, previous.as_deref(), folder).await?,
            Group::Private => private::measure(&demo, folder).await?,
            Group::Rules => rules::measure()?,
        }
    }
    Ok(())
}
