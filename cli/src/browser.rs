//! Opens a page in the user's browser.

use crate::{Streams, exit};
use std::env;
use std::ffi::OsString;
use std::io;
use std::process::{Command, Stdio};

const DEFAULT_OPENER: &str = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };

fn chosen_browser() -> Option<OsString> {
    env::var_os("BROWSER").filter(|program| !program.is_empty())
}

/// Whether the person sits at another machine. An editor that forwards ports over SSH sets `BROWSER`.
pub fn is_remote() -> bool {
    env::var_os("SSH_CONNECTION").is_some() && chosen_browser().is_none()
}

/// Starts the browser without waiting for it. Returns `false` if there is none.
pub fn open(url: &str) -> bool {
    let mut command = Command::new(chosen_browser().unwrap_or_else(|| DEFAULT_OPENER.into()));
    command.arg(url).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    !is_remote() && command.spawn().is_ok()
}

/// Does what `--web` asks. It prints the URL too, because a browser can fail after it has started.
pub fn show(url: &str, streams: &mut Streams) -> io::Result<u8> {
    if !open(url) {
        writeln!(streams.err, "{}", t!(connection.no_browser_started))?;
    }
    writeln!(streams.out, "{url}").map(|()| exit::SUCCESS)
}
