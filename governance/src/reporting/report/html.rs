//! Writes a report as one self-contained HTML file. It looks like the page, and ends with a table of all requests.

use super::{Group, Line, Overview, Report, Section, Share};
use crate::support::markdown;
use crate::support::visible::{one_line, sanitize};
use std::io::{self, Write};

impl Report {
    pub(super) fn write_html(&self, out: &mut impl Write) -> io::Result<()> {
        let title = escape_html(&self.title());
        writeln!(out, "{}<title>{title}</title>\n<h1>{title}</h1>", include_str!("head.html"))?;
        for warning in self.warnings.iter().chain(&self.left_out) {
            writeln!(out, "<p class=\"notice\">{}</p>", escape_html(warning))?;
        }
        if let Some(failure) = self.failure() {
            writeln!(out, "<p class=\"notice broken\">{}</p>", escape_html(&failure))?;
        }
        if let Some(overview) = self.overview() {
            write_summary(&overview, out)?;
            overview.groups.into_iter().try_for_each(|group| self.write_group(group, out))?;
        }
        for section in self.access_section().into_iter().chain(self.weaker_section()) {
            write_section(section, "table", out)?;
        }
        let terms =
            self.scope().into_iter().map(|(term, value)| format!("<dt>{term}</dt><dd>{}</dd>", escape_html(&value)));
        writeln!(out, "<h2>{}</h2>\n<dl>{}</dl>", t!(report.scope_title), terms.collect::<String>())?;
        let (heading, limits) = self.limits();
        writeln!(out, "<h2>{heading}</h2>\n<ul>{}</ul>", elements("li", &limits))?;
        if !self.requests.is_empty() {
            write_section(self.appendix(), "table wide", out)?;
        }
        writeln!(out, "</html>")
    }

    fn write_group(&self, mut group: Group, out: &mut impl Write) -> io::Result<()> {
        writeln!(out, "<h2 class=\"group\">{}</h2>\n<ol class=\"lines\">", group.title)?;
        group.lines.try_for_each(|line| self.write_line(&line, out))?;
        writeln!(out, "</ol>")
    }

    fn write_line(&self, line: &Line, out: &mut impl Write) -> io::Result<()> {
        let title = escape_html(&one_line(&markdown::plain(&line.title), Line::MAX_TITLE_CHARS));
        let result = if line.has_failed {
            format!(" <span class=\"badge failed\">{}</span>", t!(report.failed))
        } else if line.lacks_result {
            format!(" <span class=\"badge\">{}</span>", t!(report.no_result))
        } else {
            String::new()
        };
        write!(out, "<li class=\"{}\">", line.standing.into_str())?;
        write!(out, "<span class=\"badge\">{}</span>", line.standing.badge())?;
        write!(out, "<p><b>{title}</b>{result}<small>{}</small></p>", escape_html(&line.about))?;
        write!(out, "<p class=\"why\">{}<small>{}</small></p>", escape_html(&line.why), escape_html(&line.why_detail))?;
        write!(out, "<small>{}</small>", self.time(line.at))?;
        if !line.explanation.is_empty() {
            write!(out, "<p class=\"explanation\">{}</p>", escape_html(&line.explanation))?;
        }
        writeln!(out, "</li>")
    }
}

fn write_summary(overview: &Overview, out: &mut impl Write) -> io::Result<()> {
    let Overview { figure, caption, notes, shares, is_cell_one_change, .. } = overview;
    let cell = |share: &Share| format!("<i class=\"{}\"></i>", share.standing.into_str());
    let bar = String::from_iter(shares.iter().map(|share| cell(share).repeat(share.cells)));
    let describe =
        |share: &Share| format!("<li>{} <b>{}</b> {}</li>", cell(share), share.count, share.standing.legend());
    let legend = String::from_iter(shares.iter().map(describe));
    let class = if *is_cell_one_change { "bar counted" } else { "bar" };
    writeln!(out, "<div class=\"summary\"><small>{}</small>", t!(report.log_intact))?;
    writeln!(out, "<p><strong>{figure}</strong> {caption}</p>")?;
    writeln!(out, "<div class=\"{class}\">{bar}</div>\n<ul class=\"legend\">{legend}</ul>")?;
    writeln!(out, "{}</div>", elements("p", notes))
}

fn write_section(section: Section, class: &str, out: &mut impl Write) -> io::Result<()> {
    let Section { title, description, columns, count, mut rows } = section;
    writeln!(out, "<h2>{title}: {count}</h2>")?;
    if !description.is_empty() {
        writeln!(out, "<p>{description}</p>")?;
    }
    writeln!(out, "<div class=\"{class}\"><table><thead><tr>{}</tr></thead>", elements("th", &columns))?;
    rows.try_for_each(|(cells, _)| writeln!(out, "<tr>{}</tr>", elements("td", &cells)))?;
    writeln!(out, "</table></div>")
}

fn elements(tag: &str, texts: &[impl AsRef<str>]) -> String {
    texts.iter().map(|text| format!("<{tag}>{}</{tag}>", escape_html(text.as_ref()))).collect()
}

/// Escapes the content of an element. No attribute holds text from the log.
fn escape_html(text: &str) -> String {
    html_escape::encode_text(&sanitize(text)).into_owned()
}
