//! `countersign man`: generates manual pages.

use crate::{Streams, command, exit};
use clap::Command;
use clap_mangen::Man;
use std::io;
use std::path::{Path, PathBuf};

/// The arguments of `man`.
#[derive(clap::Args)]
#[command(after_help = t!(help.man_notes))]
pub struct Args {
    #[arg(help = t!(help.man_folder))]
    #[arg(long, value_name = "FOLDER")]
    folder: Option<PathBuf>,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let mut command = command().disable_help_subcommand(true);
    command.build();
    match &args.folder {
        Some(folder) => write_pages(&command, folder)?,
        None => streams.out.write_all(render_page(command)?.1.as_bytes())?,
    }
    Ok(exit::SUCCESS)
}

/// Writes the pages of a command and all its subcommands.
fn write_pages(command: &Command, folder: &Path) -> io::Result<()> {
    let (name, text) = render_page(command.clone())?;
    std::fs::write(folder.join(name), text)?;
    command.get_subcommands().try_for_each(|subcommand| write_pages(subcommand, folder))
}

/// Returns a page's file name and text. Examples and tables keep their line breaks.
fn render_page(command: Command) -> io::Result<(String, String)> {
    let page = Man::new(command);
    let mut text = Vec::new();
    page.render(&mut text)?;
    let text = String::from_utf8_lossy(&text).into_owned();
    let Some((before, notes)) = text.split_once("\n.SH EXTRA\n") else { return Ok((page.get_filename(), text)) };
    let (notes, after) =
        notes.split_once("\n.SH ").map_or((notes, String::new()), |(notes, after)| (notes, format!(".SH {after}")));
    Ok((page.get_filename(), format!("{before}\n.SH NOTES\n.nf\n{}\n.fi\n{after}", notes.trim_end())))
}
