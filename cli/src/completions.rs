//! `countersign completions SHELL`: generates shell completions.

use crate::client::{Client, ServerArgs};
use crate::{Streams, command, exit, value_or_status};
use clap::builder::PossibleValuesParser;
use clap_complete::Shell;
use governance::wire::actions::ActionView;
use std::io;

/// The arguments of `completions`.
#[derive(clap::Args)]
#[command(after_help = t!(help.completions_notes))]
pub struct Args {
    #[arg(help = t!(help.completions_shell))]
    #[arg(value_enum, value_name = "SHELL")]
    shell: Shell,
    #[arg(help = t!(help.completions_own_actions))]
    #[arg(long)]
    own_actions: bool,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let mut command = command();
    if args.own_actions {
        let result = Client::new(&args.server).and_then(|client| client.list::<ActionView>("/actions", &[]));
        let actions = match value_or_status(result, streams)? {
            Ok(actions) => actions,
            Err(status) => return Ok(status),
        };
        let keys: Vec<_> =
            actions.iter().filter(|action| !action.archived).map(|action| action.key.to_string()).collect();
        command = with_actions(command, &keys);
    }
    let mut text = Vec::new();
    clap_complete::generate(args.shell, &mut command, "countersign", &mut text);
    streams.out.write_all(&text)?;
    Ok(exit::SUCCESS)
}

/// Makes every `--action` option complete to `keys`.
fn with_actions(command: clap::Command, keys: &[String]) -> clap::Command {
    let offer = |arg: clap::Arg| match arg.get_long() {
        Some("action") => arg.value_parser(PossibleValuesParser::new(keys.to_vec())),
        _ => arg,
    };
    command.mut_args(offer).mut_subcommands(|inner| with_actions(inner, keys))
}
