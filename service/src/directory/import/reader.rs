//! Reads a list of projects as spreadsheets save it, and as people type it.

use governance::support::names;
use governance::support::terminal::strip_colours;
use std::cmp::Reverse;
use std::collections::BTreeMap;

const MAX_ROWS: usize = 2_000;
const MAX_BYTES: usize = 1024 * 1024;
/// The header must be among this many first rows, not counting empty ones.
const MAX_HEADER_POSITION: usize = 30;
/// A last row that no list contains.
const END: &str = "\0";
const SEPARATORS: [u8; 4] = *b",;\t|";

#[derive(Debug, PartialEq, Eq)]
pub(super) struct ProjectList {
    pub rows: Vec<Row>,
    pub ignored_columns: Vec<String>,
}

/// An absent cell is empty.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Row {
    /// As a spreadsheet counts: from 1, with the title and empty rows.
    pub number: usize,
    pub project: String,
    pub name: String,
    pub team: String,
    pub environments: Vec<String>,
    pub service_account: String,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Column {
    Project,
    Name,
    Team,
    Environments,
    ServiceAccount,
}

impl Column {
    fn from_heading(heading: &str) -> Option<Self> {
        let letters: String = heading.to_lowercase().chars().filter(|letter| letter.is_alphanumeric()).collect();
        Some(match letters.as_str() {
            "project" => Self::Project,
            "name" => Self::Name,
            "team" | "teams" | "teamname" => Self::Team,
            "environments" | "environment" => Self::Environments,
            "serviceaccount" | "serviceaccounts" => Self::ServiceAccount,
            _ => return None,
        })
    }
}

struct Record {
    number: usize,
    cells: Vec<String>,
}

impl Record {
    fn columns(&self) -> impl Iterator<Item = (Column, usize)> {
        // Beside a column of projects, one of services is something else.
        let has_project = self.cells.iter().any(|cell| Column::from_heading(cell) == Some(Column::Project));
        let column = move |cell: &str| {
            Column::from_heading(cell)
                .or((!has_project && cell.eq_ignore_ascii_case("service")).then_some(Column::Project))
        };
        self.cells.iter().enumerate().filter_map(move |(index, cell)| Some((column(cell)?, index)))
    }
}

/// An error is a message for the field.
pub(super) fn read(text: &str) -> Result<ProjectList, String> {
    // A workbook has runs of zeros. A single one is a slip of the program that saved the list.
    if text.contains("\0\0") {
        return Err(t!(project_lists.not_text).to_owned());
    }
    if text.len() > MAX_BYTES {
        return Err(t!(project_lists.too_large).to_owned());
    }
    // A browser puts this character in place of each byte that isn't UTF-8.
    if text.contains(char::REPLACEMENT_CHARACTER) {
        return Err(t!(project_lists.not_unicode).to_owned());
    }
    let text = strip_colours(text)
        .replace("\r\n", "\n")
        .replace('\r', "\n")
        .replace(['\u{feff}', '\u{200b}', '\u{1a}', '\0'], "");
    let (separator, header) = find_header(&text).ok_or(t!(project_lists.no_header))?;
    let mut columns = BTreeMap::new();
    for (column, index) in header.columns() {
        if columns.insert(column, index).is_some() {
            return Err(t!(project_lists.column_twice, row = header.number, column = header.cells[index]));
        }
    }
    let width = header.cells.iter().rposition(|cell| !cell.is_empty()).unwrap_or_default() + 1;

    let mut rows = Vec::new();
    for Record { number, cells } in records(&format!("{}\n{END}", unpad_quotes(&text, separator)), separator) {
        // Joined files repeat their header.
        if number <= header.number || cells == header.cells || cells == [END] {
            continue;
        }
        if cells.iter().skip(width).any(|cell| !cell.is_empty()) {
            return Err(t!(project_lists.too_many_cells, row = number));
        }
        if rows.len() == MAX_ROWS {
            return Err(t!(project_lists.too_many_rows, row = number));
        }
        let cell = |column| columns.get(&column).and_then(|index| cells.get(*index)).cloned().unwrap_or_default();
        let environments = cell(Column::Environments);
        // A quote that isn't closed swallows the next rows, up to the end or the next quote.
        if environments.contains('"') || cells.iter().any(|cell| cell.contains(END)) {
            return Err(t!(project_lists.unclosed_quote, row = number));
        }
        let line = |column| Vec::from_iter(cell(column).split_whitespace()).join(" ");
        rows.push(Row {
            number,
            project: line(Column::Project),
            name: line(Column::Name),
            team: line(Column::Team),
            environments: split_environments(&environments)
                .ok_or_else(|| t!(project_lists.ambiguous_environments, row = number, environments))?,
            service_account: line(Column::ServiceAccount),
        });
    }
    if rows.is_empty() {
        return Err(t!(project_lists.no_rows).to_owned());
    }
    let unread = header.cells.into_iter().enumerate().filter(|(index, _)| !columns.values().any(|read| read == index));
    let ignored = unread.map(|(_, cell)| cell).filter(|cell| !cell.is_empty());
    Ok(ProjectList { rows: merge(rows)?, ignored_columns: ignored.collect() })
}

