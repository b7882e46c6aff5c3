//! Decides whether a column's new type holds less than its old one.

use std::collections::{BTreeMap, BTreeSet};

use sqlparser::ast::{DataType, Ident};

/// The types of further columns aren't remembered.
const MAX_COLUMNS: usize = 50_000;
/// The size of `text`, which has no limit in PostgreSQL.
const TEXT: u64 = 65_535;
const MYSQL_LONG_TEXT: u64 = 1 << 32;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Narrowing {
    Yes,
    No,
    Unknown,
}

/// The values that a type can hold.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Width {
    Text {
        length: u64,
    },
    /// `whole` is the number of digits before the point.
    Number {
        whole: u64,
        fraction: u64,
    },
    Time {
        has_clock: bool,
    },
    Other(String),
}

impl Width {
    /// In MySQL and SQL Server, a type without a size has a small one. In PostgreSQL it has no limit.
    fn of(data_type: &DataType, has_default_size: bool) -> Self {
        let text = data_type.to_string().to_lowercase().replace(['[', ']', '"'], "");
        let (name, arguments) = text.split_once('(').unwrap_or((&text, ""));
        let mut numbers = arguments.split([',', ')']).map(|number| number.trim().parse::<u64>().ok());
        let (first, second) = (numbers.next().flatten(), numbers.next().flatten().unwrap_or(0));
        let size_or = |default: u64| first.or((has_default_size && arguments.is_empty()).then_some(default));
        let integer = |whole| Self::Number { whole, fraction: 0 };
        match name.trim_end_matches(" unsigned") {
            _ if matches!(data_type, DataType::Array(_)) => Self::Other(data_type.to_string().to_lowercase()),
            "char" | "character" | "nchar" | "binary" => Self::Text { length: first.unwrap_or(1) },
            "varchar" | "nvarchar" | "character varying" | "varbinary" => {
                Self::Text { length: size_or(1).unwrap_or(u64::MAX) }
            }
            "tinytext" | "tinyblob" => Self::Text { length: 255 },
            "text" | "blob" => Self::Text { length: TEXT },
            "mediumtext" | "mediumblob" => Self::Text { length: 1 << 24 },
            "longtext" | "longblob" => Self::Text { length: MYSQL_LONG_TEXT },
            "ntext" | "citext" | "json" | "jsonb" | "bytea" => Self::Text { length: u64::MAX },
            "bool" | "boolean" | "bit" => integer(1),
            "tinyint" => integer(3),
            "smallint" | "int2" => integer(5),
            "mediumint" => integer(7),
            "int" | "integer" | "int4" => integer(10),
            "bigint" | "int8" => integer(19),
            "real" | "float4" => Self::Number { whole: 6, fraction: 6 },
            "double" | "double precision" | "float8" => Self::Number { whole: 19, fraction: 15 },
            "numeric" | "decimal" => Self::Number {
                whole: size_or(10).map_or(u64::MAX, |all| all.saturating_sub(second)),
                fraction: size_or(10).map_or(u64::MAX, |_| second),
            },
            "date" => Self::Time { has_clock: false },
            name if name.starts_with("timestamp") || name.starts_with("datetime") => Self::Time { has_clock: true },
            _ => Self::Other(text.clone()),
        }
    }

    fn narrowing_from(&self, old: Option<&Self>) -> Narrowing {
        let is_narrower = match (old, self) {
            (Some(old), new) if old == new => false,
            (Some(Self::Text { length: old }), Self::Text { length }) => {
                // PostgreSQL's `text` has no limit, and is only ever compared with its other unlimited types.
                length < old && (*length < TEXT || *old != u64::MAX)
            }
            (Some(Self::Number { whole, fraction }), Self::Number { whole: new_whole, fraction: new_fraction }) => {
                new_whole < whole || new_fraction < fraction
            }
            (Some(Self::Time { has_clock: had_clock }), Self::Time { has_clock }) => *had_clock && !has_clock,
            // The widest type of its kind holds whatever the column had.
            (_, Self::Text { length: TEXT.. } | Self::Time { has_clock: true }) => false,
            (_, Self::Number { whole: u64::MAX, .. } | Self::Number { whole: 19, fraction: 0 | 15 }) => false,
            // A small type says nothing: MySQL and SQL Server restate the type to change `NULL`.
            _ => return Narrowing::Unknown,
        };
        if is_narrower { Narrowing::Yes } else { Narrowing::No }
    }
}

/// The columns that a script has declared, by their table and their name in lower case.
#[derive(Default)]
pub(super) struct Columns {
    /// Each with the line of its table.
    widths: BTreeMap<(String, String), (Width, usize)>,
    /// The columns that were added to a table, and so held no data before the script.
    added: BTreeSet<(String, String)>,
}

impl Columns {
    pub fn declare(&mut self, table: &str, column: &Ident, data_type: &DataType, line: usize) {
        if self.widths.len() < MAX_COLUMNS {
            self.widths.insert((table.to_owned(), column.value.to_lowercase()), (Width::of(data_type, false), line));
        }
    }

    pub fn add(&mut self, table: &str, column: &Ident, data_type: &DataType) {
        self.declare(table, column, data_type, 1);
        self.added.extend((self.added.len() < MAX_COLUMNS).then(|| (table.to_owned(), column.value.to_lowercase())));
    }

    pub fn was_added(&self, table: &str, column: &str) -> bool {
        let column = column.rsplit('.').next().unwrap_or_default().to_lowercase();
        self.added.contains(&(table.to_owned(), column))
    }

    /// After a rename, the name of a new column can belong to an old one.
    pub fn forget_added(&mut self) {
        self.added.clear();
    }

    pub fn retype(&mut self, table: &str, column: &Ident, to: &DataType, has_default_size: bool) -> Narrowing {
        let old = self.widths.get(&(table.to_owned(), column.value.to_lowercase()));
        let new = Width::of(to, has_default_size);
        let (narrowing, line) = (new.narrowing_from(old.map(|(width, _)| width)), old.map_or(1, |(_, line)| *line));
        // MySQL's `text` isn't its widest type.
        let has_limit = has_default_size && old.is_none() && matches!(new, Width::Text { length: ..MYSQL_LONG_TEXT });
        self.declare(table, column, to, line);
        if has_limit && narrowing == Narrowing::No { Narrowing::Unknown } else { narrowing }
    }

    /// Describes the columns that `new` lacks or narrows, in the tables that it still has. Each comes with its line.
    pub fn lost_in<'c>(&'c self, new: &'c Self) -> impl Iterator<Item = (String, usize)> + 'c {
        self.widths.iter().filter_map(|(key @ (table, column), (old, line))| {
            let has_table =
                || new.widths.range((table.clone(), String::new())..).next().is_some_and(|(next, _)| next.0 == *table);
            let text = match new.widths.get(key) {
                None if has_table() => t!(reader.column_removed, table, column),
                Some((width, _)) if width.narrowing_from(Some(old)) != Narrowing::No => {
                    t!(reader.column_narrowed, table, column)
                }
                _ => return None,
            };
            Some((text, *line))
        })
    }
}
