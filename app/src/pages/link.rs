//! Builds links with a query string.

/// Appends the query parameters to `path`, skipping missing and empty values.
pub fn link(path: &str, query: &[(&str, Option<&str>)]) -> String {
    let mut parts = form_urlencoded::Serializer::new(String::new());
    for (name, value) in query {
        if let Some(value) = value.filter(|value| !value.is_empty()) {
            parts.append_pair(name, value);
        }
    }
    match parts.finish() {
        query if query.is_empty() => path.to_owned(),
        query => format!("{path}?{query}"),
    }
}

#[cfg(test)]
mod tests {
    use super::link;

    #[test]
    fn empty_parameters_are_skipped_and_values_are_encoded() {
        assert_eq!(link("/audit", &[("actor", None), ("kind", Some(""))]), "/audit");
        assert_eq!(link("/audit", &[("q", Some("a&b c")), ("after", Some("7"))]), "/audit?q=a%26b+c&after=7");
    }
}
