//! The `countersign request` subcommands.

mod cancel;
mod end;
mod export;
mod filter;
mod find;
mod human;
mod list;
mod open;
mod poll;
mod reading;
mod show;
mod table;
mod wait;

pub use find::{RequestSelector, list_without_approvers, resolve_request_id, warn_of_unknown_names};
pub use human::{print_for_reader, print_request, print_summary};
pub use list::ListingArgs;
pub use poll::poll;
pub use reading::Reading;
pub use table::print_table;
pub use wait::is_temporarily_blocked;

use crate::{Streams, exit};
use clap::Subcommand;
use governance::StateName;
use std::io;

/// The arguments of `request`.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(about = t!(help.request_open_about))]
    Open(Box<open::Args>),
    #[command(about = t!(help.request_list_about))]
    List(Box<list::Args>),
    #[command(about = t!(help.request_show_about))]
    Show(show::Args),
    #[command(about = t!(help.request_wait_about))]
    Wait(wait::Args),
    #[command(about = t!(help.request_cancel_about))]
    Cancel(cancel::Args),
    #[command(about = t!(help.request_end_about))]
    End(end::Args),
    #[command(about = t!(help.request_export_about))]
    Export(Box<export::Args>),
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    match &args.command {
        Command::Open(args) => open::run(args, streams),
        Command::List(args) => list::run(args, streams),
        Command::Show(args) => show::run(args, streams),
        Command::Wait(args) => wait::run(args, streams),
        Command::Cancel(args) => cancel::run(args, streams),
        Command::End(args) => end::run(args, streams),
        Command::Export(args) => export::run(args, streams),
    }
}

/// Returns the exit status after waiting for approval. Executed requests were approved, so they count as success.
pub const fn exit_status_for(state: StateName) -> u8 {
    match state {
        StateName::Pending => exit::PENDING,
        StateName::Approved | StateName::Executing | StateName::Succeeded | StateName::Failed => exit::SUCCESS,
        StateName::Rejected => exit::REJECTED,
        StateName::Expired => exit::EXPIRED,
        StateName::Cancelled => exit::CANCELLED,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_state_maps_to_its_documented_exit_status() {
        assert_eq!(StateName::ALL.map(exit_status_for), [20, 0, 0, 0, 0, 10, 12, 11]);
    }
}
