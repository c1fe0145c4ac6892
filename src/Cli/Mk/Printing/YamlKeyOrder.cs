using System.Globalization;
using System.Numerics;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>The order of keys in kubectl's YAML: signs come before digits, and digits before letters. Numbers count by their value, so
/// <c>key2</c> comes before <c>key10</c>.</summary>
internal sealed class YamlKeyOrder : IComparer<string>
{
    public static YamlKeyOrder Instance { get; } = new();

    public int Compare(string? x, string? y)
    {
        var (first, second) = (x ?? "", y ?? "");
        var at = first.AsSpan().CommonPrefixLength(second);
        if (at == first.Length || at == second.Length) return first.Length - second.Length;
        var (a, b) = (first[at], second[at]);
        if (char.IsLetter(a) || char.IsLetter(b)) return (char.IsLetter(a), a).CompareTo((char.IsLetter(b), b));

        // A zero after other digits is not a leading zero.
        var prefix = (a == '0' || b == '0') && first[..at].Reverse().TakeWhile(char.IsAsciiDigit).Any(c => c != '0') ? "1" : "0";
        (BigInteger, int, char) Rank(string key)
        {
            var digits = string.Concat(key.Skip(at).TakeWhile(char.IsAsciiDigit));
            return (BigInteger.Parse(prefix + digits, CultureInfo.InvariantCulture), digits.Length, key[at]);
        }

        return Rank(first).CompareTo(Rank(second));
    }
}
