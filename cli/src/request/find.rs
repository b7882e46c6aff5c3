//! Resolves a request from its number, id or URL.

use crate::client::{CliFailure, Client};
use crate::output::{YELLOW, sanitize};
use governance::ids::RequestId;
use governance::wire::Page;
use governance::wire::requests::{RequestView, RequestWithContext};
use std::io::{self, Write};
use std::str::FromStr;

/// A request as the user identifies it on the command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestSelector {
    Id(RequestId),
    Number(u64),
}

impl FromStr for RequestSelector {
    type Err = &'static str;
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim().trim_end_matches('/');
        if let Ok(number) = text.trim_start_matches('#').parse() {
            return Ok(Self::Number(number));
        }
        let last = text.rsplit('/').next().unwrap_or(text);
        last.parse().map(Self::Id).map_err(|_| t!(requests.bad_reference))
    }
}

/// Returns the request's id. A number is looked up on the server.
pub fn resolve_request_id(client: &Client, selector: RequestSelector) -> Result<RequestId, CliFailure> {
    let number = match selector {
        RequestSelector::Id(id) => return Ok(id),
        RequestSelector::Number(number) => number,
    };
    let page = list_without_approvers(client, &[("number", &number.to_string())])?;
    let found = page.items.first().map(|request| request.id);
    found.ok_or_else(|| CliFailure::InvalidInput(t!(requests.not_found, number)))
}

/// Fetches a page of requests without the `eligible` field, which can list thousands of members.
pub fn list_without_approvers(client: &Client, query: &[(&str, &str)]) -> Result<Page<RequestWithContext>, CliFailure> {
    let mut without_eligible = query.to_vec();
    without_eligible.push(("eligible", "false"));
    client.get("/requests", &without_eligible)
}

/// Prints a warning for each name in a list's filters that the server doesn't know.
pub fn warn_of_unknown_names(client: &Client, query: &[(&str, &str)], err: &mut dyn Write) -> io::Result<()> {
    let is_name = |field: &str| ["requester", "project", "environment", "cluster", "policy"].contains(&field);
    let mut names: Vec<_> = query.iter().copied().filter(|(field, _)| is_name(field)).collect();
    if names.is_empty() {
        return Ok(());
    }
    names.extend([("strict", "true"), ("status", "pending"), ("limit", "1")]);
    let Err(CliFailure::Refused(problem)) = client.get::<Page<RequestView>>("/requests", &names) else { return Ok(()) };
    for error in problem.errors.iter().filter(|error| is_name(&error.field)) {
        writeln!(err, "{YELLOW}{}{YELLOW:#}: --{}: {}", t!(common.warning), error.field, sanitize(&error.message))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selector_parses_a_number_an_id_or_a_url() {
        let id = "01900000-0000-7000-8000-000000000042";
        let by_id = Ok(RequestSelector::Id(id.parse().unwrap()));
        assert_eq!(id.parse::<RequestSelector>(), by_id);
        assert_eq!(format!("https://countersign.example.com/approvals/{id}/").parse::<RequestSelector>(), by_id);
        assert_eq!("#42".parse::<RequestSelector>(), Ok(RequestSelector::Number(42)));
        assert_eq!(" 42 ".parse::<RequestSelector>(), Ok(RequestSelector::Number(42)));
        assert!("api".parse::<RequestSelector>().is_err() && "".parse::<RequestSelector>().is_err());
    }
}
