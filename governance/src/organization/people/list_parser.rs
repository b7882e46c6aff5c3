//! Parses typed or pasted lists of people.

/// Splits a list of people at line breaks, commas and semicolons. Entries in the format of mail clients (`Name
/// <a@example.com>; …`) are reduced to the address.
pub fn parse_people_list(text: &str) -> Vec<String> {
    let mut people = Vec::new();
    for line in text.lines() {
        let parts = split_unquoted(line, ';');
        // Mail clients that separate people with semicolons don't quote names such as `Okafor, Ana`.
        let is_one_person =
            |part: &str| parts.len() > 1 && part.matches('@').count() == 1 && extract_email(part).is_some();
        for part in &parts {
            let entries = if is_one_person(part) { vec![*part] } else { split_unquoted(part, ',') };
            people.extend(entries.into_iter().flat_map(split_addresses));
        }
    }
    people
}

/// Like [`parse_people_list`], for a list of addresses. Returns each once, in lowercase. An entry that is no address stays,
/// so that validation can name it.
pub fn parse_addresses(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for line in text.lines() {
        let entries = parse_people_list(line);
        let has_names = line.contains('<');
        // In `Okafor, Ana <ana@example.com>`, the text before the comma is part of the name.
        let is_surname =
            |index: usize, entry: &str| !entry.contains(['@', '.']) && has_names && index + 1 < entries.len();
        let kept = entries.iter().enumerate().filter(|(index, entry)| !is_surname(*index, entry));
        found.extend(kept.map(|(_, entry)| entry.trim_start_matches("mailto:").to_lowercase()));
    }
    let mut seen = std::collections::BTreeSet::new();
    found.retain(|address| seen.insert(address.clone()));
    found
}

/// Extracts the address from `Name <a@example.com>`.
pub(super) fn extract_email(text: &str) -> Option<&str> {
    let (_, address) = text.trim().strip_suffix('>')?.rsplit_once('<')?;
    Some(address.trim()).filter(|address| address.contains('@'))
}

/// Splits at separators that aren't inside quotes.
fn split_unquoted(text: &str, separator: char) -> Vec<&str> {
    let (mut parts, mut start, mut quoted) = (Vec::new(), 0, false);
    for (at, character) in text.char_indices() {
        if character == '"' {
            quoted = !quoted && text[at + 1..].contains('"');
        } else if character == separator && !quoted {
            parts.push(&text[start..at]);
            start = at + separator.len_utf8();
        }
    }
    parts.push(&text[start..]);
    parts
}

/// Returns the people in a text without separators. A single-line field turns pasted line breaks into spaces, so the
/// text can hold several addresses. Otherwise the whole text is one name.
fn split_addresses(text: &str) -> Vec<String> {
    let named = text.split_inclusive('>').map(|part| extract_email(part).unwrap_or_else(|| part.trim()));
    let named: Vec<&str> = named.filter(|part| !part.is_empty()).collect();
    let several = named.iter().all(|part| part.split_whitespace().all(|word| word.contains('@')));
    if several {
        return named.into_iter().flat_map(str::split_whitespace).map(str::to_owned).collect();
    }
    vec![text.trim().to_owned()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_lose_their_names_and_repeats_but_typos_stay() {
        let list = "Okafor, Ana <Ana@example.com>\n\"Bo, B\" <bo@example.com>; ana@example.com\ncy.example.com, Di <di@example.com>";
        assert_eq!(parse_addresses(list), ["ana@example.com", "bo@example.com", "cy.example.com", "di@example.com"]);
    }

    #[test]
    fn typed_and_pasted_list_formats_are_parsed() {
        for list in [
            "a@example.com, b@example.com",
            "a@example.com\r\nb@example.com\n",
            "a@example.com b@example.com",
            "a@example.com; b@example.com;",
            "Ana Okafor <a@example.com>; Lindqvist, Bo <b@example.com>",
            "\"Okafor, Ana\" <a@example.com>, Bo <b@example.com>",
            "Ana <a@example.com> Bo <b@example.com>",
        ] {
            assert_eq!(parse_people_list(list), ["a@example.com", "b@example.com"], "{list:?}");
        }
        assert!(parse_people_list(" ,;\n").is_empty());
    }

    #[test]
    fn no_entry_is_silently_dropped() {
        assert_eq!(parse_people_list("Ana Okafor, Bo"), ["Ana Okafor", "Bo"]);
        assert_eq!(parse_people_list("Lindqvist, Bo <b@example.com>"), ["Lindqvist", "b@example.com"]);
        assert_eq!(parse_people_list("Ana Okafor b@example.com"), ["Ana Okafor b@example.com"]);
        assert_eq!(parse_people_list("5 \" screws, <3"), ["5 \" screws", "<3"]);
    }
}
