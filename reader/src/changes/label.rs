//! Tells what a line of a summary is about. A stored line can't get a field, so its text has to say it.

use super::dangers::is_size;
use governance::payloads::change_summary::{PayloadFormat, SummaryLine};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// An object or a statement, which the headline counts by its action.
    Object,
    /// Sizes that are set to zero.
    Stop,
    /// Other fields of an object.
    Fields,
}

impl LineKind {
    pub fn of(line: &SummaryLine, format: PayloadFormat) -> Self {
        let Some(fields) = line.fields(format) else { return Self::Object };
        let names_size = |field: &str| field.split([' ', '.', ':']).any(is_size);
        let is_more = |field: &str| field.split(' ').nth(1).is_some_and(|count| count.parse::<usize>().is_ok());
        let mut named =
            fields.split(", ").enumerate().filter(|(index, field)| *index == 0 || !is_more(field) || names_size(field));
        if named.all(|(_, field)| names_size(field)) { Self::Stop } else { Self::Fields }
    }
}
