//! Which action follows a timer in a position, or an answer to a question, and where it leads.

use crate::automaton::Timer;

/// No timer, action or edge has this number.
const NONE: u32 = u32::MAX;
/// Edges of a position that are at hand, by the number of their timer: one line of the cache.
const WAYS: usize = 4;

#[derive(Clone, Copy, Debug)]
pub struct Edge {
    timer: u32,
    /// The next edge of this position whose timer has the same way.
    sibling: u32,
    /// None that exists where nobody has been here.
    pub action: u32,
    /// The position after the step; after a question the edge of its first answer.
    pub next: u32,
}

const UNKNOWN: Edge = Edge {
    timer: NONE,
    sibling: NONE,
    action: NONE,
    next: NONE,
};

#[derive(Clone, Copy)]
#[repr(align(64))]
struct Row([Edge; WAYS]);

/// Where an edge is.
#[derive(Clone, Copy, Debug)]
pub enum Place {
    AtHand(u32, usize),
    Further(u32),
}

#[derive(Default)]
pub struct Graph {
    positions: Vec<Row>,
    further: Vec<Edge>,
}

impl Graph {
    pub fn add_position(&mut self) {
        self.positions.push(Row([UNKNOWN; WAYS]));
    }

    /// The first of so many new edges in a row.
    pub fn add_edges(&mut self, count: usize) -> u32 {
        let first = self.further.len();
        self.further.resize(first + count, UNKNOWN);
        first as u32
    }

    #[inline(always)]
    pub fn find(&self, position: u32, timer: Timer) -> Option<&Edge> {
        let mut edge = &self.positions.get(position as usize)?.0[timer.0 as usize % WAYS];
        while edge.timer != timer.0 {
            edge = self.further.get(edge.sibling as usize)?;
        }
        Some(edge)
    }

    /// The same, and a new one where there is none. It comes last, as what is seen late is rare.
    #[inline]
    pub fn place(&mut self, position: u32, timer: Timer) -> Place {
        let mut place = Place::AtHand(position, timer.0 as usize % WAYS);
        loop {
            let edge = *self.at(place);
            if edge.timer == timer.0 {
                return place;
            } else if edge.timer == NONE {
                self.at(place).timer = timer.0;
            } else if edge.sibling == NONE {
                self.at(place).sibling = self.add_edges(1);
            } else {
                place = Place::Further(edge.sibling);
            }
        }
    }

    #[inline]
    pub fn at(&mut self, place: Place) -> &mut Edge {
        match place {
            Place::AtHand(position, way) => &mut self.positions[position as usize].0[way],
            Place::Further(index) => &mut self.further[index as usize],
        }
    }

    pub fn bytes(&self) -> usize {
        size_of_val(&self.positions[..]) + size_of_val(&self.further[..])
    }
}
