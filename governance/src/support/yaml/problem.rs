//! Errors and warnings in a file, with their positions.

use super::path::Path;
use super::positions::Positions;
use crate::support::fields::FieldError;
use serde::Serialize;
use std::fmt;

/// An error or a warning at a position in a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Problem {
    /// The document's number in the file, counting from 1.
    pub document: usize,
    pub line: usize,
    pub column: usize,
    /// The path within the document, such as `cases[0].expect.gate`. Empty for the document as a whole.
    pub field: String,
    /// An explanation of the problem and the allowed values.
    pub message: String,
}

impl Problem {
    /// Builds a problem at `path` in the given document (counting from 1). In a list, points to the item that the
    /// message names in backticks.
    pub(crate) fn at(positions: &Positions, document: usize, path: &Path, message: impl Into<String>) -> Self {
        let message = message.into();
        let (line, column) = positions.locate(document, path, message.split('`').nth(1));
        Self { document, line, column, field: path.to_string(), message }
    }

    /// Builds a problem from a field error, located at that field in the first document.
    pub fn from_field_error(positions: &Positions, error: &FieldError) -> Self {
        let at = Self::at(positions, 1, &Path::parse(&error.field), error.message.clone());
        Self { field: error.field.clone(), ..at }
    }
}

/// Formats as `line:column: document 1: field: message`, to follow the file name.
impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", t!(yaml.position, line = self.line, column = self.column, document = self.document))?;
        if !self.field.is_empty() {
            write!(f, "{}: ", self.field)?;
        }
        f.write_str(&self.message)
    }
}
