//! The report at a glance: one figure, one bar, and one list in which each change stands once. The page and the HTML
//! file both show it.
//!
//! The list has a line for each request, and moves all but five of an entry's lines to the end of their group. A new
//! right that puts nothing in doubt is one line.

use super::entries::Entry;
use super::exceptions::Finding;
use super::lines::{Line, LineSource, Standing};
use super::{CheckResult, Report};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Up to this many changes, each has a cell of its own in the bar.
const MAX_CELLS: usize = 40;

/// An entry's further lines stand at the end of their group, so that they don't push other entries off the page.
const MAX_LINES_IN_PLACE: usize = 5;

pub struct Overview<'a> {
    /// Such as "5 of 19".
    pub figure: String,
    /// The words after the figure.
    pub caption: String,
    /// Sentences about what the figure doesn't count.
    pub notes: Vec<String>,
    /// The parts of the bar, in order. None is empty.
    pub shares: Vec<Share>,
    /// Whether each cell of the bar is one change.
    pub is_cell_one_change: bool,
    /// The parts of the list, in order. None is empty.
    pub groups: Vec<Group<'a>>,
}

/// The changes in production that have one standing.
#[derive(Debug)]
pub struct Share {
    pub standing: Standing,
    pub count: usize,
    /// Its width in the bar. Even one change among thousands has a cell.
    pub cells: usize,
}

pub struct Group<'a> {
    pub title: String,
    pub count: usize,
    pub lines: Box<dyn Iterator<Item = Line> + 'a>,
}

/// The findings of each request by its position, the worst first.
type RequestFindings<'a> = BTreeMap<usize, Vec<&'a Finding>>;

impl Report {
    /// Returns `None` if the log proves nothing. [`Self::failure`] then says why.
    pub fn overview(&self) -> Option<Overview<'_>> {
        if self.problem.is_some() {
            return None;
        }
        let findings = self.findings_by_request();
        let (unreviewed, reviewed) = self.split_entries();
        let (worse, milder) = unreviewed.split_at(unreviewed.partition_point(Entry::is_worse_than_overdue_review));
        let mut listed = BTreeSet::new();
        let mut runs = self.sources_of(worse, &findings, &mut listed);
        runs.extend(self.further_overdue_reviews().into_iter().map(|review| vec![LineSource::OverdueReview(review)]));
        runs.extend(self.sources_of(milder, &findings, &mut listed));
        let attention = join_runs(runs);

        let others = self.other_changes(&findings, &mut listed);
        let mut emergencies = join_runs(self.sources_of(reviewed, &findings, &mut listed));
        emergencies.retain(|source| !source.request().is_some_and(|request| request.is_only_role()));

