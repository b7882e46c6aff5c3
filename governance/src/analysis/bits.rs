//! A bit set. The request space has a few thousand moments and targets, and all coverage queries are unions,
//! differences and subset tests.

/// A set of indexes below a fixed length.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Bits {
    words: Vec<u64>,
}

const WIDTH: usize = u64::BITS as usize;

impl Bits {
    pub(super) fn none(length: usize) -> Self {
        Self { words: vec![0; length.div_ceil(WIDTH)] }
    }

    /// Builds the set of indexes below `length` for which `predicate` is true.
    pub(super) fn of(length: usize, holds: impl Fn(usize) -> bool) -> Self {
        let mut bits = Self::none(length);
        for number in (0..length).filter(|number| holds(*number)) {
            bits.words[number / WIDTH] |= 1 << (number % WIDTH);
        }
        bits
    }

    pub(super) fn holds(&self, number: usize) -> bool {
        self.words[number / WIDTH] & (1 << (number % WIDTH)) != 0
    }

    pub(super) fn or(&self, other: &Self) -> Self {
        self.with(other, |a, b| a | b)
    }

    pub(super) fn and(&self, other: &Self) -> Self {
        self.with(other, |a, b| a & b)
    }

    pub(super) fn without(&self, other: &Self) -> Self {
        self.with(other, |a, b| a & !b)
    }

    fn with(&self, other: &Self, join: impl Fn(u64, u64) -> u64) -> Self {
        Self { words: self.words.iter().zip(&other.words).map(|(a, b)| join(*a, *b)).collect() }
    }

    /// Iterates over the indexes in ascending order.
    pub(super) fn iter(&self) -> impl Iterator<Item = usize> {
        self.words.iter().enumerate().flat_map(|(index, word)| {
            (0..WIDTH).filter(move |bit| word & (1 << bit) != 0).map(move |bit| index * WIDTH + bit)
        })
    }

    /// Returns the smallest index.
    pub(super) fn first(&self) -> Option<usize> {
        let index = self.words.iter().position(|word| *word != 0)?;
        Some(index * WIDTH + self.words[index].trailing_zeros() as usize)
    }
}
