//! From the text of an expression to its tree.

use super::{
    Comparison, Condition, CountExpression, Name, RESERVED, SetExpression, ShareExpression,
    SyntaxError,
};
use crate::scenario::syntax::{self, Grammar, Parsed, Token, single_or};

/// The valid forms of a count, for error messages.
const A_COUNT: &str =
    "count(set), votes(set), level(name), if(condition), min(a, b), max(a, b) or an integer";

/// Parses a condition, e.g. `any(vip & web)`.
pub fn parse_condition(text: &str) -> Result<Condition, SyntaxError> {
    Parser::parse(
        text,
        "the end of the condition, `and` or `or`",
        Parser::condition,
    )
}

/// Parses a set, e.g. `proc.nginx & node.up`.
pub fn parse_set(text: &str) -> Result<SetExpression, SyntaxError> {
    Parser::parse(text, "the end of the set, `&`, `|` or `-`", Parser::set)
}

/// Parses a share, e.g. `share(vip & web, vip)`.
pub fn parse_share(text: &str) -> Result<ShareExpression, SyntaxError> {
    Parser::parse(text, "the end of the share, or `*`", Parser::share)
}

/// Parses a count, e.g. `count(node.up)`.
pub fn parse_count(text: &str) -> Result<CountExpression, SyntaxError> {
    Parser::parse(text, "the end of the count", |parser| {
        parser.count("count(...)")
    })
}

/// The grammar of expressions.
struct Expression;

type Parser<'a> = syntax::Parser<'a, Expression>;

impl Grammar for Expression {
    const NOUN: &str = "expression";
    const MAX_DEPTH: usize = 64;
    const SYMBOLS: &[&str] = &[
        ">=", "<=", "==", "!=", ">", "<", "(", ")", "{", "}", ",", "&", "|", "-", "*", "+",
    ];
    const IN_WORDS: &[char] = &['_', '.'];
    const SPLIT_HELP: &str = "split it into named signals under [signals]";
    const UNCLOSED_HELP: Option<&str> = Some("unclosed bracket");

    fn help_for_character(first: char) -> Option<&'static str> {
        match first {
            '0'..='9' => None,
            '!' => Some("to negate a condition write `not`"),
            '=' => Some("to compare a count write `==`"),
            _ => Some("sets combine with &, | and -; conditions with and, or, not"),
        }
    }

    /// The operators of sets and of conditions are easily mixed up.
    fn help_for_token(token: &Token) -> Option<&'static str> {
        let help = match token {
            Token::Symbol("&") => {
                "conditions combine with `and`; `&` is for sets, inside any(...) and the like"
            }
            Token::Symbol("|") => {
                "conditions combine with `or`; `|` is for sets, inside any(...) and the like"
            }
            Token::Symbol("+") => {
                "`+` adds counts; write `|` for the union of sets, or `or` between conditions"
            }
            Token::Word(word) if word == "and" => "sets combine with `&`; `and` is for conditions",
            Token::Word(word) if word == "or" => "sets combine with `|`; `or` is for conditions",
            Token::Word(word) if word == "not" => "for the difference of two sets write `a - b`",
            Token::Word(word) if matches!(word.as_str(), "any" | "all" | "majority") => {
                "any(...), all(...) and majority(...) are conditions (true or false), not sets"
            }
            Token::Word(word) if matches!(word.to_lowercase().as_str(), "and" | "or" | "not") => {
                "write `and`, `or` and `not` in lower case"
            }
            _ => return None,
        };
        Some(help)
    }
}

