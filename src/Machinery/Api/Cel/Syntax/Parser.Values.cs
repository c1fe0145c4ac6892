using System.Globalization;

namespace MiniKube.Machinery.Api.Cel.Syntax;

/// <content>Names, literals, calls and macros.</content>
internal sealed partial class Parser
{
    private Expression ParsePrimary()
    {
        var token = Current;
        switch (token.Kind)
        {
            case TokenKind.Identifier:
                return ParseName("");
            case TokenKind.Int or TokenKind.Uint or TokenKind.Double:
                return ParseNumber(Take(), isNegative: false);
            case TokenKind.String:
                Take();
                Check(token, StringLiteral.ReadText(token.Text, out var text));
                return new LiteralExpression(token.Start, text);
            case TokenKind.Bytes:
                Take();
                Check(token, StringLiteral.ReadBytes(token.Text, out var bytes));
                return new LiteralExpression(token.Start, bytes);
            case TokenKind.Symbol:
                return ParseSymbol(token);
            default:
                throw NoExpression();
        }
    }

    private Expression ParseSymbol(in Token token)
    {
        switch (token.Text)
        {
            case "(":
                Take();
                var inner = ParseExpression();
                Expect(")");
                return inner;
            case "[":
                return ParseList();
            case "{":
                return ParseMap();
            case ".":
                Take();
                return Current.Kind == TokenKind.Identifier ? ParseName(".") : throw Mismatched("IDENTIFIER");
            case "-" when IsNegativeNumber():
                Take();
                return ParseNumber(Take(), isNegative: true);
            case "true" or "false":
                return new LiteralExpression(Take().Start, token.Is("true"));
            case "null":
                return new LiteralExpression(Take().Start, CelValue.Null);
            default:
                throw NoExpression();
        }
    }

    private SyntaxException NoExpression()
    {
        var next = Current.Kind == TokenKind.End ? default : _tokens[_at + 1];
        var isExtra = next.Kind is not (TokenKind.End or TokenKind.Symbol or TokenKind.QuotedIdentifier) && Current.Kind != TokenKind.End;
        return Unexpected($"{{{StartOfExpression}}}", isExtra);
    }

    private void Check(in Token token, string? error)
    {
        if (error is not null) _report(token.Start, error);
    }

    private Expression ParseName(string prefix)
    {
        var token = Take();
        var name = prefix + token;
        if (Current.Is("("))
        {
            var offset = Current.Start;
            var arguments = ParseArguments();
            return name == "has" && arguments.Count == 1 ? Presence(arguments[0]) : Call(offset, name, null, arguments);
        }

        if (Reserved.Contains(token.ToString())) _report(token.Start, $"reserved identifier: {token}");
        return new NameExpression(token.Start - prefix.Length, name);
    }

    private Expression Presence(Expression argument)
    {
        if (argument is SelectExpression { Mode: SelectMode.Value } select) return select with { Mode = SelectMode.Presence };
        _report(argument.Offset, "invalid argument to has() macro");
        return argument;
    }

    private LiteralExpression ParseNumber(in Token token, bool isNegative)
    {
        var sign = isNegative ? "-" : "";
        var text = token.Text;
        CelValue? value = null;
        if (token.Kind == TokenKind.Double)
        {
            if (double.TryParse(sign + text.ToString(), CultureInfo.InvariantCulture, out var number) && double.IsFinite(number))
                value = number;
        }
        else
        {
            if (token.Kind == TokenKind.Uint) text = text[..^1];
            var isHex = text.StartsWith("0x");
            var digits = isHex ? text[2..] : text;
            var style = isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
            if (UInt128.TryParse(digits, style, CultureInfo.InvariantCulture, out var whole))
            {
                if (token.Kind == TokenKind.Uint) value = whole <= ulong.MaxValue ? (ulong)whole : null;
                else if (whole <= (ulong)long.MaxValue + (isNegative ? 1UL : 0)) value = isNegative ? (long)-(Int128)whole : (long)whole;
            }
        }

        if (value is null) _report(token.Start, $"invalid {token.Kind.ToString().ToLowerInvariant()} literal");
        return new LiteralExpression(token.Start, value ?? CelValue.Null);
    }

