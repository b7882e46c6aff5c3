//! Renders an email as plain text.

use super::sheet::{Item, PRODUCT, Sheet};

/// Renders the email with `\n` line endings.
pub(super) fn render(sheet: &Sheet) -> String {
    let mut parts = Vec::new();
    if let Some(hazard) = sheet.hazard {
        parts.push(format!("*** {hazard} ***"));
    }
    parts.push(sheet.title.clone());
    parts.push(match &sheet.why {
        Some(why) => format!("{}\n{why}", sheet.says),
        None => sheet.says.clone(),
    });
    parts.extend(sheet.quote.as_deref().map(|quote| indented(quote, "> ")));
    if !sheet.facts.is_empty() {
        let width = sheet.facts.iter().map(|(label, _)| label.len()).max().unwrap_or_default() + 2;
        let pad = " ".repeat(width);
        let fact = |(label, fact): &(&str, String)| {
            format!("{:width$}{}", format!("{label}:"), fact.lines().collect::<Vec<_>>().join(&format!("\n{pad}")))
        };
        parts.push(sheet.facts.iter().map(fact).collect::<Vec<_>>().join("\n"));
    }
    parts.extend(sheet.items.iter().map(item));
    if sheet.more > 0 {
        parts.push(t!(email.and_more, count = sheet.more));
    }
    let (label, url) = &sheet.link;
    parts.push(format!("{label}: {url}"));
    let from = sheet
        .from
        .as_ref()
        .map_or_else(|| PRODUCT.to_owned(), |name| t!(email.sender, organization = name, product = PRODUCT));
    let settings = sheet.settings.as_ref().map(|(label, url)| format!("\n{label}: {url}")).unwrap_or_default();
    parts.push(format!("-- \n{from}. {}{settings}", sheet.because));
    format!("{}\n", parts.join("\n\n"))
}

fn item(item: &Item) -> String {
    let below = [&item.says].into_iter().chain(&item.lines).chain([&item.url]);
    let below: String = below.map(|line| format!("\n  {line}")).collect();
    format!("{}{below}", item.title)
}

fn indented(text: &str, with: &str) -> String {
    text.lines().map(|line| format!("{with}{line}")).collect::<Vec<_>>().join("\n")
}
