//! `countersign request list`: lists requests in any state.

use super::filter::FilterArgs;
use super::{list_without_approvers, print_summary, print_table, warn_of_unknown_names};
use crate::client::{CliFailure, Client, ServerArgs};
use crate::output::{OutputFormat, write_json};
use crate::{Streams, exit, value_or_status};
use governance::wire::Page;
use governance::wire::requests::RequestWithContext;
use std::io;

#[derive(clap::Args)]
#[command(after_help = t!(help.request_list_notes))]
pub struct Args {
    #[arg(help = t!(help.request_list_status))]
    #[arg(long, value_name = "STATUS")]
    status: Option<String>,
    #[command(flatten)]
    filter: FilterArgs,
    #[command(flatten)]
    listing: ListingArgs,
    #[command(flatten)]
    server: ServerArgs,
}

/// The options that `request list` and `inbox` share.
#[derive(clap::Args)]
pub struct ListingArgs {
    #[arg(help = t!(help.inbox_query))]
    #[arg(long, short, allow_hyphen_values = true, value_name = "TEXT")]
    query: Option<String>,
    #[arg(help = t!(help.inbox_order))]
    #[arg(long, value_name = "ORDER")]
    order: Option<String>,
    #[arg(help = t!(help.inbox_limit))]
    #[arg(long, default_value_t = 50, value_name = "NUMBER")]
    limit: usize,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let client = args.filter.period.check_order().and_then(|()| Client::new(&args.server));
    let period = args.filter.period.params();
    match value_or_status(client, streams)? {
        Ok(client) => args.listing.print(&client, args.filter.params(&args.status, &period), streams),
        Err(status) => Ok(status),
    }
}

impl ListingArgs {
    /// Prints the requests that match `query`, and returns the exit status.
    pub fn print<'a>(
        &'a self,
        client: &Client,
        mut query: Vec<(&'static str, &'a str)>,
        streams: &mut Streams,
    ) -> io::Result<u8> {
        query.extend(crate::client::present_params([("q", &self.query), ("order", &self.order)]));
        let (requests, more) = match value_or_status(self.fetch(client, &query), streams)? {
            Ok(found) => found,
            Err(status) => return Ok(status),
        };
        if requests.is_empty() {
            // The list is printed even if the warning can't be.
            let _ = warn_of_unknown_names(client, &query, streams.err);
        }
        if self.output == OutputFormat::Json {
            write_json(streams.out, &requests)?;
        } else if requests.is_empty() {
            writeln!(streams.out, "{}", t!(requests.none_found))?;
        } else {
            if streams.has_reader {
                print_table(&requests, client.now(), streams.out)?;
            } else {
                requests.iter().try_for_each(|request| print_summary(request, streams.out))?;
            }
            let more = if more { t!(requests.more) } else { "" };
            writeln!(streams.out, "{}{more}", t!(requests.total, count = requests.len()))?;
        }
        Ok(exit::SUCCESS)
    }

    /// Fetches up to `--limit` requests, and returns whether there are more.
    fn fetch(&self, client: &Client, filters: &[(&str, &str)]) -> Result<(Vec<RequestWithContext>, bool), CliFailure> {
        let limit = self.limit.clamp(1, 200).to_string();
        let is_inbox = filters.contains(&("canApprove", "true"));
        let (mut all, mut after) = (Vec::new(), None::<String>);
        loop {
            let mut query = filters.to_vec();
            query.push(("limit", &limit));
            query.extend(after.as_deref().map(|after| ("after", after)));
            let page: Page<RequestWithContext> = if self.output == OutputFormat::Json {
                client.get("/requests", &query)?
            } else {
                list_without_approvers(client, &query)?
            };
            // As in the inbox on the web, a request that a newer release has overtaken needs no one.
            all.extend(page.items.into_iter().filter(|request| !is_inbox || request.context.overtaken_by.is_none()));
            let more = page.next.is_some() || all.len() > self.limit;
            if all.len() >= self.limit || page.next.is_none() {
                all.truncate(self.limit);
                return Ok((all, more));
            }
            after = page.next;
        }
    }
}
