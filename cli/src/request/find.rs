//! Resolves a request from its number, id or URL.

use crate::client::{Client, Failure};
use governance::ids::RequestId;
use governance::wire::Page;
use governance::wire::requests::RequestView;
use std::str::FromStr;

/// A request as the user identifies it on the command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Named {
    Id(RequestId),
    Number(u64),
}

impl FromStr for Named {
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
pub fn find(client: &Client, named: Named) -> Result<RequestId, Failure> {
    let number = match named {
        Named::Id(id) => return Ok(id),
        Named::Number(number) => number,
    };
    let page = list_without_approvers(client, &[("number", &number.to_string())])?;
    let found = page.items.first().map(|request| request.id);
    found.ok_or_else(|| Failure::Unusable(t!(requests.not_found, number)))
}

/// Fetches a page of requests without the `eligible` field, which can list thousands of members.
pub fn list_without_approvers(client: &Client, query: &[(&str, &str)]) -> Result<Page<RequestView>, Failure> {
    let mut counting = query.to_vec();
    counting.push(("eligible", "false"));
    match client.get("/requests", &counting) {
        // Servers up to 0.2.0 don't know the parameter.
        Err(Failure::Refused(problem)) if problem.errors.iter().any(|error| error.field == "eligible") => {
            client.get("/requests", query)
        }
        answer => answer,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_named_by_its_number_its_id_or_its_address() {
        let id = "01900000-0000-7000-8000-000000000042";
        let by_id = Ok(Named::Id(id.parse().unwrap()));
        assert_eq!(id.parse::<Named>(), by_id);
        assert_eq!(format!("https://countersign.example.com/approvals/{id}/").parse::<Named>(), by_id);
        assert_eq!("#42".parse::<Named>(), Ok(Named::Number(42)));
        assert_eq!(" 42 ".parse::<Named>(), Ok(Named::Number(42)));
        assert!("api".parse::<Named>().is_err() && "".parse::<Named>().is_err());
    }
}
