//! `countersign cluster connect`: prints the configuration that makes a Kubernetes cluster ask Countersign.

use crate::client::{CliFailure, Client, ServerArgs};
use crate::input::{MAX_IMPORT_BYTES, read_text};
use crate::output::{BOLD, DIM, YELLOW};
use crate::{Streams, exit, value_or_status};
use clap::Subcommand;
use governance::organization::resources::ClusterGateMode;
use governance::support::names;
use governance::wire::cluster_gates::{ConnectionBody, ConnectionView};
use governance::wire::directory::ClusterView;
use governance::wire::policies::ChangeOutcome;
use std::io;

/// The arguments of `cluster`.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(about = t!(help.cluster_connect_about))]
    Connect(ConnectArgs),
}

#[derive(clap::Args)]
#[command(after_help = t!(help.cluster_connect_notes))]
struct ConnectArgs {
    #[arg(help = t!(help.cluster_connect_cluster))]
    #[arg(value_name = "CLUSTER")]
    cluster: String,
    #[arg(help = t!(help.cluster_connect_enforce))]
    #[arg(long)]
    enforce: bool,
    #[arg(help = t!(help.cluster_connect_gate_url))]
    #[arg(long, value_name = "URL")]
    gate_url: Option<String>,
    #[arg(help = t!(help.reason))]
    #[arg(long, default_value = "", hide_default_value = true, allow_hyphen_values = true, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    server: ServerArgs,
}

/// Only the configuration goes to stdout, because that is piped into kubectl.
pub fn run(Args { command: Command::Connect(args) }: &Args, streams: &mut Streams) -> io::Result<u8> {
    let (client, cluster, connection) = match value_or_status(connect(args), streams)? {
        Ok(connected) => connected,
        Err(status) => return Ok(status),
    };
    if let ChangeOutcome::Pending { request, number } = connection.change {
        let (waiting, url) =
            (t!(common.waiting_for_approval, number), client.page_url(&format!("/approvals/{request}")));
        writeln!(streams.err, "{YELLOW}{waiting}{YELLOW:#}: {BOLD}{url}{BOLD:#}\n{}", t!(clusters.pending))?;
        return Ok(exit::PENDING);
    }
    streams.out.write_all(connection.configuration.unwrap_or_default().as_bytes())?;
    let (page, cluster) = (client.page_url(&format!("/settings/clusters/{}/gate", cluster.id)), cluster.slug);
    let state = match connection.mode {
        ClusterGateMode::Enforce => t!(clusters.enforcing, cluster, page),
        ClusterGateMode::Observe | ClusterGateMode::Off => t!(clusters.observing, cluster, page),
    };
    writeln!(streams.err, "{state}\n{DIM}{}{DIM:#}", t!(clusters.limits))?;
    if connection.token.is_some() {
        writeln!(streams.err, "{}", t!(clusters.needs_token))?;
    }
    Ok(exit::SUCCESS)
}

fn connect(args: &ConnectArgs) -> Result<(Client, ClusterView, ConnectionView), CliFailure> {
    let ca_certificate = match &args.server.connection.ca_file {
        Some(file) => read_text(&file.to_string_lossy(), MAX_IMPORT_BYTES)
            .map_err(|error| CliFailure::InvalidInput(t!(clusters.ca_unreadable, file = file.display(), error)))?,
        None => String::new(),
    };
    let list = |client: Client| client.list("/clusters", &[]).map(|all| (client, all));
    let (client, all) = match list(Client::new(&args.server)?) {
        // The authority can be for the gate's URL alone, while this command uses a public one.
        Err(failure) if failure.exit_status() == exit::UNREACHABLE && args.gate_url.is_some() => {
            list(Client::new(&args.server)?.with_public_roots()?).map_err(|_| failure)?
        }
        listed => listed?,
    };
    let cluster = find_cluster(all, &args.cluster)?;
    let gate_url = args.gate_url.clone().unwrap_or_default();
    let body = ConnectionBody { enforce: args.enforce, gate_url, ca_certificate, reason: args.reason.clone() };
    let connection =
        client.post(&format!("/clusters/{}/gate/connection", cluster.id), &body).map_err(with_flag_names)?;
    Ok((client, cluster, connection))
}

fn find_cluster(all: Vec<ClusterView>, text: &str) -> Result<ClusterView, CliFailure> {
    let is_named = |cluster: &&ClusterView| {
        cluster.id.to_string() == text
            || cluster.aliases.iter().chain([&cluster.slug]).any(|name| names::same(name, text))
    };
    all.iter().find(is_named).cloned().ok_or_else(|| {
        let known = all.iter().map(|cluster| cluster.slug.as_str()).collect::<Vec<_>>().join(", ");
        CliFailure::InvalidInput(if all.is_empty() {
            t!(clusters.none, text)
        } else {
            t!(clusters.unknown, text, known)
        })
    })
}

/// Reports invalid fields under the flags that set them.
fn with_flag_names(mut failure: CliFailure) -> CliFailure {
    if let CliFailure::Refused(problem) = &mut failure {
        for error in &mut problem.errors {
            error.field = error.field.replace("gateUrl", "--gate-url").replace("caCertificate", "--ca-file");
        }
    }
    failure
}
