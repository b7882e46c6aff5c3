//! Merges policy files for the server, and maps the server's field errors back to files and lines.

use crate::client::CliFailure;
use crate::input::{MAX_POLICY_FILE_BYTES, display_name, read_text};
use crate::output::{BOLD, RED};
use crate::{Streams, exit, value_or_status};
use governance::FieldError;
use governance::authoring::policy_file::PolicyFile;
use governance::support::yaml;
use std::io::{self, Write};

/// The policy files from the command line, and their merged contents.
pub struct PolicySources {
    files: Vec<SourceFile>,
    pub merged: PolicyFile,
}

struct SourceFile {
    name: String,
    positions: yaml::Positions,
    /// The index of this file's first action in the merged file.
    action_offset: usize,
    schedule_offset: usize,
    policy_offset: usize,
    binding_offset: usize,
}

impl PolicySources {
    /// Reads the files and prints their errors. Returns `None` if any file can't be read or parsed.
    pub fn read(files: &[String], err: &mut dyn Write) -> io::Result<Option<Self>> {
        let mut sources = Self { files: Vec::new(), merged: PolicyFile::default() };
        let mut readable = true;
        for file in files {
            let name = display_name(file).to_owned();
            let text = match read_text(file, MAX_POLICY_FILE_BYTES) {
                Ok(text) => text,
                Err(error) => {
                    readable = false;
                    writeln!(err, "{RED}{}{RED:#}: {BOLD}{name}{BOLD:#}: {error}", t!(common.error))?;
                    continue;
                }
            };
            match PolicyFile::read(&text) {
                Ok(read) => sources.add(name, &text, read),
                Err(problem) => {
                    readable = false;
                    print_problem(&name, &problem, err)?;
                }
            }
        }
        Ok(readable.then_some(sources))
    }

    fn add(&mut self, name: String, text: &str, parsed: PolicyFile) {
        let PolicyFile { actions, schedules, policies, bindings, .. } = &mut self.merged;
        let before = actions.as_ref().map_or(0, Vec::len);
        self.files.push(SourceFile {
            name,
            positions: yaml::Positions::read(text),
            action_offset: before,
            schedule_offset: schedules.as_ref().map_or(0, Vec::len),
            policy_offset: policies.len(),
            binding_offset: bindings.len(),
        });
        if let Some(own) = parsed.actions {
            actions.get_or_insert_default().extend(own);
        }
        if let Some(own) = parsed.schedules {
            schedules.get_or_insert_default().extend(own);
        }
        policies.extend(parsed.policies);
        bindings.extend(parsed.bindings);
    }

    /// Returns the value, or prints the failure and returns its exit status. Field errors are printed with their file
    /// and line.
    pub fn value_or_status<T>(
        &self,
        result: Result<T, CliFailure>,
        streams: &mut Streams,
    ) -> io::Result<Result<T, u8>> {
        match result {
            Err(CliFailure::Refused(problem)) if !problem.errors.is_empty() => {
                self.print_field_errors(&problem.errors, streams.err)?;
                Ok(Err(exit::REFUSED))
            }
            other => value_or_status(other, streams),
        }
    }

    fn print_field_errors(&self, errors: &[FieldError], err: &mut dyn Write) -> io::Result<()> {
        for error in errors {
            match self.locate_field(&error.field) {
                Some((source, field)) => {
                    let error = FieldError { field, message: error.message.clone() };
                    print_problem(&source.name, &yaml::Problem::from_field_error(&source.positions, &error), err)?;
                }
                None => {
                    writeln!(err, "{RED}{}{RED:#}: {BOLD}{}{BOLD:#}: {}", t!(common.error), error.field, error.message)?
                }
            }
        }
        Ok(())
    }

    /// Maps a field path in the merged file to its source file and the path within that file.
    fn locate_field(&self, field: &str) -> Option<(&SourceFile, String)> {
        let (list, rest) = field.split_once('[')?;
        let (index, rest) = rest.split_once(']')?;
        let index: usize = index.parse().ok()?;
        let offset = |source: &&SourceFile| match list {
            "actions" => source.action_offset,
            "schedules" => source.schedule_offset,
            "policies" => source.policy_offset,
            _ => source.binding_offset,
        };
        let source = self.files.iter().rev().find(|source| offset(source) <= index)?;
        Some((source, format!("{list}[{}]{rest}", index - offset(&source))))
    }
}

fn print_problem(name: &str, problem: &yaml::Problem, err: &mut dyn Write) -> io::Result<()> {
    let yaml::Problem { line, column, field, message, .. } = problem;
    let field = if field.is_empty() { String::new() } else { format!("{field}: ") };
    writeln!(err, "{RED}{}{RED:#}: {BOLD}{name}{BOLD:#}:{line}:{column}: {field}{message}", t!(common.error))
}
