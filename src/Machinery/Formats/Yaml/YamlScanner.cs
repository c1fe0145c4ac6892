using static MiniKube.Machinery.Formats.Yaml.YamlTokenKind;

namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>Splits YAML into tokens, and turns indentation into tokens that open and close blocks. It follows the dialect of Kubernetes,
/// which is that of libyaml. The libraries for .NET follow YAML 1.2, and refuse files that kubectl reads.</summary>
internal sealed class YamlScanner(string text)
{
    private const int MaxKeyLength = 1024;
    private readonly YamlCursor _at = new(text);
    private readonly LinkedList<YamlToken> _tokens = [];
    private readonly Stack<int> _outerIndents = [];

    /// <summary>The token that may start a key: one for the block, and one for each open flow collection.</summary>
    private readonly List<LinkedListNode<YamlToken>?> _keys = [null];
    private int _indent = -1;
    private bool _keyMayStart = true;
    private YamlTokenKind _last;

    private bool InFlow => _keys.Count > 1;

    /// <exception cref="DecodeException">The text is not YAML.</exception>
    public YamlToken Peek()
    {
        while (_tokens.First is not { } first || MayBecomeKey(first.Value))
        {
            Scan();
            _last = _tokens.Last!.Value.Kind;
        }

        return _tokens.First!.Value;
    }

    /// <exception cref="DecodeException">The text is not YAML.</exception>
    public YamlToken Take()
    {
        var token = Peek();
        _tokens.RemoveFirst();
        return token;
    }

    private void Scan()
    {
        SkipToToken();
        CloseBlocks(_at.Column);
        if (_at.AtEnd || _at.AtDocumentMarker || (_at.Column == 0 && _at.Current == '%'))
        {
            ScanBoundary();
            return;
        }

        // Unlike Kubernetes, where it is an error, reads [::1] and {a: ?b} as text.
        var standsAlone = _at.IsSeparator(1);
        switch (_at.Current)
        {
            case '[': OpenFlow(FlowSequence); break;
            case '{': OpenFlow(FlowMapping); break;
            case ']': CloseFlow(FlowSequenceEnd); break;
            case '}': CloseFlow(FlowMappingEnd); break;
            case ',': AddIndicator(Comma, keyMayFollow: true); break;
            case '-' when standsAlone: AddEntry(Dash, BlockSequence, "block sequence entries", keyMayFollow: true); break;
            case '?' when standsAlone || (InFlow && _last != Value): AddEntry(Key, BlockMapping, "mapping keys", !InFlow); break;
            case ':' when standsAlone || (InFlow && _last is not (Value or Comma or FlowSequence)): AddValue(); break;
            case '*': AddNode(Alias, YamlProperties.ReadName); break;
            case '&': AddNode(Anchor, YamlProperties.ReadName); break;
            case '!': AddNode(Tag, YamlProperties.ReadTag); break;
            case '\'' or '"': AddNode(Text, YamlFlowScalars.ReadQuoted); break;
            case '|' or '>' when !InFlow: AddBlockScalar(); break;
            case '|' or '>' or '%' or '@' or '`' or '\t': throw _at.Fault("found character that cannot start any token");
            default: AddNode(Plain, ReadPlain); break;
        }
    }

    private void SkipToToken()
    {
        while (true)
        {
            _at.SkipByteOrderMark();
            while (_at.Current == ' ' || (_at.Current == '\t' && (InFlow || !_keyMayStart || OnlyBlanksOrCommentFollow()))) _at.Skip();
            if (_at.Current == '#') _at.TakeRestOfLine();
            if (!_at.AtBreak) return;
            _at.TakeBreak();
            if (!InFlow) _keyMayStart = true;
        }
    }

    /// <summary>Unlike Kubernetes, allows tabs in a line without content, as YAML does. Moves to the last of the blanks.</summary>
    private bool OnlyBlanksOrCommentFollow()
    {
        var count = 1;
        while (_at[count] is ' ' or '\t') count++;
        if (!_at.IsSeparator(count) && _at[count] != '#') return false;
        _at.Skip(count - 1);
        return true;
    }

