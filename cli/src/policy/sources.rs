//! Merges policy files for the server, and maps the server's field errors back to files and lines.

use super::{name, read};
use crate::client::Failure;
use crate::output::{BOLD, RED, YELLOW};
use crate::{Streams, exit, value_or_status};
use anstyle::Style;
use governance::policy_file::PolicyFile;
use governance::{FieldError, yaml};
use std::io::{self, Write};

/// The policy files from the command line, and their merged contents.
pub struct Sources {
    files: Vec<Source>,
    pub together: PolicyFile,
}

struct Source {
    name: String,
    text: String,
    /// The index of this file's first action in the merged file.
    actions: usize,
    policies: usize,
    bindings: usize,
}

impl Sources {
    /// Reads the files and prints their warnings and errors. Returns `None` if any file can't be read or parsed.
    pub fn read(files: &[String], err: &mut dyn Write) -> io::Result<Option<Self>> {
        let mut sources = Self { files: Vec::new(), together: PolicyFile::default() };
        let mut readable = true;
        for file in files {
            let name = name(file);
            let text = match read(file) {
                Ok(text) => text,
                Err(error) => {
                    readable = false;
                    writeln!(err, "{RED}{}{RED:#}: {BOLD}{name}{BOLD:#}: {error}", t!(common.error))?;
                    continue;
                }
            };
            match PolicyFile::read(&text) {
                Ok(read) => {
                    for doubt in PolicyFile::doubts(&text) {
                        tell(WARNING, &name, &doubt, err)?;
                    }
                    sources.add(name, text, read);
                }
                Err(problem) => {
                    readable = false;
                    tell(ERROR, &name, &problem, err)?;
                }
            }
        }
        Ok(readable.then_some(sources))
    }

    fn add(&mut self, name: String, text: String, read: PolicyFile) {
        let PolicyFile { actions, policies, bindings } = &mut self.together;
        let before = actions.as_ref().map_or(0, Vec::len);
        self.files.push(Source { name, text, actions: before, policies: policies.len(), bindings: bindings.len() });
        if let Some(own) = read.actions {
            actions.get_or_insert_default().extend(own);
        }
        policies.extend(read.policies);
        bindings.extend(read.bindings);
    }

    /// Returns the value, or prints the failure and returns its exit status. Field errors are printed with their file
    /// and line.
    pub fn value_or_status<T>(&self, got: Result<T, Failure>, streams: &mut Streams) -> io::Result<Result<T, u8>> {
        match got {
            Err(Failure::Refused(problem)) if !problem.errors.is_empty() => {
                self.tell(&problem.errors, streams.err)?;
                Ok(Err(exit::REFUSED))
            }
            other => value_or_status(other, streams),
        }
    }

    fn tell(&self, errors: &[FieldError], err: &mut dyn Write) -> io::Result<()> {
        for error in errors {
            match self.origin(&error.field) {
                Some((source, field)) => {
                    let error = FieldError { field, message: error.message.clone() };
                    tell(ERROR, &source.name, &yaml::Problem::of_field(&source.text, &error), err)?;
                }
                None => {
                    writeln!(err, "{RED}{}{RED:#}: {BOLD}{}{BOLD:#}: {}", t!(common.error), error.field, error.message)?
                }
            }
        }
        Ok(())
    }

    /// Maps a field path in the merged file to its source file and the path within that file.
    fn origin(&self, field: &str) -> Option<(&Source, String)> {
        let (list, rest) = field.split_once('[')?;
        let (index, rest) = rest.split_once(']')?;
        let index: usize = index.parse().ok()?;
        let begins = |source: &&Source| match list {
            "actions" => source.actions,
            "policies" => source.policies,
            _ => source.bindings,
        };
        let source = self.files.iter().rev().find(|source| begins(source) <= index)?;
        Some((source, format!("{list}[{}]{rest}", index - begins(&source))))
    }
}

/// The style and label of a diagnostic.
type Kind = (Style, &'static str);

const ERROR: Kind = (RED, t!(common.error));
const WARNING: Kind = (YELLOW, t!(common.warning));

fn tell((style, kind): Kind, name: &str, problem: &yaml::Problem, err: &mut dyn Write) -> io::Result<()> {
    let yaml::Problem { line, column, field, message, .. } = problem;
    let field = if field.is_empty() { String::new() } else { format!("{field}: ") };
    writeln!(err, "{style}{kind}{style:#}: {BOLD}{name}{BOLD:#}:{line}:{column}: {field}{message}")
}
