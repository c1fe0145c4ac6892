using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The warnings of one response, in order and without duplicates. As in Kubernetes, all of them are shortened once they exceed
/// <see cref="ApiLimits.WarningText"/> together, and later ones are dropped when the shortened ones reach that limit too.</summary>
internal sealed class ResponseWarnings
{
    private const int ShortLength = 256;

    private readonly Lock _gate = new();
    private readonly List<string> _texts = [];
    private HashSet<string>? _seen;
    private int _length;
    private bool _areShortened;

    public IReadOnlyList<string> Texts => _texts;

    public void Add(string text)
    {
        lock (_gate)
        {
            if (text.Length == 0 || (_areShortened && _length >= ApiLimits.WarningText) || !(_seen ??= []).Add(text)) return;
            _texts.Add(_areShortened ? Shorten(text) : text);
            _length += Length(_texts[^1]);
            if (_areShortened || _length <= ApiLimits.WarningText) return;
            for (int i = 0; i < _texts.Count; i++) _texts[i] = Shorten(_texts[i]);
            (_areShortened, _length) = (true, _texts.Sum(Length));
        }
    }

    private static int Length(string text) => text.EnumerateRunes().Take(ApiLimits.WarningText + 1).Count();

    private static string Shorten(string text) => text[..text.EnumerateRunes().Take(ShortLength).Sum(rune => rune.Utf16SequenceLength)];
}