impl Parser<'_> {
    /// `operand { operator operand }`, grouped from the left.
    fn chain<T>(
        &mut self,
        operator: &str,
        operand: fn(&mut Self) -> Parsed<T>,
        combine: fn(Box<T>, Box<T>) -> T,
    ) -> Parsed<T> {
        let mut left = operand(self)?;
        while self.accept(operator) {
            left = combine(Box::new(left), Box::new(operand(self)?));
        }
        Ok(left)
    }

    fn condition(&mut self) -> Parsed<Condition> {
        let parts = self.separated("or", Self::conjunction)?;
        Ok(single_or(parts, Condition::Or))
    }

    fn conjunction(&mut self) -> Parsed<Condition> {
        let parts = self.separated("and", Self::negation)?;
        Ok(single_or(parts, Condition::And))
    }

    fn negation(&mut self) -> Parsed<Condition> {
        if self.accept("not") {
            let inner = self.nested(Self::negation)?;
            return Ok(Condition::Not(Box::new(inner)));
        }
        if self.accept("(") {
            let inner = self.nested(Self::condition)?;
            self.expect(")")?;
            return Ok(inner);
        }
        self.test()
    }

    fn test(&mut self) -> Parsed<Condition> {
        let word = match self.peek() {
            Token::Word(word) => word.clone(),
            _ => String::new(),
        };
        match word.as_str() {
            "true" | "false" => {
                self.advance();
                Ok(Condition::Constant(word == "true"))
            }
            "any" => self.of_set().map(Condition::Any),
            "all" => self.of_set().map(Condition::All),
            "majority" => self.majority(),
            "covers" => self.of_groups(Condition::Covers),
            "grid" => self.of_groups(Condition::Grid),
            "hierarchical" => self.of_groups(Condition::Hierarchical),
            "tree" => self.of_set().map(Condition::Tree),
            "" | "count" | "votes" | "level" | "if" | "min" | "max" => self.comparison(),
            word if RESERVED.contains(&word) => {
                Err(self.unexpected("a condition such as any(...) or count(...) >= 2"))
            }
            _ => Err(SyntaxError {
                message: format!("`{word}` is a set of nodes where a condition is needed"),
                span: self.span(),
                help: Some(format!(
                    "write any({word}), all({word}), majority({word}) or count({word}) >= 1"
                )),
            }),
        }
    }

    fn of_set(&mut self) -> Parsed<SetExpression> {
        self.in_brackets(Self::set)
    }

    /// `majority(set)` or `majority(votes(set))`.
    fn majority(&mut self) -> Parsed<Condition> {
        self.in_brackets(|parser| match parser.peek() {
            Token::Word(word) if word == "votes" => parser.of_set().map(Condition::MostVotes),
            _ => parser.set().map(Condition::Majority),
        })
    }

    /// A set, then at least one group: `grid(node.up, column1, column2)`.
    fn of_groups(
        &mut self,
        rule: fn(SetExpression, Vec<SetExpression>) -> Condition,
    ) -> Parsed<Condition> {
        let (set, groups) = self.in_brackets(|parser| {
            let set = parser.set()?;
            parser.expect(",")?;
            Ok((set, parser.separated(",", Self::set)?))
        })?;
        Ok(rule(set, groups))
    }

    /// Skips the current keyword and parses its argument in brackets.
    fn in_brackets<T>(&mut self, rule: fn(&mut Self) -> Parsed<T>) -> Parsed<T> {
        self.advance();
        self.expect("(")?;
        let inner = self.nested(rule)?;
        self.expect(")")?;
        Ok(inner)
    }

    fn comparison(&mut self) -> Parsed<Condition> {
        let left = self.count("a condition such as any(...) or count(...) >= 2")?;
        let comparison = match self.peek() {
            Token::Symbol(">=") => Comparison::AtLeast,
            Token::Symbol(">") => Comparison::MoreThan,
            Token::Symbol("<=") => Comparison::AtMost,
            Token::Symbol("<") => Comparison::LessThan,
            Token::Symbol("==") => Comparison::Equal,
            Token::Symbol("!=") => Comparison::Different,
            _ => return Err(self.unexpected("a comparison (>=, >, <=, <, == or !=)")),
        };
        self.advance();
        let right = self.count("an integer or count(...)")?;
        Ok(Condition::Compare(left, comparison, right))
    }

    fn count(&mut self, wanted: &str) -> Parsed<CountExpression> {
        let mut parts = vec![self.product(wanted)?];
        loop {
            if self.accept("+") {
                parts.push(self.product(A_COUNT)?);
            } else if self.accept("-") {
                let before = Box::new(single_or(parts, CountExpression::Sum));
                let less = Box::new(self.product(A_COUNT)?);
                parts = vec![CountExpression::Difference(before, less)];
            } else {
                return Ok(single_or(parts, CountExpression::Sum));
            }
        }
    }

    fn product(&mut self, wanted: &str) -> Parsed<CountExpression> {
        let mut left = self.countable(wanted)?;
        while self.accept("*") {
            left = CountExpression::Product(Box::new(left), Box::new(self.countable(A_COUNT)?));
        }
        Ok(left)
    }

    fn countable(&mut self, wanted: &str) -> Parsed<CountExpression> {
        let span = self.span();
        match self.peek().clone() {
            Token::Number(value, _) if value.fract() == 0.0 && value < 1e6 => {
                self.advance();
                Ok(CountExpression::Number(value as u64, span))
            }
            Token::Word(word) if word == "count" => self.of_set().map(CountExpression::Count),
            Token::Word(word) if word == "votes" => self.of_set().map(CountExpression::Votes),
            Token::Word(word) if word == "level" => {
                self.in_brackets(Self::name).map(CountExpression::Level)
            }
            Token::Word(word) if word == "if" => {
                let condition = self.in_brackets(Self::condition)?;
                Ok(CountExpression::If(Box::new(condition)))
            }
            Token::Word(word) if word == "min" => {
                let (a, b) = self.pair(|parser| parser.count(A_COUNT))?;
                Ok(CountExpression::Least(Box::new(a), Box::new(b)))
            }
            Token::Word(word) if word == "max" => {
                let (a, b) = self.pair(|parser| parser.count(A_COUNT))?;
                Ok(CountExpression::Greatest(Box::new(a), Box::new(b)))
            }
            Token::Symbol("(") => {
                self.advance();
                let inner = self.nested(|parser| parser.count(A_COUNT))?;
                self.expect(")")?;
                Ok(inner)
            }
            Token::Number(..) => {
                let message = format!(
                    "a count must be an integer, not `{}`",
                    &self.text[self.span()]
                );
                Err(SyntaxError::new(
                    span,
                    message,
                    Some("write an integer below a million"),
                ))
            }
            _ => Err(self.unexpected(wanted)),
        }
    }

    fn share(&mut self) -> Parsed<ShareExpression> {
        let parts = self.separated("+", Self::share_product)?;
        Ok(single_or(parts, ShareExpression::Sum))
    }

    fn share_product(&mut self) -> Parsed<ShareExpression> {
        self.chain("*", Self::factor, ShareExpression::Product)
    }

    fn factor(&mut self) -> Parsed<ShareExpression> {
        let span = self.span();
        match self.peek().clone() {
            Token::Number(value, _) if (0.0..=1.0).contains(&value) => {
                self.advance();
                Ok(ShareExpression::Constant(value))
            }
            Token::Number(value, _) => Err(SyntaxError {
                message: format!("a share must be between 0 and 1, not {value}"),
                span,
                help: None,
            }),
            Token::Word(word) if word == "share" => {
                let (part, whole) = self.pair(Self::set)?;
                Ok(ShareExpression::Share(part, whole))
            }
            Token::Word(word) if word == "ratio" => {
                let (part, whole) = self.pair(|parser| parser.count(A_COUNT))?;
                Ok(ShareExpression::Ratio(part, whole))
            }
            Token::Word(word) if word == "min" => {
                let (a, b) = self.pair(Self::share)?;
                Ok(ShareExpression::Least(Box::new(a), Box::new(b)))
            }
            Token::Word(word) if word == "if" => {
                let condition = self.in_brackets(Self::condition)?;
                Ok(ShareExpression::If(Box::new(condition)))
            }
            _ => Err(self.unexpected(
                "share(part, whole), ratio(count, count), if(condition), min(a, b) or a number",
            )),
        }
    }

    fn pair<T>(&mut self, rule: fn(&mut Self) -> Parsed<T>) -> Parsed<(T, T)> {
        self.advance();
        self.expect("(")?;
        let first = self.nested(rule)?;
        self.expect(",")?;
        let second = self.nested(rule)?;
        self.expect(")")?;
        Ok((first, second))
    }

    fn set(&mut self) -> Parsed<SetExpression> {
        self.chain("|", Self::intersection, SetExpression::Join)
    }

    fn intersection(&mut self) -> Parsed<SetExpression> {
        self.chain("&", Self::difference, SetExpression::Meet)
    }

    fn difference(&mut self) -> Parsed<SetExpression> {
        self.chain("-", Self::atom, SetExpression::Without)
    }

    fn atom(&mut self) -> Parsed<SetExpression> {
        if self.accept("(") {
            let set = self.nested(Self::set)?;
            self.expect(")")?;
            return Ok(set);
        }
        if self.accept("{") {
            let names = self.separated(",", Self::name)?;
            self.expect("}")?;
            return Ok(SetExpression::Literal(names));
        }
        self.name().map(SetExpression::Name)
    }

    fn name(&mut self) -> Parsed<Name> {
        let span = self.span();
        match self.peek().clone() {
            Token::Word(text) if !RESERVED.contains(&text.as_str()) => {
                self.advance();
                Ok(Name { text, span })
            }
            _ => Err(self.unexpected("the name of a signal, a node or a group")),
        }
    }
}
