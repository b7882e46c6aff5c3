//! Moves a SQLite database to PostgreSQL, as an operator would.

use anyhow::{Context, Result, ensure};
use std::path::Path;
use std::process::Command;

/// Copies the file to a new database of the same name and returns its URL. No server must be using the file.
pub fn copy(program: &Path, file: &Path, postgres: &str) -> Result<String> {
    let name = file.file_stem().context("the database has no name")?.to_string_lossy();
    let address = format!("{postgres}/{name}");
    execute_sql(&format!("{postgres}/postgres"), &format!("CREATE DATABASE {name}"))?;
    let from = format!("sqlite://{}", file.display());
    run(Command::new(program).env_clear().env("COUNTERSIGN_SECRETS_KEY", "none").args([
        "copy",
        "--database-url",
        &from,
        "--to",
        &address,
    ]))?;
    // Vacuum and checkpoint now, or PostgreSQL would do so during the measurement.
    execute_sql(&address, "VACUUM ANALYZE")?;
    execute_sql(&address, "CHECKPOINT")?;
    Ok(address)
}

fn execute_sql(address: &str, statement: &str) -> Result<()> {
    run(Command::new("psql").args(["--no-psqlrc", "--command", statement, address]))
}

fn run(command: &mut Command) -> Result<()> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command.output().with_context(|| format!("{program} can't be started"))?;
    ensure!(output.status.success(), "{program} failed: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}