/// Returns the separator and the row that give the most known columns.
fn find_header(text: &str) -> Option<(u8, Record)> {
    let mut found = Vec::new();
    for separator in SEPARATORS {
        let text = unpad_quotes(text, separator);
        let first = records(&text, separator).take(MAX_HEADER_POSITION);
        let headers = first.filter(|record| record.columns().any(|(column, _)| column == Column::Project));
        found.extend(headers.map(|header| (separator, header)));
    }
    found.into_iter().min_by_key(|(_, header)| Reverse((header.columns().count(), header.cells.len())))
}

/// People type `api, "prod, staging"`, but a quote counts only at the very start of a cell.
fn unpad_quotes(text: &str, separator: u8) -> String {
    let mut parts = Vec::from_iter(text.split('"'));
    for outside in parts.iter_mut().step_by(2) {
        let trimmed = outside.trim_end_matches(' ');
        if trimmed.ends_with(char::from(separator)) {
            *outside = trimmed;
        }
    }
    parts.join("\"")
}

/// Returns the rows that are neither empty nor a comment.
fn records(text: &str, separator: u8) -> impl Iterator<Item = Record> {
    let reader =
        csv::ReaderBuilder::new().has_headers(false).flexible(true).delimiter(separator).from_reader(text.as_bytes());
    let mut number = 0;
    // Reading can't fail, because the text is in memory and rows can have any length.
    let all = reader.into_records().flatten().map(move |record| {
        // The reader skips empty lines, and a record's position is that of the first one before it.
        let start = record.position().and_then(|at| usize::try_from(at.byte()).ok()).unwrap_or_default();
        number += 1 + text.as_bytes()[start..].iter().take_while(|byte| **byte == b'\n').count();
        Record { number, cells: record.iter().map(clean_cell).collect() }
    });
    all.filter(|record| {
        let is_comment = record.cells.first().is_some_and(|cell| cell.starts_with("# ") || cell.starts_with("```"));
        !is_comment && record.cells.iter().any(|cell| !cell.is_empty())
    })
}

/// A dash or "n/a" stands for an empty cell.
fn clean_cell(cell: &str) -> String {
    let cell = cell.trim();
    let is_placeholder = ["-", "–", "—", "n/a", "#n/a"].iter().any(|word| cell.eq_ignore_ascii_case(word));
    if is_placeholder { String::new() } else { cell.replace('\u{a0}', " ") }
}

/// Spaces separate only usual names: `prod-eu staging` is two environments. Returns `None` for `Prod EU`, which can be
/// one or two.
pub fn split_environments(cell: &str) -> Option<Vec<String>> {
    const MARKS: &[char] = &[',', ';', '|', '\n', '\t'];
    const USUAL: [&str; 10] = ["prod", "prd", "live", "stag", "stg", "dev", "test", "qa", "uat", "sandbox"];
    let cell = &cell.replace(" and ", ", ").replace(" & ", ", ");
    let usual = cell.to_lowercase().split(' ').filter(|word| USUAL.iter().any(|part| word.contains(part))).count();
    if !cell.contains(MARKS) && cell.contains(' ') && usual < 2 {
        return None;
    }
    let marks = if cell.contains(MARKS) { MARKS } else { &[' '] };
    Some(cell.split(marks).map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect())
}

