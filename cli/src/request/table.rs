//! Prints requests as a table.

use super::human::{state_colour, state_word};
use crate::output::{BOLD, DIM, RED, format_duration};
use crate::table::{self, Cell, Fit};
use governance::Timestamp;
use governance::wire::requests::RequestWithContext;
use std::io::{self, Write};

/// Leaves out the state if all requests are pending.
pub fn print_table(requests: &[RequestWithContext], now: Option<Timestamp>, out: &mut dyn Write) -> io::Result<()> {
    let has_states = requests.iter().any(|request| request.state != governance::StateName::Pending);
    let row = |request: &RequestWithContext| {
        let comparison = request.context.comparison.as_ref();
        let state = if has_states { state_word(request.state) } else { "" };
        let age = now.and_then(|now| (now - request.created_at).to_std().ok()).map(format_duration).unwrap_or_default();
        // The largest unit is enough.
        let age = Vec::from_iter(age.split(' ').take(2)).join(" ");
        let reason = match comparison {
            Some(comparison) if request.reason.is_empty() => comparison.gist(),
            _ => request.reason.clone(),
        };
        [
            Cell::new(&format!("#{}", request.number)).styled(BOLD),
            Cell::new(state).styled(state_colour(request.state)),
            Cell::new(request.action.key()),
            Cell::new(&request.target.name),
            Cell::new(&marks(request).join(", ")).styled(RED),
            Cell::new(&reason),
            Cell::new(&request.requester.name),
            Cell::new(&age).styled(DIM),
        ]
    };
    let titles = [
        (t!(columns.number), Fit::Whole),
        (t!(columns.state), Fit::Whole),
        (t!(columns.action), Fit::Cut(18)),
        (t!(columns.target), Fit::Cut(60)),
        (t!(columns.marks), Fit::Cut(32)),
        (t!(columns.reason), Fit::Optional(16)),
        (t!(columns.requester), Fit::Optional(10)),
        (t!(columns.age), Fit::Optional(10)),
    ];
    table::print(titles, &Vec::from_iter(requests.iter().map(row)), out)
}

/// Returns what deserves a second look.
fn marks(request: &RequestWithContext) -> Vec<String> {
    let comparison = request.context.comparison.as_ref();
    let dangers = comparison.map_or(request.payload.dangers, |found| found.shown_summary().dangers);
    let mut marks = Vec::from_iter(dangers.words().iter().map(ToString::to_string));
    marks.extend(request.context.unclear.then(|| t!(requests.unclear).to_owned()));
    marks.extend(request.bypass.as_ref().map(|_| t!(columns.break_glass).to_owned()));
    marks.extend(request.superseded_by.as_ref().map(|newer| t!(columns.replaced, number = newer.number)));
    marks
}
