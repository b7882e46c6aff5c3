//! `countersign inbox`: lists pending requests.

use crate::client::{Client, ServerArgs, present_params};
use crate::request::ListingArgs;
use crate::{Streams, browser, value_or_status};
use std::io;

const FILTERS: [&str; 12] = [
    "all",
    "mine",
    "requester",
    "kind",
    "project",
    "environment",
    "cluster",
    "policy",
    "stale",
    "query",
    "order",
    "output",
];

/// The arguments of `inbox`.
#[derive(clap::Args)]
#[command(after_help = t!(help.inbox_notes))]
pub struct Args {
    #[arg(help = t!(help.inbox_all))]
    #[arg(long)]
    all: bool,
    #[arg(help = t!(help.inbox_mine))]
    #[arg(long, conflicts_with_all = ["all", "requester"])]
    mine: bool,
    #[arg(help = t!(help.inbox_requester))]
    #[arg(long, value_name = "MEMBER")]
    requester: Option<String>,
    #[arg(help = t!(help.inbox_type))]
    #[arg(long = "type", value_name = "TYPE")]
    kind: Option<String>,
    #[arg(help = t!(help.inbox_project))]
    #[arg(long, value_name = "PROJECT")]
    project: Option<String>,
    #[arg(help = t!(help.inbox_environment))]
    #[arg(long, value_name = "ENVIRONMENT")]
    environment: Option<String>,
    #[arg(help = t!(help.inbox_cluster))]
    #[arg(long, value_name = "CLUSTER")]
    cluster: Option<String>,
    #[arg(help = t!(help.inbox_policy))]
    #[arg(long, value_name = "POLICY")]
    policy: Option<String>,
    #[arg(help = t!(help.inbox_stale))]
    #[arg(long)]
    stale: bool,
    #[arg(help = t!(help.web))]
    #[arg(long, conflicts_with_all = FILTERS)]
    web: bool,
    #[command(flatten)]
    listing: ListingArgs,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    if args.web {
        let url = args.server.connection.url().map(|url| format!("{url}/approvals"));
        return value_or_status(url, streams)?.map_or_else(Ok, |url| browser::show(&url, streams));
    }
    match value_or_status(Client::for_session_or_token(&args.server), streams)? {
        Ok(client) => args.listing.print(&client, build_query(args, &client), streams),
        Err(status) => Ok(status),
    }
}

fn build_query<'a>(args: &'a Args, client: &Client) -> Vec<(&'static str, &'a str)> {
    let mut query = vec![("status", "pending")];
    if client.has_session() && !args.all && !args.mine {
        query.push(("canApprove", "true"));
    }
    if args.mine {
        query.push(("requester", "me"));
    }
    if args.stale {
        query.push(("stale", "true"));
    }
    let filters = [
        ("requester", &args.requester),
        ("type", &args.kind),
        ("project", &args.project),
        ("environment", &args.environment),
        ("cluster", &args.cluster),
        ("policy", &args.policy),
    ];
    query.extend(present_params(filters));
    query
}