    private List<Expression> ParseArguments()
    {
        Expect("(");
        var arguments = new List<Expression>();
        if (TakeIf(")")) return arguments;
        do arguments.Add(ParseExpression());
        while (TakeIf(","));
        Expect(")");
        return arguments;
    }

    private ListExpression ParseList()
    {
        var offset = Take().Start;
        var elements = new List<Element>();
        while (!Current.Is("]"))
        {
            var isOptional = TakeIf("?");
            elements.Add(new Element(ParseExpression(), isOptional));
            if (!TakeIf(",")) break;
        }

        Expect("]");
        return new ListExpression(offset, elements) { Depth = Above([.. elements.Select(e => e.Value)]) };
    }

    private MapExpression ParseMap()
    {
        var offset = Take().Start;
        var entries = new List<Entry>();
        while (!Current.Is("}"))
        {
            var isOptional = TakeIf("?");
            var key = ParseExpression();
            Expect(":");
            entries.Add(new Entry(key, ParseExpression(), isOptional));
            if (!TakeIf(",")) break;
        }

        Expect("}");
        return new MapExpression(offset, entries) { Depth = Above([.. entries.SelectMany(e => new[] { e.Key, e.Value })]) };
    }

    private ObjectExpression ParseObject(string name)
    {
        var offset = Take().Start;
        var fields = new List<(int, string, Element)>();
        while (!Current.Is("}"))
        {
            var isOptional = TakeIf("?");
            if (Current.Kind is not (TokenKind.Identifier or TokenKind.QuotedIdentifier))
                throw Mismatched("{'}', ',', '?', IDENTIFIER, ESC_IDENTIFIER}");
            var field = Take();
            Expect(":");
            fields.Add((field.Start, FieldName(field), new Element(ParseExpression(), isOptional)));
            if (!TakeIf(",")) break;
        }

        Expect("}");
        return new ObjectExpression(offset, name, fields) { Depth = Above([.. fields.Select(f => f.Item3.Value)]) };
    }

    private Expression ParseMethod(Expression target, string name)
    {
        var offset = Current.Start;
        var arguments = ParseArguments();
        if (name == "bind" && target is NameExpression { Name: "cel" } && arguments.Count == 3) return ParseBind(target, arguments);
        if (name is "optMap" or "optFlatMap" && arguments.Count == 2)
        {
            if (arguments[0] is not NameExpression variable)
            {
                _report(arguments[0].Offset, $"{name}() variable name must be a simple identifier");
                return target;
            }

            return new OptionalMapExpression(
                offset, target, new LocalVariable(variable.Name, variable.Offset), arguments[1], name == "optFlatMap")
            {
                Depth = Above(target, arguments[1]),
            };
        }

        return Macro.Find(name, arguments.Count) is { } macro
            ? ParseLoop(macro, offset, target, arguments)
            : Call(offset, name, target, arguments);
    }

    private Expression ParseBind(Expression target, List<Expression> arguments)
    {
        if (arguments[0] is not NameExpression variable)
        {
            _report(arguments[0].Offset, "cel.bind() variable names must be simple identifiers");
            return target;
        }

        return new BindExpression(target.Offset, new LocalVariable(variable.Name, variable.Offset), arguments[1], arguments[2])
        {
            Depth = Above(arguments[1], arguments[2]),
        };
    }

    private Expression ParseLoop(Macro macro, int offset, Expression target, List<Expression> arguments)
    {
        var variables = new LocalVariable?[2];
        for (var i = 0; i < macro.Variables; i++)
        {
            if (arguments[i] is not NameExpression { Name: var name } || name.StartsWith('.'))
            {
                _report(arguments[i].Offset, macro.Variables == 1 ? "argument is not an identifier" : "argument must be a simple name");
                return target;
            }

            if (name == "__result__") _report(arguments[i].Offset, "iteration variable overwrites accumulator variable");
            if (i == 1 && name == variables[0]!.Name) _report(arguments[i].Offset, $"duplicate variable name: {name}");
            variables[i] = new LocalVariable(name, arguments[i].Offset);
        }

        var filter = macro.HasFilter ? arguments[macro.Variables] : null;
        var body = macro.Variables + (macro.HasFilter ? 1 : 0) is var at && at < arguments.Count ? arguments[at] : arguments[0];
        return new LoopExpression(offset, macro.Kind, target, variables[0]!, variables[1], filter, body)
        {
            Depth = Above(target, filter, body),
        };
    }
}
