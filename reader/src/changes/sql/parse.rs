//! Hands a piece of a script to the parser, within limits.

use sqlparser::parser::Parser;
use sqlparser::tokenizer::Token as ParsedToken;

use super::spelling::Speller;
use super::tokens::{Dialect, Token};

/// The parser builds `a + b + c` as a tree whose depth is its length, and dropping that tree recurses.
const MAX_TREE_DEPTH: usize = 3_000;
const MAX_RECURSION: usize = 50;

/// A parser whose position is an index into the piece's own tokens.
pub(super) struct PieceParser<'t, 'a> {
    pub parser: Parser<'static>,
    tokens: &'t [Token<'a>],
    /// For each token of the parser, its index in `tokens`.
    indexes: Vec<usize>,
}

impl<'t, 'a> PieceParser<'t, 'a> {
    /// Returns `None` if the piece is nested too deeply.
    pub fn new(tokens: &'t [Token<'a>], dialect: Dialect) -> Option<Self> {
        if !is_within_limits(tokens) {
            return None;
        }
        let (mut indexes, mut parsed, mut index) = (Vec::new(), Vec::new(), 0);
        let mut speller = Speller::new(dialect);
        while let Some(token) = tokens.get(index) {
            let (length, words) = speller.respell(tokens, index).unwrap_or((0, &[]));
            parsed.extend(words.iter().map(|word| ParsedToken::make_keyword(word)));
            parsed.extend((length == 0).then(|| token.parsed.clone()));
            indexes.resize(parsed.len(), index);
            index += length.max(1);
        }
        let parser = Parser::new(dialect.grammar()).with_recursion_limit(MAX_RECURSION).with_tokens(parsed);
        Some(Self { parser, tokens, indexes })
    }

    pub fn position(&self) -> usize {
        self.indexes.get(self.parser.index()).copied().unwrap_or(self.tokens.len())
    }

    pub fn seek(&mut self, position: usize) {
        let index = self.indexes.partition_point(|index| *index < position);
        (index..self.parser.index()).for_each(|_| self.parser.prev_token());
        (self.parser.index()..index).for_each(|_| self.parser.advance_token());
    }
}

fn is_within_limits(tokens: &[Token<'_>]) -> bool {
    // For each open parenthesis: the length of its current item, and the deepest tree in it so far.
    let mut open = vec![(0, 0)];
    let mut set_operators = 0;
    for token in tokens {
        let closed = if token.is(&[")", "]"]) && open.len() > 1 { open.pop() } else { None };
        let Some((length, deepest)) = open.last_mut() else { return false };
        *length = if token.is(&[","]) { 0 } else { *length + 1 + closed.map_or(0, |(_, inner)| inner) };
        *deepest = (*length).max(*deepest);
        set_operators += usize::from(token.is(&["union", "except", "intersect", "minus"]));
        if *deepest + set_operators > MAX_TREE_DEPTH || open.len() > MAX_RECURSION {
            return false;
        }
        open.extend(token.is(&["(", "["]).then_some((0, 0)));
    }
    true
}