/// Joins the rows of the same project, as in a list with one row for each environment.
fn merge(rows: Vec<Row>) -> Result<Vec<Row>, String> {
    let mut merged = Vec::<Row>::new();
    let mut indexes = BTreeMap::new();
    for row in rows {
        if row.project.is_empty() {
            return Err(t!(project_lists.no_project, row = row.number));
        }
        let index = *indexes.entry(names::key(&row.project)).or_insert(merged.len());
        let Some(first) = merged.get_mut(index) else {
            merged.push(row);
            continue;
        };
        for (kept, other) in [
            (&mut first.name, row.name),
            (&mut first.team, row.team),
            (&mut first.service_account, row.service_account),
        ] {
            if kept.is_empty() {
                *kept = other;
            } else if !other.is_empty() && !names::same(kept, &other) {
                return Err(t!(project_lists.rows_differ, row = row.number, project = row.project, other, kept));
            }
        }
        first.environments.extend(row.environments);
    }
    Ok(merged)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_with_a_space_needs_a_separator() {
        assert_eq!(split_environments("Prod EU"), None);
        assert_eq!(split_environments("Prod EU;").unwrap(), ["Prod EU"]);
        assert_eq!(split_environments("dev and prod").unwrap(), ["dev", "prod"]);
    }

    #[test]
    fn usual_forms_of_a_list_give_the_same_row() {
        for (text, number) in [
            ("project,team,environments,service account\napi,Büro,\"prod, dev\",ci\n", 2),
            (
                "\u{feff}Our services;;;\r\n;;;\r\n\r\nTEAM;Project;Service_Account;Environments;\r\nBüro;api;ci;prod,dev;\r\n;;;\r\n",
                5,
            ),
            ("Project\n\n\tproject\tteam\tserviceAccount\tenvironments\n\n\t api \tBüro\tci\t\"prod\ndev\"", 5),
            ("```csv\nproject,team,environments,service account\napi,Bü\0ro,prod;dev,ci\n```", 3),
            ("sep=|\rproject|name|team|environments|service account\r# ours\rapi|-|Büro|prod dev|ci", 4),
            ("Service,team,environments,service account\napi,Büro,prod and dev,ci", 2),
            ("project, team, environments, service account\napi, Büro, \"prod, dev\", ci", 2),
            ("project,team,environment,service account\napi,Büro,prod\nAPI,,dev,ci", 2),
        ] {
            let expected = Row {
                number,
                project: "api".into(),
                name: String::new(),
                team: "Büro".into(),
                environments: vec!["prod".into(), "dev".into()],
                service_account: "ci".into(),
            };
            assert_eq!(read(text), Ok(ProjectList { rows: vec![expected], ignored_columns: Vec::new() }), "{text}");
        }
    }

    #[test]
    fn list_that_could_be_misread_is_refused_with_its_row() {
        let too_long = format!("project\n{}", "api\n".repeat(MAX_ROWS + 1));
        for (text, expected) in [
            ("api,Payments", "needs a header row"),
            ("project,team,Team\napi,A,B", "row 1 has the column `Team` twice"),
            ("project,environments\n\napi,prod,dev", "row 3 has more cells"),
            ("project,environments\napi,\"prod\nweb,dev", "row 2 has a quote"),
            ("project,notes\napi,\"ours\nweb,theirs", "row 2 has a quote"),
            ("project,team\napi,A\napi,B", "row 3 has `B` for api"),
            ("project,team\n,A", "row 2 has no project"),
            ("PK\u{3}\u{4}\0\0", "Save it as CSV"),
            (&too_long, "row 2002"),
        ] {
            let message = read(text).unwrap_err();
            assert!(message.contains(expected), "{message}");
        }
    }
}
