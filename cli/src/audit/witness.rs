//! Reads `--witness` files: checkpoints saved earlier, from an export or the server, that an export must agree with.

use super::lines::LineReader;
use governance::audit::{Checkpoint, Header, Line};
use serde::Deserialize;
use std::io;

/// A checkpoint in JSON: wrapped as in an export line, or bare as the server returns it.
#[derive(Deserialize)]
#[serde(untagged)]
enum CheckpointJson {
    Line { checkpoint: Checkpoint },
    Bare(Checkpoint),
}

/// Reads all checkpoints from an export, including the one in its header, or from a JSON file of checkpoints.
pub fn read_checkpoints(file: &str) -> Result<Vec<Checkpoint>, String> {
    let to_message = |error: io::Error| error.to_string();
    let mut lines = LineReader::open(file).map_err(to_message)?;
    let first = lines.next().map_err(to_message)?.unwrap_or_default();
    if let Ok(header) = Header::read(first) {
        return checkpoints_from_export(&header, &mut lines);
    }
    let first = String::from_utf8_lossy(first).into_owned();
    checkpoints_from_json(&lines.append_rest(first).map_err(to_message)?)
}

fn checkpoints_from_export(header: &Header, lines: &mut LineReader) -> Result<Vec<Checkpoint>, String> {
    let mut checkpoints = Vec::new();
    let mut number = 1;
    while let Some(line) = lines.next().map_err(|error| error.to_string())? {
        number += 1;
        if line.trim_ascii().is_empty() {
            continue;
        }
        match Line::read(line) {
            Ok(Line::Checkpoint(checkpoint)) => checkpoints.push(checkpoint),
            Ok(Line::Event(..) | Line::Omitted(_)) => {}
            Err(bad) => return Err(t!(audit.bad_line, number, error = bad)),
        }
    }
    checkpoints.push(header.head);
    Ok(checkpoints)
}

fn checkpoints_from_json(text: &str) -> Result<Vec<Checkpoint>, String> {
    let checkpoints = serde_json::Deserializer::from_str(text).into_iter().map(|noted| {
        noted.map(|noted| match noted {
            CheckpointJson::Line { checkpoint } | CheckpointJson::Bare(checkpoint) => checkpoint,
        })
    });
    match checkpoints.collect::<Result<Vec<_>, _>>() {
        Ok(parsed) if !parsed.is_empty() => Ok(parsed),
        _ => Err(t!(audit.no_checkpoints).to_owned()),
    }
}
