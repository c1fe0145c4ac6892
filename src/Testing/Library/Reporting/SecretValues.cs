using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MiniKube.Testing.Reporting;

/// <summary>The values that Secrets have had in the runs of a search. Thread-safe.</summary>
internal sealed class SecretValues
{
    /// <summary>Shorter values, such as <c>true</c> or a port, would occur in other texts by chance.</summary>
    public const int MinLength = 5;

    private const int MinCutLength = 32;
    private const string Hidden = "<secret>";

    /// <summary>By their first characters, the longest first.</summary>
    private readonly Dictionary<string, List<string>> _texts = new(StringComparer.Ordinal);

    private readonly HashSet<string> _tooShort = new(StringComparer.Ordinal);

    /// <summary>Learns a value as it is stored, as text, line by line, and as it is quoted in JSON and URLs.</summary>
    public void Add(string base64)
    {
        var plain = Encoding.UTF8.GetString(Convert.FromBase64String(base64));
        var quoted = JsonEncodedText.Encode(plain, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value;
        string[] forms = [base64, quoted, Uri.EscapeDataString(plain), .. plain.Split('\n', StringSplitOptions.TrimEntries)];
        lock (_texts)
        {
            if (plain.Trim() is { Length: > 1 and < MinLength } and not "true" and var value) _tooShort.Add(value);
            foreach (var form in forms.Where(form => form.Length >= MinLength))
            {
                if (!_texts.TryGetValue(form[..MinLength], out var alike)) _texts[form[..MinLength]] = alike = [];
                if (!alike.Contains(form)) alike.Insert(alike.Count(other => other.Length > form.Length), form);
            }
        }
    }

    public void AddAll(IEnumerable<string> base64)
    {
        foreach (var value in base64)
            Add(value);
    }

    public void AddText(string value) => Add(Convert.ToBase64String(Encoding.UTF8.GetBytes(value)));

    public string Hide(string text)
    {
        lock (_texts)
        {
            if (_texts.Count == 0) return text;
            var result = new StringBuilder(text.Length);
            for (var at = 0; at < text.Length;)
            {
                var length = LengthAt(text, at);
                _ = length > 0 ? result.Append(Hidden) : result.Append(text[at]);
                at += Math.Max(length, 1);
            }

            return result.ToString();
        }
    }

    /// <summary>Whether a value that is too short to hide stands in one of the texts as a word of its own.</summary>
    public bool IsShownIn(IEnumerable<string> texts)
    {
        lock (_texts) return _tooShort.Count > 0 && texts.Any(text => _tooShort.Any(value => HasWord(text, value)));
    }

    private static bool HasWord(string text, string word)
    {
        for (var at = 0; (at = text.IndexOf(word, at, StringComparison.Ordinal)) >= 0; at++)
        {
            if (!char.IsLetterOrDigit(text.ElementAtOrDefault(at - 1)) && !char.IsLetterOrDigit(text.ElementAtOrDefault(at + word.Length)))
                return true;
        }

        return false;
    }

    private int LengthAt(string text, int at) =>
        at + MinLength <= text.Length && _texts.TryGetValue(text.Substring(at, MinLength), out var alike)
            ? alike.Find(value => text.AsSpan(at).StartsWith(value, StringComparison.Ordinal))?.Length
                ?? (alike.Exists(value => IsCutOff(value, text.AsSpan(at))) ? text.Length - at : 0)
            : 0;

    /// <summary>The host shortens long messages and commands, perhaps in the middle of a value.</summary>
    private static bool IsCutOff(string value, ReadOnlySpan<char> end) => end.Length >= MinCutLength && value.AsSpan().StartsWith(end);
}
