using System.Collections.Frozen;
using System.Text;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>Rewrites the links of an HTML page while it passes, and nothing else of it. It needs no more memory for a long page than for a
/// short one.</summary>
/// <param name="rewrite">Gets the value of each link, and returns what replaces it.</param>
public sealed class HtmlLinks(Func<string, string> rewrite)
{
    /// <summary>Longer names are of no element or attribute below.</summary>
    private const int MaxName = 12;

    /// <summary>Longer links are not rewritten.</summary>
    private const int MaxValue = 8192;

    private const int PieceBytes = 16 * 1024;

    private static readonly FrozenSet<string> Links = FrozenSet.ToFrozenSet(
    [
        "a href", "applet codebase", "area href", "audio src", "base href", "blockquote cite", "body background", "button formaction",
        "command icon", "del cite", "embed src", "form action", "frame longdesc", "frame src", "head profile", "html manifest",
        "iframe longdesc", "iframe src", "img longdesc", "img src", "img usemap", "input formaction", "input src", "input usemap",
        "ins cite", "link href", "object classid", "object codebase", "object data", "object usemap", "q cite", "script src", "source src",
        "track src", "video poster", "video src",
    ], StringComparer.OrdinalIgnoreCase);

    private static readonly FrozenSet<string> WithoutMarkup =
        FrozenSet.ToFrozenSet(["script", "style", "textarea", "title"], StringComparer.OrdinalIgnoreCase);

    private readonly StringBuilder _element = new();
    private readonly StringBuilder _attribute = new();
    private readonly StringBuilder _value = new();
    private State _state = State.Text;
    private byte _quote;

    private enum State
    {
        Text,
        Open,
        Element,
        BeforeAttribute,
        Attribute,
        AfterAttribute,
        BeforeValue,
        Link,
        Value,
        Skip,
        Raw,
        RawOpen,
    }

    public async Task CopyAsync(Stream from, Stream to, CancellationToken cancellationToken)
    {
        var buffer = new byte[PieceBytes];
        using var output = new MemoryStream();
        for (int read; (read = await from.ReadAsync(buffer, cancellationToken)) > 0;)
        {
            for (int done = 0; done < read;)
            {
                output.SetLength(0);
                done += Process(buffer.AsSpan(done..read), output);
                await to.WriteAsync(output.GetBuffer().AsMemory(0, (int)output.Length), cancellationToken);
                await to.FlushAsync(cancellationToken);
            }
        }
        await to.WriteAsync(Encoding.Latin1.GetBytes(_value.ToString()), cancellationToken);
    }

    /// <summary>Stops when the output has a piece, because a rewritten link can be thousands of times as long.</summary>
    /// <returns>The number of bytes that were processed.</returns>
    private int Process(ReadOnlySpan<byte> page, MemoryStream output)
    {
        int done = 0;
        while (done < page.Length && output.Length < PieceBytes)
        {
            byte b = page[done++];
            State next = Next(b);
            if (_state == State.Link && next != State.Link)
                EndLink(output);
            // The bytes of a link are held back until it is complete.
            if (next != State.Link || (_state == State.BeforeValue && _quote != 0))
                output.WriteByte(b);
            _state = next;
        }
        return done;
    }

    private State Next(byte b) => _state switch
    {
        State.Text => b == '<' ? State.Open : State.Text,
        State.Open => char.IsAsciiLetter((char)b)
            ? Begin(_element, b, State.Element)
            : b is (byte)'/' or (byte)'!' or (byte)'?' ? State.Skip : State.Text,
        State.Skip => b == '>' ? State.Text : State.Skip,
        State.Raw => b == '<' ? State.RawOpen : State.Raw,
        State.RawOpen => b == '/' ? State.Skip : State.Raw,
        State.Element => IsSpace(b) || b == '/' ? State.BeforeAttribute : b == '>' ? EndTag() : Collect(_element, b),
        State.BeforeAttribute => IsSpace(b) || b == '/'
            ? State.BeforeAttribute
            : b == '>' ? EndTag() : Begin(_attribute, b, State.Attribute),
        State.Attribute => AfterName(b) ?? Collect(_attribute, b),
        State.AfterAttribute => AfterName(b) ?? Begin(_attribute, b, State.Attribute),
        State.BeforeValue => BeginValue(b),
        _ => Value(b),
    };

    private State? AfterName(byte b) =>
        b == '=' ? State.BeforeValue : b == '>' ? EndTag() : b == '/' ? State.BeforeAttribute : IsSpace(b) ? State.AfterAttribute : null;

    private State BeginValue(byte b)
    {
        _quote = 0;
        if (IsSpace(b))
            return State.BeforeValue;
        if (b == '>')
            return EndTag();
        State next = Links.Contains($"{_element} {_attribute}") ? State.Link : State.Value;
        if (b is (byte)'"' or (byte)'\'')
            _quote = b;
        else if (next == State.Link)
            _value.Append((char)b);
        return next;
    }

    private State Value(byte b)
    {
        if (_quote != 0 ? b == _quote : IsSpace(b) || b == '>')
            return b == '>' && _quote == 0 ? EndTag() : State.BeforeAttribute;
        if (_state == State.Link && _value.Length == MaxValue)
            return State.Value;
        if (_state == State.Link)
            _value.Append((char)b);
        return _state;
    }

    private void EndLink(MemoryStream output)
    {
        string value = _value.ToString();
        output.Write(Encoding.Latin1.GetBytes(value.Length < MaxValue ? rewrite(value) : value));
        _value.Clear();
    }

    private State EndTag() => WithoutMarkup.Contains(_element.ToString()) ? State.Raw : State.Text;

    private static State Begin(StringBuilder name, byte b, State state)
    {
        name.Clear().Append((char)b);
        return state;
    }

    private State Collect(StringBuilder name, byte b)
    {
        if (name.Length <= MaxName)
            name.Append((char)b);
        return _state;
    }

    private static bool IsSpace(byte b) => b is (byte)' ' or (byte)'\t' or (byte)'\n' or (byte)'\r' or (byte)'\f';
}