    private void ScanBoundary()
    {
        if (_at.AtEnd) _at.EndLine();
        CloseBlocks(-1);
        DropKey();
        _keyMayStart = false;
        if (_at.AtEnd)
        {
            Add(StreamEnd);
        }
        else if (_at.Current == '%')
        {
            _tokens.AddLast(new YamlToken(Directive, _at.Line, _at.TakeRestOfLine().ToString()));
        }
        else
        {
            Add(_at.Current == '-' ? DocumentStart : DocumentEnd);
            _at.Skip(3);
        }
    }

    private void OpenFlow(YamlTokenKind kind)
    {
        AddNode(kind, at =>
        {
            at.Skip();
            return "";
        });
        _keys.Add(null);
        _keyMayStart = true;
    }

    private void CloseFlow(YamlTokenKind kind)
    {
        AddIndicator(kind, keyMayFollow: false);
        if (InFlow) _keys.RemoveAt(_keys.Count - 1);
    }

    private void AddEntry(YamlTokenKind kind, YamlTokenKind block, string what, bool keyMayFollow)
    {
        if (!InFlow && !_keyMayStart) throw _at.Fault($"{what} are not allowed in this context");
        if (OpensBlock(_at.Column)) Add(block);
        AddIndicator(kind, keyMayFollow);
    }

    /// <summary>A colon shows that the tokens before it are a key.</summary>
    private void AddValue()
    {
        if (_keys[^1] is not { } start || !MayBecomeKey(start.Value))
        {
            AddEntry(Value, BlockMapping, "mapping values", keyMayFollow: !InFlow);
            return;
        }

        if (OpensBlock(start.Value.Key!.Value.Column)) _tokens.AddBefore(start, new YamlToken(BlockMapping, start.Value.Line));
        _tokens.AddBefore(start, new YamlToken(Key, start.Value.Line));
        start.Value.Key = null;
        AddIndicator(Value, keyMayFollow: false);
    }

    private void AddIndicator(YamlTokenKind kind, bool keyMayFollow)
    {
        DropKey();
        _keyMayStart = keyMayFollow;
        Add(kind);
        _at.Skip();
    }

    private void AddNode(YamlTokenKind kind, Func<YamlCursor, string> read)
    {
        PossibleKey? key = _keyMayStart ? new(_at.Offset, _at.Column, !InFlow && _indent == _at.Column) : null;
        if (key is not null) DropKey();
        _keyMayStart = false;
        var node = _tokens.AddLast(new YamlToken(kind, _at.Line, read(_at)) { Key = key });
        if (key is not null) _keys[^1] = node;
    }

    private string ReadPlain(YamlCursor at) => YamlFlowScalars.ReadPlain(at, _indent + 1, InFlow, out _keyMayStart);

    private void AddBlockScalar()
    {
        DropKey();
        _keyMayStart = true;
        _tokens.AddLast(new YamlToken(Text, _at.Line, YamlBlockScalars.Read(_at, _indent)));
    }

    private void Add(YamlTokenKind kind) => _tokens.AddLast(new YamlToken(kind, _at.Line));

    /// <summary>A key without <c>?</c> must be short and on one line.</summary>
    private bool MayBecomeKey(YamlToken token)
    {
        if (token.Key is { } key && (token.Line < _at.Line || key.Offset + MaxKeyLength < _at.Offset)) RuleOutKey(token);
        return token.Key is not null;
    }

    private void DropKey()
    {
        if (_keys[^1] is { } start) RuleOutKey(start.Value);
    }

    private void RuleOutKey(YamlToken token)
    {
        if (token.Key is { IsRequired: true }) throw _at.Fault("could not find expected ':'");
        token.Key = null;
    }

    private bool OpensBlock(int column)
    {
        if (InFlow || column <= _indent) return false;
        _outerIndents.Push(_indent);
        _indent = column;
        return true;
    }

    private void CloseBlocks(int column)
    {
        for (; !InFlow && _indent > column; _indent = _outerIndents.Pop()) Add(BlockEnd);
    }
}
