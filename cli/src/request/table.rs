//! Prints requests as a table.

use super::human::{state_colour, state_word};
use crate::output::{BOLD, DIM, RED, format_duration};
use crate::table::{self, Cell};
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
        let gist = comparison.filter(|_| request.reason.is_empty()).map(|found| found.gist());
        [
            Cell::new(&format!("#{}", request.number), 20).styled(BOLD),
            Cell::new(state, 20).styled(state_colour(request.state)),
            Cell::new(request.action.key(), 30),
            Cell::new(&request.target.name, 36),
            Cell::new(&request.requester.name, 18),
            Cell::new(&age, 10).styled(DIM),
            Cell::new(&marks(request).join(", "), 40).styled(RED),
            Cell::new(gist.as_ref().unwrap_or(&request.reason), 40),
        ]
    };
    let titles = [
        t!(columns.number),
        t!(columns.state),
        t!(columns.action),
        t!(columns.target),
        t!(columns.requester),
        t!(columns.age),
        t!(columns.marks),
        t!(columns.reason),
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
