//! Renders the manual's code blocks, in the colours of payloads.

use governance::payloads::payload::quoted_string_end;
use html_escape::encode_double_quoted_attribute as escape;
use reader::Language;

use crate::components::payload::syntax::{BlockScalarTracker, SyntaxToken, SyntaxTokenKind, tokenize};

/// Starts a command in a `console` block. Its other lines are output.
const PROMPT: &str = "$ ";

/// Returns the block's HTML, with a button that copies it. Of a `console` block, that copies only the commands.
pub fn render(language: &str, text: &str) -> String {
    let mut html = String::new();
    let mut commands = String::new();
    let mut scalars = BlockScalarTracker::default();
    for line in text.lines() {
        match language {
            "yaml" => write_line(line, &tokenize(Language::Yaml, line, scalars.advance(line)), &mut html),
            "json" | "jsonl" => write_line(line, &tokenize(Language::Json, line, false), &mut html),
            "sh" | "bash" | "dockerfile" | "ini" | "nginx" | "apache" | "caddy" | "haproxy" | "python" => {
                write_line(line, &script_tokens(line, "#"), &mut html)
            }
            "js" => write_line(line, &script_tokens(line, "//"), &mut html),
            "console" => write_console_line(line, &mut commands, &mut html),
            _ => write_line(line, &[], &mut html),
        }
        html.push('\n');
    }
    let copied =
        if commands.is_empty() { String::new() } else { format!(r#" text="{}""#, escape(commands.trim_end())) };
    let code = format!(r#"<pre class="code" tabindex="0"><code>{html}</code></pre>"#);
    let button = concat!(
        r#"<button type="button" class="btn btn-secondary btn-sm" disabled><span>"#,
        t!(manual.copy_code),
        r#"</span></button><span class="sr-only" role="status"></span>"#
    );
    format!(r#"<copy-button class="manual-code"{copied}>{code}{button}</copy-button>"#)
}

fn write_console_line(line: &str, commands: &mut String, html: &mut String) {
    let command = if let Some(command) = line.strip_prefix(PROMPT) {
        write_span("prompt", PROMPT, html);
        command
    } else if commands.ends_with("\\\n") {
        line
    } else {
        return write_span("output", line, html);
    };
    write_line(command, &script_tokens(command, "#"), html);
    commands.extend([command, "\n"]);
}

fn write_line(line: &str, tokens: &[SyntaxToken], html: &mut String) {
    let mut written = 0;
    for SyntaxToken { range, kind } in tokens {
        html.push_str(&escape(&line[written..range.start]));
        write_span(kind.class(), &line[range.clone()], html);
        written = range.end;
    }
    html.push_str(&escape(&line[written..]));
}

fn write_span(class: &str, text: &str, html: &mut String) {
    html.push_str(&format!(r#"<span class="{class}">{}</span>"#, escape(text)));
}

/// Finds the comments, quoted texts, flags and variables.
fn script_tokens(line: &str, comment_mark: &str) -> Vec<SyntaxToken> {
    let mut tokens: Vec<SyntaxToken> = Vec::new();
    for (at, letter) in line.char_indices() {
        if tokens.last().is_some_and(|token| at < token.range.end) {
            continue;
        }
        let starts_word = at == 0 || line[..at].ends_with(' ');
        let find = |is_end: fn(char) -> bool| line[at + 1..].find(is_end).map(|length| at + 1 + length);
        let (end, kind) = match letter {
            _ if starts_word && line[at..].starts_with(comment_mark) => (None, SyntaxTokenKind::Comment),
            '-' if starts_word => (find(|next| next == ' ' || next == '='), SyntaxTokenKind::Key),
            '$' => (find(|next| !next.is_alphanumeric() && next != '_'), SyntaxTokenKind::Keyword),
            '\'' => (find(|next| next == '\'').map(|quote| quote + 1), SyntaxTokenKind::Text),
            '"' => (Some(quoted_string_end(line, at)), SyntaxTokenKind::Text),
            _ => continue,
        };
        tokens.push(SyntaxToken { range: at..end.unwrap_or(line.len()), kind });
    }
    tokens
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_is_coloured_and_escaped() {
        for (language, text, expected) in [
            ("yaml", "a: 1", r#"<span class="k">a</span>: <span class="n">1</span>"#),
            ("sh", "a-b --c='# <d>' é", r#"a-b <span class="k">--c</span>=<span class="s">'# &lt;d&gt;'</span> é"#),
            ("sh", "$A/b # c", r#"<span class="w">$A</span>/b <span class="c"># c</span>"#),
            ("js", "f('a'); // b's", r#"f(<span class="s">'a'</span>); <span class="c">// b's</span>"#),
            ("text", "a: <1>", "a: &lt;1&gt;"),
        ] {
            let html = render(language, text);
            assert!(html.contains(&format!("<code>{expected}\n</code>")), "{html}");
        }
    }

    #[test]
    fn only_the_commands_of_a_transcript_are_copied() {
        let html = render("console", "$ one \\\n  two\n#1 is done\n$ three\n");
        assert!(html.contains("text=\"one \\\n  two\nthree\""), "{html}");
        assert!(html.contains(r#"<span class="output">#1 is done</span>"#), "{html}");
    }
}
