//! Runs a server as a child process on a free local port.

use anyhow::{Context, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process};
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::net::{SocketAddr, TcpStream};
use std::num::ParseIntError;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::Duration;

/// A server process, which is killed on drop.
pub struct Server {
    process: Child,
    /// Keeps the pipe open, so that the process can still print.
    _output: BufReader<ChildStdout>,
    pub address: SocketAddr,
    /// The output up to and including the line with the address.
    pub startup_output: String,
}

impl Server {
    /// Starts a command that prints "… listening on http://ADDRESS", and writes its stderr to `log`. The environment is
    /// cleared, because it could change the server's settings.
    pub fn start(command: &mut Command, log: &Path) -> Result<Self> {
        let (mut process, mut output) = spawn(command, log)?;
        let mut startup_output = String::new();
        loop {
            let line = startup_output.len();
            if output.read_line(&mut startup_output)? == 0 {
                process.wait()?;
                bail!("{:?} ended: {startup_output}{}", command.get_program(), fs::read_to_string(log)?);
            }
            if let Some((_, address)) = startup_output[line..].split_once("listening on http://") {
                let address = address.trim().parse()?;
                return Ok(Self { process, _output: output, address, startup_output });
            }
        }
    }

    /// Starts a command that prints nothing, and waits until it listens on `address`.
    pub fn start_at(command: &mut Command, address: SocketAddr, log: &Path) -> Result<Self> {
        let (process, output) = spawn(command, log)?;
        let mut server = Self { process, _output: output, address, startup_output: String::new() };
        while TcpStream::connect(address).is_err() {
            ensure!(
                server.process.try_wait()?.is_none(),
                "{:?} ended: {}",
                command.get_program(),
                fs::read_to_string(log)?
            );
            std::thread::sleep(Duration::from_millis(50));
        }
        Ok(server)
    }

    /// Shuts the server down gracefully, which leaves its database as a single file.
    pub fn stop(mut self) -> Result<()> {
        kill_process(Pid::from_child(&self.process), Signal::TERM)?;
        let status = self.process.wait()?;
        ensure!(status.success(), "the server ended with {status}");
        Ok(())
    }

    /// Returns the process's user and system CPU time so far.
    pub fn cpu(&self) -> Result<Duration> {
        let stat = fs::read_to_string(format!("/proc/{}/stat", self.process.id()))?;
        // Split after the process name, which can contain anything. `utime` and `stime` are then fields 12 and 13.
        let (_, fields) = stat.rsplit_once(')').context("/proc/PID/stat has another format")?;
        let ticks: Result<u64, ParseIntError> = fields.split_whitespace().skip(11).take(2).map(str::parse::<u64>).sum();
        // Linux reports 100 ticks per second, regardless of the kernel's timer frequency.
        Ok(Duration::from_millis(10 * ticks?))
    }

    /// Waits up to two minutes for the server to finish its background work after startup.
    pub async fn settle(&self) -> Result<()> {
        for _ in 0..120 {
            let before = self.cpu()?;
            tokio::time::sleep(Duration::from_secs(1)).await;
            if self.cpu()? - before < Duration::from_millis(50) {
                break;
            }
        }
        Ok(())
    }

    /// Returns the resident memory in MB: anonymous, then file-backed.
    pub fn memory(&self) -> Result<[f64; 2]> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.process.id()))?;
        let megabytes = |name: &str| {
            let kilobytes = status.lines().find_map(|line| line.strip_prefix(name)?.split_whitespace().next());
            anyhow::Ok(kilobytes.with_context(|| format!("{name} is missing"))?.parse::<f64>()? / 1024.0)
        };
        Ok([megabytes("RssAnon:")?, megabytes("RssFile:")?])
    }
}

fn spawn(command: &mut Command, log: &Path) -> Result<(Child, BufReader<ChildStdout>)> {
    // The databases are copied, and opened without a server.
    command
        .env_clear()
        .env("COUNTERSIGN_SECRETS_KEY", "none")
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(File::create(log)?);
    let mut process = command.spawn().with_context(|| format!("{:?} can't be started", command.get_program()))?;
    let output = BufReader::new(process.stdout.take().context("the output is missing")?);
    Ok((process, output))
}

impl Drop for Server {
    fn drop(&mut self) {
        // Ignore errors, which only mean that the process has already exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