        let is_change = |source: &&LineSource| source.request().is_some_and(|one| one.is_change_in_production());
        let changes = Vec::from_iter(attention.iter().chain(&others).filter(is_change));
        let total = changes.len();
        let shares = self.shares(&changes);
        let needy = total - others.len();
        let figure = if total == 0 { total.to_string() } else { t!(report.figure, count = needy, total) };
        let caption = match total {
            0 => t!(report.caption_empty).to_owned(),
            1 => t!(report.caption_of_one).to_owned(),
            _ => t!(report.caption, count = needy),
        };
        let notes = self.notes(attention.len() - needy);
        let others_title = match needy {
            0 => t!(report.changes_title).to_owned(),
            _ => t!(report.others_title, count = others.len()),
        };
        let mut groups = vec![
            self.group(t!(report.attention_title).to_owned(), attention),
            self.group(others_title, others),
            self.group(t!(report.reviewed_title).to_owned(), emergencies),
        ];
        groups.retain(|group| group.count > 0);
        Some(Overview { figure, caption, notes, shares, is_cell_one_change: total <= MAX_CELLS, groups })
    }

    fn findings_by_request(&self) -> RequestFindings<'_> {
        let mut by_request = RequestFindings::new();
        let entries = self.entries.iter().filter(|entry| !entry.is_routine_right());
        for position in entries.flat_map(|entry| &entry.findings) {
            let finding = &self.findings[*position];
            for request in finding.request_positions() {
                by_request.entry(*request).or_default().push(finding);
            }
        }
        by_request
    }

    fn request_source<'a>(&'a self, position: usize, findings: &RequestFindings<'a>) -> LineSource<'a> {
        LineSource::Request(&self.requests[position], findings.get(&position).cloned().unwrap_or_default())
    }

    /// Returns a run for each entry: its requests that aren't `listed` yet, or itself if it has no requests. A routine
    /// right is one line, too, because its changes stand among the approved ones.
    fn sources_of<'a>(
        &'a self,
        entries: &'a [Entry],
        findings: &RequestFindings<'a>,
        listed: &mut BTreeSet<usize>,
    ) -> Vec<Vec<LineSource<'a>>> {
        let mut runs = Vec::new();
        for entry in entries {
            if entry.is_routine_right() {
                runs.push(vec![LineSource::RoutineRight(entry)]);
                continue;
            }
            let positions = entry.findings.iter().flat_map(|position| self.findings[*position].request_positions());
            let positions = Vec::from_iter(positions.copied());
            if positions.is_empty() {
                runs.push(vec![LineSource::Entry(entry)]);
                continue;
            }
            let new = positions.into_iter().filter(|position| listed.insert(*position));
            runs.push(new.map(|position| self.request_source(position, findings)).collect());
        }
        runs
    }

    /// Returns the changes that aren't `listed` yet, the newest first.
    fn other_changes<'a>(
        &'a self,
        findings: &RequestFindings<'a>,
        listed: &mut BTreeSet<usize>,
    ) -> Vec<LineSource<'a>> {
        let mut positions = Vec::from_iter(0..self.requests.len());
        positions.retain(|position| self.requests[*position].is_change_in_production() && listed.insert(*position));
        positions.sort_by_key(|position| Reverse((self.requests[*position].ran_at, *position)));
        positions.into_iter().map(|position| self.request_source(position, findings)).collect()
    }

    fn shares(&self, changes: &[&LineSource]) -> Vec<Share> {
        let mut counts: BTreeMap<Standing, usize> = BTreeMap::new();
        for change in changes {
            // As in the verdict, break-glass that skipped only a freeze leaves a change approved.
            let is_approved = change.request().is_some_and(|request| self.is_approved_despite_break_glass(request));
            let standing = if is_approved { Standing::Approved } else { self.standing(change) };
            *counts.entry(standing).or_default() += 1;
        }
        let cells = |count: usize| (count * MAX_CELLS).div_ceil(changes.len().max(MAX_CELLS));
        counts.into_iter().map(|(standing, count)| Share { standing, count, cells: cells(count) }).collect()
    }

    /// `further` is the number of lines that need attention, and aren't changes in production.
    fn notes(&self, further: usize) -> Vec<String> {
        let older = self.count(CheckResult::NotCheckable);
        let notes = [
            (further > 0).then(|| t!(report.further_entries, count = further)),
            (older > 0).then(|| t!(report.verdict_older, count = older)),
        ];
        notes.into_iter().flatten().collect()
    }

    fn group<'a>(&'a self, title: String, sources: Vec<LineSource<'a>>) -> Group<'a> {
        Group { title, count: sources.len(), lines: Box::new(sources.into_iter().map(|source| self.line(&source))) }
    }
}

fn join_runs(runs: Vec<Vec<LineSource>>) -> Vec<LineSource> {
    let mut first = Vec::new();
    let mut repeats = Vec::new();
    for mut run in runs {
        repeats.extend(run.split_off(run.len().min(MAX_LINES_IN_PLACE)));
        first.extend(run);
    }
    first.extend(repeats);
    first
}
